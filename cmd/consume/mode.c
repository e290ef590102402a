/* SPDX-License-Identifier: MIT */
/* See mode.h. */
#include "consume/mode.h"

struct mode_rule
mode_rule(enum mode mode, enum source_kind kind)
{
	bool stream = kind == KIND_STREAM;
	enum fate passed = stream ? FATE_ACK : FATE_STOP;

	switch (mode) {
	case MODE_TAKE:
		return (struct mode_rule){ FATE_ACK_WRITTEN, passed, passed, kind == KIND_QUEUE };
	case MODE_PEEK:
		return stream ? (struct mode_rule){ FATE_CREDIT, FATE_ACK, FATE_ACK, false } :
		    (struct mode_rule){ FATE_HOLD, FATE_HOLD, FATE_HOLD, true };
	case MODE_CHECKPOINT:
		return (struct mode_rule){ passed, passed, FATE_STOP, kind == KIND_QUEUE };
	case MODE_TAP:
		return (struct mode_rule){ FATE_ACK_WRITTEN, FATE_ACK, FATE_ACK, false };
	default:
		return (struct mode_rule){ FATE_NONE, FATE_NONE, FATE_NONE, false };
	}
}
