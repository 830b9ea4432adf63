/* Replays a log as a trial, to learn what a start of the node would do; trial.h has the contract.
 *
 * A trial runs this release's rules, so it says nothing about what another release would do. It
 * replays uncommitted entries too. An entry that takes over 30 s counts as hung.
 *
 * Skipping a command for a fault of the host could lose an acknowledged transaction. So the trial
 * fails, and blames no command, if it finds damage in the store or ends by SIGKILL, which may come
 * from a lack of memory. Other faults of the host, such as a stalled disk, can still pass for a
 * fault of the command.
 *
 * A skip is refused if a later entry shows, by its chain head, that the leader got past the
 * command. The log may end before such an entry, and --overrule-leader removes those heads. The
 * proof then cannot rule out that the leader applied and acknowledged the command. */
#include "node/datadir/trial.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "consensus/replica/entry.h"
#include "node/os/fatal.h"
#include "statemachine/replay_caches.h"

/* An entry that takes longer counts as hung: on a running node, the watchdog of florind.service
 * would end the process. */
constexpr int ENTRY_TIMEOUT_S = 30;
/* The caches are loaded only if the log to replay has at least one byte for this many bytes of the
 * store. That is about 100 bets for each gigabyte. */
constexpr int STORE_BYTES_PER_LOG_BYTE = 1 << 16;

/* The progress of a trial. It is in memory that the child shares, so it survives the child's
 * crash. */
struct trial {
    struct log_position at; /* position 0: between commands */
    struct trial_findings found;
    struct fault fault;
    int status; /* of waitpid; 0 if the whole log applies */
};

static int apply_commands(struct machine *m, const struct log_entry *entry, struct trial *t)
{
    struct entry_header header;
    struct cursor frames;
    struct slice command;

    if (entry_decode(entry->data, entry->len, &header, &frames, &t->fault) != 0) {
        return -1;
    }
    if (header.has_check &&
        divergence_check(m, header.check, &t->found.divergence, &t->fault) != 0) {
        return -1;
    }
    while (t->at.position++ < header.count && frame_next(&frames, &command)) {
        if (machine_apply(m, entry->index, header.time_ms, command.base, command.len, NULL,
                          &t->fault) != 0) {
            return -1;
        }
    }
    t->at.position = 0;
    return 0;
}

static void note_shards(struct machine *m, struct trial_findings *found)
{
    struct bytes query = {0}, encoded = {0};
    struct answer answer;
    struct fault ignored;
    bool broken = false;

    query_encode(&(struct query){.type = QUERY_SHARD}, &query);
    if (machine_query(m, query.base, query.len, &encoded, &broken, &ignored) == 0 &&
        answer_decode(encoded.base, encoded.len, &answer, &ignored) == 0 &&
        answer.payload.len > 0 && answer.payload.len <= sizeof found->shards) {
        found->shards_len = answer.payload.len;
        memcpy(found->shards, answer.payload.base, answer.payload.len);
    }
    bytes_release(&query);
    bytes_release(&encoded);
}

/* The time to load the caches grows with the store, so a short log is quicker without them. */
static bool needs_caches(const struct machine *m, struct log *log, uint64_t last_index)
{
    const uint64_t log_bytes = log_span(log, machine_applied_index(m) + 1, last_index);

    return log_bytes > machine_copy_bytes(m) / STORE_BYTES_PER_LOG_BYTE;
}

