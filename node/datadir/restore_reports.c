#include "node/datadir/restore_reports.h"

#include <stdio.h>
#include <sys/stat.h>

#include "cluster-config/archive/replay.h"
#include "node/datadir/format.h"
#include "node/os/folders.h"

int restore_reports(const char *source, const struct backup_seal *seal,
                    const struct florin_config *config, struct fault *fault)
{
    char state[ARCHIVE_PATH_MAX], folder[ARCHIVE_PATH_MAX], to[ARCHIVE_PATH_MAX];
    char replayed[ARCHIVE_PATH_MAX];
    struct stat info;

    node_folder(config, "state/data.mdb", state, sizeof state);
    node_folder(config, "reports", folder, sizeof folder);
    if (!config->reports) {
        return backup_split_reports(state, seal, NULL, fault) < 0 ? -1 : 0;
    }
    if (folder_make(folder, fault) != 0) {
        return -1;
    }
    archive_path(to, "%s/reports.db", folder);
    int rv = stat(archive_path(replayed, "%s" REPLAY_REPORTS_SUFFIX, source), &info) == 0
                 ? (file_copy(replayed, to, (uint64_t)info.st_size, fault) == 0 ? 1 : -1)
                 : backup_split_reports(state, seal, to, fault);

    if (rv == 0) {
        printf("the backup has no report database: the node will rebuild its reports\n");
    }
    return rv < 0 ? -1 : folder_sync(folder, fault);
}
