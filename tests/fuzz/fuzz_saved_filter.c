/* A saved filter of ids that the input is XORed into, with the header's checksum made right again:
 * the machine opens, and denies no stored id. */
#include "statemachine/base/crc64.h"
#include "tests/sim/sim_store.h"
#include "tests/unit/support/filter_copy.h"
#include "tests/unit/support/ledger_fixture.h"

enum { LINES_AT = 8, CRC_AT = 72 };

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void require(bool holds)
{
    if (!holds) {
        abort();
    }
}

static void open_machine(struct fixture *f, struct sim_store *stored, struct bytes *copy)
{
    const struct machine_options options = {.changes_bytes_hard = 1 << 20,
                                            .filter_bytes = 128,
                                            .read_filter = filter_copy_read,
                                            .filter_context = copy};
    struct store store;

    sim_store_open(stored, &store);
    require(machine_open(&f->machine, store, &options, &f->fault) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct command win = money(COMMAND_WIN, "demo", "w1", "alice", "EUR", 1);
    struct sim_store *stored = sim_store_new();
    struct fixture f = {.time_ms = 1000};
    struct bytes copy = {0};

    open_machine(&f, stored, &copy);
    require(fixture_world(&f, (const char *const[]){"alice"}, 1) == 0 &&
            fixture_apply(&f, &win) == 0 && fixture_checkpoint(&f) == 0);
    require(saved_filter_write(f.machine, filter_copy_append, &copy, &f.fault) == 1);
    machine_close(f.machine);

    for (size_t i = 0; i < size && i < copy.len; i++) {
        copy.base[i] ^= data[i];
    }
    memset(copy.base + LINES_AT + 2, 0, 3); /* the fuzzer allows no gigabytes */
    store_le64(copy.base + CRC_AT, crc64(0, copy.base, CRC_AT));
    open_machine(&f, stored, &copy);
    require(filter_knows_all(f.machine));

    machine_close(f.machine);
    sim_store_free(stored);
    bytes_release(&copy);
    bytes_release(&f.command);
    bytes_release(&f.outcome_bytes);
    return 0;
}
