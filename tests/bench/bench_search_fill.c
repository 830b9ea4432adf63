/* Adds made-up players to a stopped node's report database: bench_search_fill DIRECTORY COUNT
 * Each has a UUID as its id, and an email address, a name and a customer number as metadata. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "node/reporting/database/database.h"
#include "statemachine/types/metadata.h"

static void add_player(struct database *db, uint64_t n)
{
    uint64_t mixed = (n + 1) * UINT64_C(0x9e3779b97f4a7c15);
    struct metadata_builder metadata = {0};
    char id[64], email[64], name[64], customer[32];

    snprintf(id, sizeof id, "%08" PRIx64 "-%04" PRIx64 "-4abc-8def-%012" PRIx64, mixed >> 32,
             mixed & 0xffff, mixed >> 16);
    snprintf(email, sizeof email, "first.last%" PRIu64 "@example.com", n);
    snprintf(name, sizeof name, "Zoë Müller-%" PRIu64, mixed % 100000);
    snprintf(customer, sizeof customer, "C%08" PRIu64, n);
    metadata_add(&metadata, slice_of("email"), slice_of(email));
    metadata_add(&metadata, slice_of("name"), slice_of(name));
    metadata_add(&metadata, slice_of("customer"), slice_of(customer));
    player_text_put(db, slice_of(id), metadata_packed(&metadata));
}

int main(int argc, char **argv)
{
    struct fault fault;

    if (argc != 3) {
        fprintf(stderr, "usage: bench_search_fill DIRECTORY COUNT\n");
        return 2;
    }
    struct database *db = database_open(argv[1], DATABASE_WRITE);
    uint64_t count = strtoull(argv[2], NULL, 10);

    for (uint64_t n = 0; n < count; n++) {
        add_player(db, n);
    }
    database_commit(db);
    int rc = database_check(db, &fault);

    if (rc != 0) {
        fprintf(stderr, "bench_search_fill: %s\n", fault.text);
    }
    database_close(db);
    return rc == 0 ? 0 : 1;
}
