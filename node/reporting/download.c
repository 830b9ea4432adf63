/* Receives a copy of another member's report database, which spares a node that is far behind a
 * rebuild from the ledger. The follower's thread. */
#include <errno.h>
#include <stdio.h>
#include <unistd.h>

#include "api/monitor/report_peer.h"
#include "consensus/os/system_clock.h"
#include "node/os/folders.h"
#include "node/reporting/database/database.h"
#include "node/reporting/read_model_private.h"

constexpr int SILENCE_MAX_US = 60000000;

struct download {
    struct read_model *model;
    FILE *file;
    uint64_t heard_us;
    struct fault fault;
};

/* Syncs each piece, because one sync of the whole file would keep the Raft log's syncs waiting for
 * the disk. */
static bool receive(void *download, struct slice piece)
{
    struct download *d = download;

    if (fwrite(piece.base, piece.len, 1, d->file) != 1 || fflush(d->file) != 0 ||
        fdatasync(fileno(d->file)) != 0) {
        return fault_set(&d->fault, "cannot write the copy: %s", strerror(errno)) == 0;
    }
    d->heard_us = time_steady_us();
    return reports_check_space(&d->model->backend, 0, &d->fault) == 0;
}

static bool is_given_up(const void *download)
{
    const struct download *d = download;

    return d->model->stopping || time_steady_us() > d->heard_us + SILENCE_MAX_US;
}

int read_model_download(struct read_model *model, const char *directory, struct fault *fault)
{
    struct download d = {model, .heard_us = time_steady_us()};
    struct rpc_call rpc = {.receive = receive, .context = &d, .cancel = {is_given_up, &d}};
    char path[PATH_MAX];

    snprintf(path, sizeof path, "%s/" DATABASE_FILE, directory);
    if (folder_make(directory, fault) != 0 || (d.file = fopen(path, "we")) == NULL) {
        return fault_set(fault, "cannot create %s: %s", path, strerror(errno));
    }
    pthread_mutex_lock(&model->api_lock);
    int rc = model->api == NULL ? 0 : report_peer_fetch_copy(model->api, &rpc);

    pthread_mutex_unlock(&model->api_lock);
    fclose(d.file);
    return rc < 0 ? fault_set(fault, "%s", d.fault.text[0] != '\0' ? d.fault.text : rpc.error) : rc;
}
