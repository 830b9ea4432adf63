/* Finds the time of a stopped node's last transaction; last_transaction.h has the contract.
 *
 * The store has only the last checkpoint, so the log after it is searched too. Its commands are
 * decoded but not applied, because one of them may be the reason for the restore. A money command
 * there thus counts even if it was rejected or never committed. In the log, dry runs, sessions and
 * administrative commands do not count. The merge of a duplicate player is administrative, although
 * it moves money. An approval does count, whatever it approves.
 *
 * Damage may also be the reason for the restore. The search then fails, because a result that is
 * too early would protect nothing. Some damage crashes LMDB, and checking every page first would
 * take hours, so a child process reads the store. */
#include "node/datadir/last_transaction.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "consensus/log/manifest.h"
#include "consensus/log/vote.h"
#include "consensus/replica/entry.h"
#include "node/datadir/format.h"
#include "node/os/logfmt.h"
#include "statemachine/backup.h"

struct search {
    uint64_t applied_index; /* of the store */
    uint64_t last_ms;
};

static int read_store(const char *path, struct search *s, struct fault *fault)
{
    struct bytes query = {0}, encoded = {0};
    struct machine *m;
    struct answer answer;
    struct record last;
    uint8_t hash_key[16];
    bool broken = false;
    int found = -1;

    randombytes_buf(hash_key, sizeof hash_key);
    if (backup_open_state(path, hash_key, &m, fault) != 0) {
        return -1;
    }
    query_encode(&(struct query){QUERY_LEDGER, .seq = machine_sequence(m), .limit = 1}, &query);
    if (machine_query(m, query.base, query.len, &encoded, &broken, fault) == 0 &&
        answer_decode(encoded.base, encoded.len, &answer, fault) == 0) {
        found = answer_next_record(&answer, &last, fault);
    }
    *s = (struct search){machine_applied_index(m), found == 1 ? last.at_ms : 0};
    bytes_release(&query);
    bytes_release(&encoded);
    machine_close(m);
    return found < 0 ? -1 : 0;
}

static int read_store_in_child(const char *path, struct search *s, struct fault *fault)
{
    struct {
        int rc;
        struct search search;
        struct fault fault;
    } *shared =
        mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

    if (shared == MAP_FAILED) {
        return fault_set(fault, "cannot read %s: %s", path, strerror(errno));
    }
    shared->rc = fault_set(&shared->fault, "%s is damaged: reading it ended in a crash", path);
    const pid_t child = fork();

    if (child == 0) {
        /* The last line of a crash would advise to replace the node. */
        if (freopen("/dev/null", "w", stderr) != NULL) {
            setrlimit(RLIMIT_CORE, &(struct rlimit){0});
            shared->rc = read_store(path, &shared->search, &shared->fault);
        }
        _exit(0);
    }
    if (child < 0 || waitpid(child, NULL, 0) < 0) {
        fault_set(&shared->fault, "cannot start a process to read %s: %s", path, strerror(errno));
    }
    const int rc = shared->rc;

    *s = shared->search;
    *fault = shared->fault;
    munmap(shared, sizeof *shared);
    return rc;
}

/* The commands are only decoded and not applied, because one of them may be the reason for the
 * restore. */
static void note_entry(void *context, const struct log_entry *e)
{
    struct search *s = context;
    struct entry_header header;
    struct cursor frames;
    struct slice frame;
    struct command c;
    struct fault ignored;

    if (e->index <= s->applied_index || e->type != LOG_COMMAND ||
        entry_decode(e->data, e->len, &header, &frames, &ignored) != 0) {
        return;
    }
    while (header.time_ms > s->last_ms && header.count-- > 0 && frame_next(&frames, &frame)) {
        if (command_decode(frame.base, frame.len, &c, &ignored) == 0 && !c.dry_run &&
            (command_traffic(&c) == TRAFFIC_STAFF || command_traffic(&c) == TRAFFIC_EXTERNAL ||
             c.type == COMMAND_APPROVE)) {
            s->last_ms = header.time_ms;
        }
    }
}

/* The log may be that of another node id, if the restore gives this host a new one. */
static int read_log(struct disk *disk, struct search *s, struct fault *fault)
{
    const struct log_options options = {.needed_from = s->applied_index + 1};
    struct log_identity identity = {0};
    struct reporter reporter;
    struct log *log;
    bool is_formatted;
    int rc;

    logfmt_init(&reporter, LEVEL_WARN);
    if (identity_read(disk, &identity, &is_formatted, fault) != 0) {
        return -1;
    }
    if (!is_formatted && vote_file_unused(disk) && s->applied_index == 0) {
        return 0; /* no node has run here */
    }
    if (log_open(&log, disk, &identity, &options, &reporter, fault) != 0) {
        return -1;
    }
    if (log_first_index(log) > s->applied_index + 1) {
        rc = fault_set(fault, "the store is missing, or ends before the log begins");
    } else {
        rc = log_walk(log, note_entry, s, fault);
    }
    log_close(log);
    return rc;
}

int last_transaction_ms(const struct florin_config *config, struct disk *log_disk,
                        uint64_t *last_ms, struct fault *fault)
{
    char store[CONFIG_PATH_MAX + 32];
    struct search s = {0};

    node_folder(config, "state/data.mdb", store, sizeof store);
    const bool has_store = access(store, F_OK) == 0 || errno != ENOENT; /* a first start makes it */

    if ((has_store && read_store_in_child(store, &s, fault) != 0) ||
        read_log(log_disk, &s, fault) != 0) {
        return -1;
    }
    *last_ms = s.last_ms;
    return 0;
}