[[noreturn]] static void run_child(const struct skips *skips, struct machine *m, struct log *log,
                                   uint64_t last_index, bool with_caches, struct trial *t)
{
    struct log_entry entry;
    struct bytes data = {0};

    setrlimit(RLIMIT_CORE, &(struct rlimit){0});
    if (with_caches) {
        replay_caches_load(m);
    }
    t->found.clock_ms = machine_clock_ms(m);
    for (t->at.index = machine_applied_index(m) + 1; t->at.index <= last_index; t->at.index++) {
        alarm(ENTRY_TIMEOUT_S);
        if (log_read(log, t->at.index, &entry, &data, &t->fault) != 0 ||
            skips_replace(skips, &entry, &data, &t->fault) != 0 ||
            (entry.type == LOG_COMMAND && apply_commands(m, &entry, t) != 0) ||
            machine_end_entry(m, entry.index, entry.term, &t->fault) != 0) {
            _exit(1);
        }
        t->found.feature_level = machine_feature_level(m);
        t->found.clock_ms = machine_clock_ms(m);
    }
    machine_head(m, t->found.head);
    note_shards(m, &t->found);
    t->found.applies = true;
    _exit(0);
}

static int run_once(const struct skips *skips, struct machine *m, struct log *log,
                    uint64_t last_index, bool with_caches, struct trial *t, struct fault *fault)
{
    struct trial *shared =
        mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    int status = 0, rc = 0;

    *t = (struct trial){0};
    if (shared == MAP_FAILED) {
        return fault_set(fault, "cannot try the log: %s", strerror(errno));
    }
    fflush(stdout);
    pid_t child = fork();

    if (child == 0) {
        run_child(skips, m, log, last_index, with_caches, shared);
    }
    if (child < 0 || waitpid(child, &status, 0) < 0) {
        rc = fault_set(fault, "cannot start a process to try the log: %s", strerror(errno));
    }
    *t = *shared;
    t->status = status;
    munmap(shared, sizeof *shared);
    if (WIFSIGNALED(status)) {
        fault_set(&t->fault, "%s", strsignal(WTERMSIG(status)));
    }
    /* If the store is damaged, the command is not at fault. It may have been acknowledged, so it
     * must not be offered for skipping. For EXIT_FATAL, see node/os/crash.h. */
    if (store_lmdb_is_damage(&t->fault) ||
        (WIFEXITED(status) && WEXITSTATUS(status) == EXIT_FATAL)) {
        return fault_set(
            fault,
            "entry %" PRIu64
            " meets a damaged state: recover another survivor, or restore a backup. %.400s",
            t->at.index, t->fault.text);
    }
    return rc;
}

/* A child that ends before its first entry, or that crashes, may only have lacked the memory that
 * the caches took. That must not count against the log, so the trial is repeated without the
 * caches. A command that crashes does so again. */
static int run(const struct skips *skips, struct machine *m, struct log *log, uint64_t last_index,
               struct trial *t, struct fault *fault)
{
    if (needs_caches(m, log, last_index)) {
        const int rc = run_once(skips, m, log, last_index, true, t, fault);

        if (t->at.index != 0 && (!WIFSIGNALED(t->status) || WTERMSIG(t->status) == SIGALRM)) {
            return rc;
        }
    }
    return run_once(skips, m, log, last_index, false, t, fault);
}

/* Finds the last seq at which this chain agreed with the leader's, if the trial saw no agreement.
 * The checkpoint may already be past that point, so this searches the applied entries backwards. */
static int find_agreement(struct machine *m, struct log *log, struct divergence *d,
                          struct fault *fault)
{
    struct divergence earlier = {0};
    struct entry_header header;
    struct log_entry entry;
    struct cursor frames;
    struct bytes data = {0};
    bool failed = false;

    for (uint64_t i = machine_applied_index(m);
         !failed && earlier.agreed_seq == 0 && i > 0 && i >= log_first_index(log); i--) {
        failed = log_read(log, i, &entry, &data, fault) != 0;
        if (!failed && entry.type == LOG_COMMAND) {
            failed = entry_decode(entry.data, entry.len, &header, &frames, fault) != 0 ||
                     (header.has_check && divergence_check(m, header.check, &earlier, fault) < 0);
        }
    }
    bytes_release(&data);
    d->agreed_seq = earlier.agreed_seq;
    return failed ? -1 : 0;
}

int trial_examine(struct machine *machine, struct log *log, uint64_t last_index,
                  struct trial_findings *found, struct fault *fault)
{
    struct divergence *d = &found->divergence;
    struct trial t;

