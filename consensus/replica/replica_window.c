/* The window: how many entries a leader may have proposed and not yet applied.
 *
 * While commits are fast, the processors are the limit, and the small base window (`group_window`)
 * keeps entries large. While commits wait for a disk or a link, a full window would make a command
 * wait for an earlier commit before its own commit begins. So the window grows to one slot for each
 * SLOT_US that a commit takes. With commits of 4 ms, it has 8 slots. */
#include "consensus/replica/replica_private.h"

#include <sys/param.h>

enum {
    SLOT_US = 500,
    SLOTS_MAX = 32,
    /* The added slots are meant for single bets, so they are used only while the open entries
     * average less than this. Large batches must wait outside the log, where principals take
     * turns. */
    SLOT_BYTES = 2048,
    RISE_DIVISOR = 32,
};

/* The estimate of a commit's duration falls at once, and rises by at most 3% for each commit. It
 * thus follows the fastest recent commits, which waited for the disk and the link but not for a
 * processor. */
void replica_note_commit(struct replica *r, uint64_t took_us)
{
    uint64_t risen_us = r->commit_us + r->commit_us / RISE_DIVISOR + 1;

    r->commit_us = r->commit_us == 0 ? took_us : MIN(took_us, risen_us);
}

bool replica_commits_slowly(const struct replica *r)
{
    return r->commit_us / SLOT_US > r->options.group_window;
}

bool replica_window_has_room(const struct replica *r)
{
    uint64_t slots = MIN(r->commit_us / SLOT_US, SLOTS_MAX);

    return r->groups_open < r->options.group_window ||
           (r->groups_open < slots && r->open_bytes < slots * SLOT_BYTES);
}
