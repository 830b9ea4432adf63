#include "node/datadir/restore_archive.h"

#include <inttypes.h>
#include <stdio.h>

#include "cluster-config/archive/choice.h"

int node_restore_archive(const struct archive_target *target, const struct florin_config *configs,
                         size_t n, const struct restore_options *options, struct fault *fault)
{
    struct restore_options closed = *options;
    char time[ARCHIVE_TIME_BYTES];
    struct replay r;
    int rc = choice_replay(&r, target, fault);

    closed.closed = true;
    if (r.warning.text[0] != '\0') {
        fprintf(stderr, "florind: warning: %s\n", r.warning.text);
    }
    if (rc == 0 && choice_check_opened(&r, fault) == 0 &&
        node_restore_check(&r.seal, configs, n, fault) == 0 &&
        node_restore_audit(r.machine, fault) == 0) {
        printf("history %s verifies up to seq %" PRIu64 ", at %s\n", r.base.history, r.seal.seq,
               archive_time(r.seal.clock_ms, time));
        rc = node_restore_state(r.state_path, &r.seal, r.machine, configs, n, &closed, fault);
    } else {
        rc = -1;
    }
    replay_close(&r);
    return rc;
}
