/* Reads every key; all_keys.h has the contract. */
#include "api/v1/staff/all_keys.h"

#include <stdio.h>

constexpr int PAGE = 1000;

int all_keys_visit(struct exchange *x, void (*visit)(void *context, const struct key_info *key),
                   void *context)
{
    char after[ID_MAX + 1] = "";

    do {
        const struct query q = {.type = QUERY_KEYS, .limit = PAGE, .name = slice_of(after)};
        struct ticket *held;
        struct key_info k;
        struct fault fault;
        struct answer a;
        int more;

        if (reads_ask(x, TICKET_QUERY, &q, &held, &a) != 0) {
            return -1;
        }
        while ((more = answer_next_key(&a, &k, &fault)) == 1) {
            visit(context, &k);
        }
        snprintf(after, sizeof after, "%.*s", (int)a.next_key.len, a.next_key.base);
        ticket_release(held);
        if (more != 0) {
            return problem_set(&x->problem, PROBLEM_INTERNAL, "%s", fault.text);
        }
    } while (after[0] != '\0');
    return 0;
}
