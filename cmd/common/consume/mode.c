/* SPDX-License-Identifier: MIT */
/* See mode.h. */
#include "consume/mode.h"

struct mode_rule
mode_rule(enum mode mode, enum source_kind kind)
{
	bool stream = kind == KIND_STREAM;
	enum ack_mode passed = stream ? ACK_NOW : ACK_STOP;

	switch (mode) {
	case MODE_TAKE:
		return (struct mode_rule){ ACK_WRITTEN, passed, passed, kind == KIND_QUEUE };
	case MODE_PEEK:
		return stream ? (struct mode_rule){ ACK_CREDIT, ACK_NOW, ACK_NOW, false } :
		    (struct mode_rule){ ACK_HOLD, ACK_HOLD, ACK_HOLD, true };
	case MODE_CHECKPOINT:
		return (struct mode_rule){ passed, passed, ACK_STOP, kind == KIND_QUEUE };
	case MODE_TAP:
		return (struct mode_rule){ ACK_WRITTEN, ACK_NOW, ACK_NOW, false };
	default:
		return (struct mode_rule){ ACK_NONE, ACK_NONE, ACK_NONE, false };
	}
}
