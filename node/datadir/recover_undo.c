/* Recognizes a pending recovery, and takes it back; recover_undo.h has the contract.
 *
 * A recovery never writes the state, and a pending one has applied nothing. So putting the old log
 * back is enough, and the old generation comes back with it. Entries that the recovery took from an
 * archive or a tail are dropped again. A mark from --verify-later (unverified.h) stays.
 *
 * The exchange of the two logs is the step that counts, so a crash leaves the node either recovered
 * or as it was. The rest of before-recovery is then deleted, including the copy of the state and
 * the lead log. A log that cannot be read, or whose kept predecessor is missing, does not count as
 * pending, and the undo is refused. A recovery with --cluster-id begins no generation, so it is
 * never pending and cannot be undone this way. */
#define _GNU_SOURCE /* renameat2 */
#include "node/datadir/recover_undo.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>

#include "consensus/replica/entry.h"
#include "node/datadir/format.h"
#include "node/os/folders.h"

static bool ends_with_recovery(const struct survivor *s)
{
    struct bytes data = {0};
    struct entry_header header;
    struct log_entry entry;
    struct cursor frames;
    struct slice frame;
    struct fault ignored;
    struct command c;
    bool ends = log_last_index(s->log) > s->applied_index &&
                log_read(s->log, log_last_index(s->log), &entry, &data, &ignored) == 0 &&
                entry.type == LOG_COMMAND &&
                entry_decode(entry.data, entry.len, &header, &frames, &ignored) == 0 &&
                frame_next(&frames, &frame) &&
                command_decode(frame.base, frame.len, &c, &ignored) == 0 &&
                c.type == COMMAND_RESTORE && slice_is(c.name, s->cluster_name);

    bytes_release(&data);
    return ends;
}

static bool keeps_earlier_log(const struct survivor *s)
{
    char path[SURVIVOR_PATH_BYTES];
    struct lineage kept;
    struct fault ignored;
    struct disk disk;

    node_folder(s->config, KEPT_LOG, path, sizeof path);
    if (disk_posix_open(&disk, path) != 0) {
        return false;
    }
    int rc = lineage_read(&disk, &kept, &ignored);

    disk.release(disk.impl);
    return rc == 0 && kept.generation < s->lineage.generation;
}

bool recovery_is_pending(const struct survivor *s)
{
    return !s->lineage.committed && ends_with_recovery(s) && keeps_earlier_log(s);
}

int recovery_undo(const struct survivor *s, struct fault *fault)
{
    char own[SURVIVOR_PATH_BYTES], kept[SURVIVOR_PATH_BYTES], gone[SURVIVOR_PATH_BYTES];
    char births[SURVIVOR_PATH_BYTES];

    if (!recovery_is_pending(s)) {
        return fault_set(fault, "this node has no recovery that is known not to have committed; "
                                "nothing was done. See docs/operating/warm-failover.md");
    }
    node_folder(s->config, "raft", own, sizeof own);
    node_folder(s->config, "raft/births", births, sizeof births);
    node_folder(s->config, KEPT_LOG, kept, sizeof kept);
    node_folder(s->config, "before-recovery", gone, sizeof gone);
    /* `births` is removed first. A log without that file counts as unused, so if this process is
     * killed, a later recovery may remove what it leaves. */
    if ((remove(births) != 0 && errno != ENOENT) ||
        renameat2(AT_FDCWD, kept, AT_FDCWD, own, RENAME_EXCHANGE) != 0) {
        return fault_set(fault, "can't exchange %s and %s: %s", kept, own, strerror(errno));
    }
    node_folder(s->config, "recovering", kept, sizeof kept);
    if (folder_sync(gone, fault) != 0 || folder_sync(s->config->data_dir, fault) != 0 ||
        folder_remove(kept, fault) != 0) {
        return -1;
    }
    if (rename(gone, kept) != 0) {
        return fault_set(fault, "can't rename %s to %s: %s", gone, kept, strerror(errno));
    }
    puts("done. This node is as it was before the recovery.");
    return folder_remove(kept, fault);
}
