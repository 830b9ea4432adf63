/* Checks a file of transactions as a whole. */
#include <inttypes.h>

#include "cluster-config/ctl/files/import/import.h"
#include "cluster-config/ctl/files/import/transaction_file.h"

int import_check_transactions(struct import *im)
{
    struct writer w;
    int rc;

    while ((rc = csv_table_next(&im->file.table, &im->fault)) == 1 &&
           im->file.request_error == CTL_OK) {
        struct spooled_row row = {0};

        import_begin_row(im, &w);
        if (transaction_file_row(&im->file, &w, &row, &im->fault) != 0) {
            import_report_error(im);
        } else if (row.total == NULL) {
            ctl_fail(CTL_OK, "line %" PRIu64 " is skipped as a total row", im->file.table.row.line);
        } else if (import_spool_row(im, &w, row) != 0) {
            return -1;
        }
    }
    return rc;
}
