/* Finds the members of a parsed object by hashing. A ledger entry has about 20 members, and its
 * readers ask for some 50 names, so value_member's search would take most of their time.
 *
 * Plain data, which borrows the object. */
#ifndef FLORIN_MEMBERS_H
#define FLORIN_MEMBERS_H

#include "api/codec/value.h"

constexpr int MEMBER_SLOTS = 128;

struct members {
    const struct value *object;
    /* For each hash the member that has it; NULL if none has, and `object` if several have. */
    const struct value *slots[MEMBER_SLOTS];
};

static inline size_t member_slot(struct slice key)
{
    const uint8_t *at = (const uint8_t *)key.base;

    return key.len == 0
               ? 0
               : (key.len * 7 + (size_t)at[0] * 3 + (size_t)at[key.len - 1] * 29) % MEMBER_SLOTS;
}

/* Anything but an object, and NULL, has no members. */
static inline void members_init(struct members *m, const struct value *object)
{
    *m = (struct members){.object = object};
    for (const struct value *v = value_is(object, VALUE_MAP) ? object->first : NULL; v != NULL;
         v = v->next) {
        const struct value **slot = &m->slots[member_slot(v->key)];

        *slot = *slot == NULL ? v : object;
    }
}

/* As value_member. */
static inline const struct value *members_find(const struct members *m, const char *name)
{
    const struct slice key = slice_of(name);
    const struct value *v = m->slots[member_slot(key)];

    if (v == NULL) {
        return NULL;
    }
    if (v == m->object) {
        return value_member(v, name);
    }
    return slice_equal(v->key, key) ? v : NULL;
}

#endif
