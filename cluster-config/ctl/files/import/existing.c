/* Adds the ledger's players to an import's sorter, so that a check meets each of them next to the
 * file's rows of the same id. That takes one request for 1,000 players, and none for a row. */
#include <inttypes.h>

#include "cluster-config/ctl/client/pager.h"
#include "cluster-config/ctl/files/import/import.h"

int import_add_existing(struct import *im, struct sorter *keys, import_key_fn *write_key)
{
    struct ctl_pager p = {"/v1/players?limit=1000", "after", .member = "players"};
    struct bytes key = {0};
    uint64_t n = 0;
    int rc = 0;

    while (rc == 0 && ctl_pager_next(im->ctl, &p)) {
        for (size_t i = 0; rc == 0 && i < json_array_size(p.rows); i++) {
            write_key(&key, json_array_get(p.rows, i));
            rc = sorter_add(keys, &key, &im->fault);
            if (++n % IMPORT_PROGRESS_ROWS == 0) {
                ctl_progress(&im->progress, "read %" PRIu64 " of the ledger's players", n);
            }
        }
    }
    ctl_progress_end(&im->progress);
    im->file.request_error = ctl_pager_end(&p);
    bytes_release(&key);
    return rc;
}
