/* SPDX-License-Identifier: MIT */
/*
 * The part of tree(3) that the programs use.
 *
 * The tree is a treap: ordered by key, and a heap by a hash of the order of insertion, which makes its expected depth
 * logarithmic.  Equal keys are not detected.
 */
#ifndef COMPAT_MACOS_SYS_TREE_H
#define COMPAT_MACOS_SYS_TREE_H

#include <stddef.h>
#include <stdint.h>

struct tree_node {
	struct tree_node	*parent, *child[2];
	void			*item;
	uint64_t		 priority;
};

struct tree_head {
	struct tree_node	*root;
	uint64_t		 insertions;
};

#define RB_HEAD(name, type)		struct name { struct tree_head tree; }
#define RB_ENTRY(type)			struct tree_node
#define RB_INSERT(name, head, item)	tree_insert(&(head)->tree, name##_node(item), item, name##_compare)
#define RB_REMOVE(name, head, item)	tree_remove(&(head)->tree, name##_node(item))
#define RB_FIND(name, head, key)	tree_find((head)->tree.root, key, name##_compare)
#define RB_MIN(name, head)		tree_min((head)->tree.root)
#define RB_NEXT(name, head, item)	tree_next(name##_node(item))
#define RB_FOREACH(item, name, head) \
	for ((item) = RB_MIN(name, head); (item) != NULL; (item) = RB_NEXT(name, head, item))
#define RB_GENERATE_INTERNAL(name, type, field, compare, storage) \
	storage struct tree_node *name##_node(struct type *item) { return &item->field; } \
	storage int name##_compare(void *a, void *b) { return compare(a, b); }

/* The pointer that leads to the node. */
static inline struct tree_node **
tree_link(struct tree_head *head, const struct tree_node *node)
{
	return node->parent == NULL ? &head->root : &node->parent->child[node->parent->child[1] == node];
}

static inline void
tree_rotate_up(struct tree_head *head, struct tree_node *node)
{
	struct tree_node *parent = node->parent;
	int side = parent->child[1] == node;

	*tree_link(head, parent) = node;
	node->parent = parent->parent;
	if ((parent->child[side] = node->child[!side]) != NULL)
		parent->child[side]->parent = parent;
	node->child[!side] = parent;
	parent->parent = node;
}

static inline uint64_t
tree_hash(uint64_t n)
{
	for (int round = 0; round < 3; round++)
		n = (n ^ n >> 32) * UINT64_C(0x9e3779b97f4a7c15);
	return n;
}

static inline void
tree_insert(struct tree_head *head, struct tree_node *node, void *item, int (*compare)(void *, void *))
{
	struct tree_node **link = &head->root;

	*node = (struct tree_node){ .item = item, .priority = tree_hash(++head->insertions) };
	while (*link != NULL) {
		node->parent = *link;
		link = &node->parent->child[compare(item, node->parent->item) > 0];
	}
	*link = node;
	while (node->parent != NULL && node->priority > node->parent->priority)
		tree_rotate_up(head, node);
}

static inline void
tree_remove(struct tree_head *head, struct tree_node *node)
{
	struct tree_node *heir;

	while (node->child[0] != NULL && node->child[1] != NULL)
		tree_rotate_up(head, node->child[node->child[1]->priority > node->child[0]->priority]);
	heir = node->child[node->child[0] == NULL];
	*tree_link(head, node) = heir;
	if (heir != NULL)
		heir->parent = node->parent;
}

static inline void *
tree_find(const struct tree_node *node, void *key, int (*compare)(void *, void *))
{
	int order;

	while (node != NULL && (order = compare(key, node->item)) != 0)
		node = node->child[order > 0];
	return node != NULL ? node->item : NULL;
}

static inline void *
tree_min(const struct tree_node *node)
{
	if (node == NULL)
		return NULL;
	while (node->child[0] != NULL)
		node = node->child[0];
	return node->item;
}

static inline void *
tree_next(const struct tree_node *node)
{
	if (node->child[1] != NULL)
		return tree_min(node->child[1]);
	while (node->parent != NULL && node->parent->child[1] == node)
		node = node->parent;
	return node->parent != NULL ? node->parent->item : NULL;
}

#endif
