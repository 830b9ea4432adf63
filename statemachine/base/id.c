/* Checks the syntax of identifiers; id.h has the contract.
 *
 * The names that an operator gives are short ASCII. Other systems choose the ids of transactions,
 * players, rounds and games, so those may be nearly any text.
 *
 * Replicas check ids when they decode a command, and must all accept the same ones. The checks
 * therefore use no locale and no Unicode tables, which can differ between hosts. The price is that
 * two ids which look alike, such as "é" as one character and as two, are different ids. */
#include "statemachine/base/id.h"

#include "statemachine/base/utf8.h"

typedef uint8_t chars16 __attribute__((vector_size(16)));
typedef int8_t mask16 __attribute__((vector_size(16)));
typedef uint64_t words2 __attribute__((vector_size(16)));

/* Shifts the range to the top of the signed bytes, where one comparison tests it. */
static inline mask16 in_range(chars16 c, uint8_t low, uint8_t high)
{
    return (mask16)(c + (uint8_t)(INT8_MAX - high)) > (int8_t)(INT8_MAX - (high - low) - 1);
}

/* Checks 16 characters at once: eight at `offset` from the start, and eight at `offset` from the
 * end. The two groups may overlap. The range from '-' to ':' is "-./0123456789:", so the slash is
 * taken out again. */
static inline bool ends_valid(const uint8_t *at, size_t len, size_t offset)
{
    chars16 c = (chars16)(words2){load_le64(at + offset), load_le64(at + len - 8 - offset)};
    words2 valid =
        (words2)(in_range(c | 0x20, 'a', 'z') | (in_range(c, '-', ':') ^ (c == '/')) | (c == '_'));

    return (valid[0] & valid[1]) == UINT64_MAX;
}

/* Vectorized, because every bet's ids are checked when it is decoded and when it is recorded. */
bool id_valid(struct slice id)
{
    static const uint8_t fits[256] = {
        ['a' ... 'z'] = 1, ['A' ... 'Z'] = 1, ['0' ... '9'] = 1, ['.'] = 1,
        ['_'] = 1,         [':'] = 1,         ['-'] = 1,
    };
    const uint8_t *at = (const uint8_t *)id.base;

    if (id.len < 8) {
        uint8_t all = id.len > 0;

        for (size_t i = 0; i < id.len; i++) {
            all &= fits[at[i]];
        }
        return all != 0;
    }
    if (id.len <= 16) {
        return ends_valid(at, id.len, 0);
    }
    return id.len <= SHORT_ID_MAX && ends_valid(at, id.len, 0) && ends_valid(at, id.len, 8) &&
           (id.len <= 32 || (ends_valid(at, id.len, 16) && ends_valid(at, id.len, 24)));
}

bool long_id_valid(struct slice id)
{
    return id_valid(id) || (id.len > 0 && id.len <= ID_MAX && id.base[0] != ' ' &&
                            id.base[id.len - 1] != ' ' && utf8_printable(id));
}
