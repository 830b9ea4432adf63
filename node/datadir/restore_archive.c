/* Makes a new cluster from a point in an archive; restore_archive.h has the contract.
 *
 * An archive has base backups and the log after them, so it can give a later point than any backup,
 * or the point just before a mistake. The log is replayed on a base, and the result is then
 * restored like a backup. No node's data is made before the replay has succeeded.
 *
 * The chosen point may belong to an earlier restore, from before that
 * cluster was opened. If the archive also reaches back before that restore, the operator must name
 * the history with --history. An operator who is correcting a mistaken restore would otherwise get
 * the same wrong point again (choice_check_opened). */
#include "node/datadir/restore_archive.h"

#include <inttypes.h>
#include <stdio.h>

#include "cluster-config/archive/choice.h"

int node_restore_archive(const struct archive_target *target, const struct florin_config *configs,
                         size_t n, const struct restore_options *options, struct fault *fault)
{
    char time[ARCHIVE_TIME_BYTES];
    struct point point;
    const struct replay *r = &point.replay;
    int rc = point_open_archive(&point, target, fault);

    for (size_t i = 0; i < r->n_warnings; i++) {
        fprintf(stderr, "florind: warning: %s\n", r->warnings[i].text);
    }
    if (rc == 0 && (rc = choice_check_opened(&point.replay, fault)) == 0) {
        printf("replayed history %s up to seq %" PRIu64 ", at %s\n", r->base.history, r->seal.seq,
               archive_time(r->seal.clock_ms, time));
        rc = node_restore_point(&point, configs, n, options, fault);
    }
    point_close(&point);
    return rc;
}