    if (run(NULL, machine, log, last_index, &t, fault) != 0) {
        return -1;
    }
    /* SIGKILL comes from outside, so the rest of the log may still differ from the leader's. */
    if (WIFSIGNALED(t.status) && WTERMSIG(t.status) == SIGKILL) {
        return fault_set(fault,
                         "the replay of the log was killed at entry %" PRIu64
                         ", perhaps for lack of memory; free some, and repeat the command",
                         t.at.index);
    }
    *found = t.found;
    return d->index != 0 && d->agreed_seq == 0 ? find_agreement(machine, log, d, fault) : 0;
}

/* 0 if the whole log applies, 1 if the command t->at stops it, or -1. */
static int find_stop(const struct skips *skips, struct machine *m, struct log *log,
                     uint64_t last_index, struct trial *t, struct fault *fault)
{
    if (run(skips, m, log, last_index, t, fault) != 0) {
        return -1;
    }
    if (t->status == 0) {
        return 0;
    }
    /* A skip's audit event becomes part of the hash chain. So a divergence here means that the
     * leader wrote a later head without that event, and thus got past the command. */
    if (t->found.divergence.index != 0) {
        return fault_set(
            fault,
            "entry %" PRIu64 " shows that the leader got past that command, which may "
            "have been acknowledged, so it cannot be skipped. Start this node with the "
            "version that the leader ran, or recover another survivor",
            t->at.index);
    }
    /* SIGKILL comes from outside, such as from the kernel for lack of memory. */
    if (t->at.position == 0 || skips_has(skips, &t->at) || WTERMSIG(t->status) == SIGKILL) {
        return fault_set(fault,
                         "entry %" PRIu64 " fails, and skipping a command cannot help: %.400s",
                         t->at.index, t->fault.text);
    }
    return 1;
}

static int print_skipped(struct log *log, const struct trial *t, struct fault *fault)
{
    struct log_position at = t->at;
    struct entry_header header;
    struct log_entry entry;
    struct cursor frames;
    struct bytes data = {0};
    char note[NOTE_MAX + 1];
    bool failed = log_read(log, at.index, &entry, &data, fault) != 0 ||
                  entry_decode(entry.data, entry.len, &header, &frames, fault) != 0;

    if (!failed) {
        for (uint32_t i = 0; i < at.position; i++) {
            frame_next(&frames, &at.command);
        }
        skip_describe(&at, note);
        printf("  to skip   %" PRIu64 ":%" PRIu32 " %s\n            it fails with: %s\n", at.index,
               at.position, note, t->fault.text);
    }
    bytes_release(&data);
    return failed ? -1 : 0;
}

/* Each trial skips the commands that stopped the earlier ones. */
int trial_prove_skips(const struct skips *skips, struct machine *machine, struct log *log,
                      uint64_t last_index, struct fault *fault)
{
    struct skips proven = {.overruled = skips->overruled};
    struct trial t;
    int rc = 0;

    while (skips->n > 0 && (rc = find_stop(&proven, machine, log, last_index, &t, fault)) == 1) {
        if (!skips_has(skips, &t.at)) {
            return fault_set(fault,
                             "a command that is not skipped stops this node; to leave it out, add "
                             "--skip %" PRIu64 ":%" PRIu32 ". It fails with: %.340s",
                             t.at.index, t.at.position, t.fault.text);
        }
        proven.at[proven.n++] = t.at;
        if (print_skipped(log, &t, fault) != 0) {
            return -1;
        }
    }
    for (size_t i = 0; rc == 0 && i < skips->n; i++) {
        if (!skips_has(&proven, &skips->at[i])) {
            return fault_set(fault,
                             "no command at %" PRIu64 ":%" PRIu32 " stops this node with this "
                             "version of Florin, so it cannot be skipped. Compare it with the "
                             "node's last log line, or start the nodes with this version",
                             skips->at[i].index, skips->at[i].position);
        }
    }
    return rc;
}
