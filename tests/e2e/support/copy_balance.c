/* copy_balance STATE_DIR FROM TO: gives player TO the balance of player FROM in a stopped node's
 * store. It is an ordinary commit, so every checksum is right. Each player has one balance. */
#define _GNU_SOURCE /* memmem */
#include <stdio.h>

#include "statemachine/store/store.h"

struct row {
    const char *player;
    struct bytes key, value;
};

static bool find(void *context, struct slice key, struct slice value)
{
    struct row *row = context;

    if (memmem(key.base, key.len, row->player, strlen(row->player)) == NULL) {
        return true;
    }
    bytes_append(&row->key, key.base, key.len);
    bytes_append(&row->value, value.base, value.len);
    return false;
}

int main(int argc, char **argv)
{
    struct fault fault = {
        "usage: copy_balance STATE_DIR FROM TO, with players that have a balance"};
    struct store store;
    bool done = false;

    if (argc == 4 && store_lmdb_open(&store, argv[1], (size_t)1 << 30, &fault) == 0) {
        struct row from = {.player = argv[2]}, to = {.player = argv[3]};

        if (store.each(store.impl, TABLE_BALANCE, find, &from, &fault) == 0 &&
            store.each(store.impl, TABLE_BALANCE, find, &to, &fault) == 0) {
            const struct store_write write = {TABLE_BALANCE, slice_of_bytes(&to.key),
                                              slice_of_bytes(&from.value)};

            done = store.commit(store.impl, &write, 1, &fault) == 0;
        }
        store.close(store.impl);
        bytes_release(&from.key);
        bytes_release(&from.value);
        bytes_release(&to.key);
        bytes_release(&to.value);
    }
    if (!done) {
        fprintf(stderr, "%s\n", fault.text);
    }
    return !done;
}
