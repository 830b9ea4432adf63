#define _GNU_SOURCE /* renameat2 */
#include "node/runtime/install.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "consensus/raft/history.h"
#include "node/os/folders.h"
#include "node/datadir/format.h"
#include "node/datadir/unverified.h"
#include "node/runtime/install_read.h"
#include "node/runtime/node_private.h"
#include "node/datadir/filter_file.h"
#include "statemachine/base/failpoint.h"
#include "statemachine/divergence.h"

enum { PATH_BYTES = CONFIG_PATH_MAX + 32 };

static void path_in(const struct node *n, const char *folder, const char *file,
                    char path[PATH_BYTES])
{
    snprintf(path, PATH_BYTES, "%s/%s%s%s", n->config.data_dir, folder, file[0] == '\0' ? "" : "/",
             file);
}

/* What was fetched, or the state that this node had before. The folder stays. */
static void remove_state(struct node *n)
{
    static const char *const files[] = {"lock.mdb", "installed", FILTER_FILE, FILTER_FILE_SPARE};
    char path[PATH_BYTES];
    size_t i;

    path_in(n, "state.new", "data.mdb", path);
    removal_begin(&n->removal, path);
    for (i = 0; i < sizeof files / sizeof files[0]; i++) {
        path_in(n, "state.new", files[i], path);
        unlink(path);
    }
}

int install_prepare(struct node *n, struct fault *fault)
{
    char path[PATH_BYTES];

    path_in(n, "state.new", "", path);
    removal_init(&n->removal, node_wake, n);
    remove_state(n);
    if (mkdir(path, 0700) != 0 && errno != EEXIST) {
        return fault_set(fault, "can't make the folder %s: %s", path, strerror(errno));
    }
    return 0;
}

bool install_state_may_lead(const struct node *n)
{
    char path[PATH_BYTES];

    path_in(n, "state", "installed", path);
    return access(path, F_OK) == 0;
}

void install_settled(struct node *n)
{
    char path[PATH_BYTES];

    path_in(n, "state", "installed", path);
    if (unlink(path) == 0) { /* most often there is none */
        install_source_settled(&n->install_source);
        FAILPOINT("install: mark removed");
    }
}

/* ---- the copy ---- */

static int write_state(void *context, int fd, struct fault *fault)
{
    struct node *n = context;

    return machine_copy(n->machine, fd, fault) != 0
               ? -1
               : unverified_send(n->config.data_dir, fd, fault);
}

static uint64_t state_bytes(void *context)
{
    struct node *n = context;

    return machine_copy_bytes(n->machine);
}

static bool sending(void *context, uint64_t peer)
{
    struct node *n = context;

    return replica_copying(n->replica, peer);
}

/* On a thread of its own. */
static int read_copy(void *context, const atomic_bool *stop, struct fault *fault)
{
    struct node *n = context;
    char path[PATH_BYTES];

    path_in(n, "state.new", "data.mdb", path);
    return install_read(path, &n->install_total, stop, &n->install_checked_bytes, fault);
}

static void fetched(void *context, bool ok)
{
    struct node *n = context;
    struct fault fault;

    n->pump_wanted = true;
    if (ok) {
        n->install_read_ms = node_now_ms(n);
        n->install_total = copy_fetched_total(n->copy);
        errand_begin(&n->scrub);
        return;
    }
    install_source_failed(&n->install_source, n->install_peer);
    if (n->phase != PHASE_ENDED && replica_fetched(n->replica, false, &fault) != 0) {
        node_fatal(n, &fault);
    }
}

void install_open(struct node *n)
{
    struct copy_options options = {
        .loop = &n->loop,
        .reporter = n->reporter,
        .folder = n->install_folder,
        .file = "data.mdb",
        .write_state = write_state,
        .state_bytes = state_bytes,
        .room = room_for_copy,
        .sending = sending,
        .fetched = fetched,
        .pressure = &n->pressure,
        .rate = n->config.copy_rate,
        .context = n,
    };

    n->scrub = (struct errand){.name = "scrub", .run = read_copy, .ended = node_wake, .context = n};
    path_in(n, "state.new", "", n->install_folder);
    births_transport(n->births, &options.transport);
    n->copy = copy_new(&options);
}

/* A copy needs the room of the one before. */
static void begin_when_due(struct node *n)
{
    if (!removal_busy(&n->removal) && n->install_waits &&
        node_now_ms(n) >= n->install_source.after_ms) {
        n->install_waits = false;
        copy_fetch(n->copy, n->install_peer);
    }
}

/* The leader has offered its state. When a copy was refused before, the next member's is taken. */
static void start(void *impl, uint64_t peer, uint64_t index, struct slice manifest)
{
    struct node *n = impl;
    uint64_t refused = n->install_source.refused;
    uint64_t other = refused == 0 ? 0 : driver_next_member(replica_driver(n->replica), refused);

    n->install_peer = other == 0 ? peer : other;
    n->install_ready = false;
    n->install_index = index;
    n->install_checked_bytes = 0;
    bytes_clear(&n->install_manifest);
    bytes_append(&n->install_manifest, manifest.base, manifest.len);
    remove_state(n);
    n->install_waits = true;
    begin_when_due(n);
}

static struct status_install progress(void *impl)
{
    const struct node *n = impl;
    struct status_install install = copy_fetch_progress(n->copy);

    install.checked_bytes = n->install_checked_bytes;
    return n->install_waits ? (struct status_install){0} : install;
}

void install_bind(struct node *n, struct installer *installer)
{
    *installer = (struct installer){n, start, progress};
}

/* ---- the exchange ---- */

enum { COPY_NOT_NEEDED = 1, COPY_OF_OTHER_LEDGER = 2 };

/* All that this node has applied was committed, so a later state must contain it. */
static int check_own_head(const struct node *n, struct machine *copy, struct fault *fault)
{
    uint8_t head[MACHINE_CHECK_BYTES];

    machine_head(n->machine, head);
    const int rc = divergence_check(copy, head, &(struct divergence){0}, fault);

    if (rc != 1) {
        return rc;
    }
    fault_set(fault,
              "the leader lacks committed entries: the store from node %llu does not contain this "
              "node's chain head at seq %llu. This node may have the only intact ledger. Keep "
              "every data directory, and see " HISTORY_RUNBOOK,
              (unsigned long long)n->install_peer,
              (unsigned long long)machine_sequence(n->machine));
    return COPY_OF_OTHER_LEDGER;
}

/* Opens the copy as a machine and asks it what the manifest says; closes it again. 0, -1, or one of
 * the two values above. */
static int check_copy(struct node *n, struct fault *fault)
{
    struct machine *machine;
    int rv = -1;

    if (n->install_manifest.len != MACHINE_CHECK_BYTES) {
        return fault_set(fault, "the manifest has %zu bytes", n->install_manifest.len);
    }
    if (node_open_machine_in(n, n->install_folder, &machine, fault) != 0) {
        return -1;
    }
    if (machine_applied_index(machine) < n->install_index) {
        fault_set(fault, "the received state ends at index %llu, before the snapshot's %llu",
                  (unsigned long long)machine_applied_index(machine),
                  (unsigned long long)n->install_index);
    } else if (machine_applied_index(machine) < machine_applied_index(n->machine)) {
        /* The log caught up while the copy was on its way: nothing that was applied is undone. */
        fault_set(fault, "this node has already applied index %llu; the snapshot ends at %llu",
                  (unsigned long long)machine_applied_index(n->machine),
                  (unsigned long long)machine_applied_index(machine));
        rv = COPY_NOT_NEEDED;
    } else if (machine_check(machine, n->install_manifest.base, fault) == 0) {
        rv = check_own_head(n, machine, fault);
    }
    machine_close(machine);
    return rv;
}

/* Says in the copy that it may be ahead of the log. */
static int mark(struct node *n, struct fault *fault)
{
    char marker[PATH_BYTES];
    int fd;

    path_in(n, "state.new", "installed", marker);
    fd = open(marker, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    if (fd < 0 || close(fd) != 0) {
        return fault_set(fault, "can't mark %s: %s", n->install_folder, strerror(errno));
    }
    if (folder_sync(n->install_folder, fault) != 0) {
        return -1;
    }
    FAILPOINT("install: copy marked");
    return 0;
}

/* Gives the copy the state's name and the state the copy's, in one step. */
static int exchange(struct node *n, struct fault *fault)
{
    char old[PATH_BYTES];

    path_in(n, "state", "", old);
    if (renameat2(AT_FDCWD, n->install_folder, AT_FDCWD, old, RENAME_EXCHANGE) != 0) {
        return fault_set(fault, "can't exchange %s and %s: %s", n->install_folder, old,
                         strerror(errno));
    }
    FAILPOINT("install: states exchanged");
    if (folder_sync(n->config.data_dir, fault) != 0) {
        return -1;
    }
    FAILPOINT("install: exchange synced");
    return 0;
}

/* This node stays as it was. */
static int refuse(struct node *n, struct fault *fault)
{
    remove_state(n);
    install_source_refuse(&n->install_source, n->install_peer, node_now_ms(n));
    return replica_fetched(n->replica, false, fault);
}

static void say_unusable(const struct node *n, const struct fault *why)
{
    report(n->reporter, LEVEL_WARN, "node",
           "cannot install a received snapshot: this node stays behind and will retry",
           "peer=%llu why=\"%s\" remedy=\"if it recurs, correct the cause in why=, such as a file "
           "permission or an old version\"",
           (unsigned long long)n->install_peer, why->text);
}

/* The copy is what its sender has: it is the one that must be mended. */
static void say_damaged_there(const struct node *n, const struct fault *why)
{
    report(n->reporter, LEVEL_ERROR, "node",
           "rejected a snapshot that is corrupt on its sender: trying another member",
           "damaged_node=%llu why=\"%s\" remedy=\"check the disk of node %llu, and replace that "
           "node with florinctl cluster replace; see docs/operating/membership.md\"",
           (unsigned long long)n->install_peer, why->text, (unsigned long long)n->install_peer);
}

/* Reading all of the copy did not go well. */
static int refuse_read(struct node *n, int result, const struct fault *why, struct fault *fault)
{
    if (result == READ_DAMAGED_THERE) {
        say_damaged_there(n, why);
    } else if (result == READ_DAMAGED_HERE) {
        report(n->reporter, LEVEL_ERROR, "node",
               "a received snapshot was corrupted on this node: fetching it again",
               "peer=%llu why=\"%s\" remedy=\"check this host's disk and memory; the sender is not "
               "at fault\"",
               (unsigned long long)n->install_peer, why->text);
    } else {
        say_unusable(n, why);
    }
    return refuse(n, fault);
}

static int install(struct node *n, struct fault *fault)
{
    struct fault why;
    char folder[PATH_BYTES];
    bool unverified = false;
    int rv;

    FAILPOINT("install: copy whole");
    rv = unverified_receive(n->install_folder, &unverified, &why) != 0 ? -1 : check_copy(n, &why);
    if (rv == COPY_OF_OTHER_LEDGER) {
        node_stop_with_proof(n, &why);
    }
    if (rv != 0 || mark(n, &why) != 0 ||
        (unverified && unverified_mark(n->config.data_dir, &why) != 0)) {
        say_unusable(n, &why);
        if (rv != COPY_NOT_NEEDED) {
            return refuse(n, fault);
        }
        remove_state(n);
        return replica_fetched(n->replica, false, fault);
    }
    install_source_installed(&n->install_source);
    machine_close(n->machine);
    n->machine = NULL;
    path_in(n, "state", "", folder);
    if (exchange(n, fault) != 0 || node_open_machine_in(n, folder, &n->machine, fault) != 0) {
        return -1;
    }
    FAILPOINT("install: new state open");
    remove_state(n);
    FAILPOINT("install: old state removed");
    n->room.checkpoint_waits = false; /* it was the old state's */
    report(n->reporter, LEVEL_INFO, "node", "installed the fetched state",
           "applied_index=%llu seq=%llu", (unsigned long long)machine_applied_index(n->machine),
           (unsigned long long)machine_sequence(n->machine));
    recall_first(n); /* a state that stayed is known already */
    return replica_fetched(n->replica, true, fault);
}

void install_close(struct node *n)
{
    struct fault none;

    errand_end(&n->scrub, true, &none);
    removal_end(&n->removal);
}

static void drop_copy_if_silent(struct node *n)
{
    uint64_t ran_ms, idle_ms;
    const uint64_t sender = copy_fetch_sender(n->copy, &ran_ms, &idle_ms);

    if (sender != 0 &&
        driver_should_drop_copy(replica_driver(n->replica), sender, ran_ms, idle_ms)) {
        copy_fetch_fail(n->copy, "the sender is silent, and no longer leads");
    }
}

int install_advance(struct node *n, struct fault *fault)
{
    struct fault why;
    int read;

    copy_look(n->copy);
    drop_copy_if_silent(n);
    begin_when_due(n);
    if (errand_done(&n->scrub)) {
        read = errand_end(&n->scrub, false, &why);
        if (read < 0) {
            return refuse_read(n, read, &why, fault);
        }
        if (read != READ_WHOLE) {
            return 0; /* stopped: this node is about to end */
        }
        n->install_ready = true;
        report(n->reporter, LEVEL_INFO, "node", "read all of the fetched state: it is whole",
               "duration_ms=%llu", (unsigned long long)(node_now_ms(n) - n->install_read_ms));
    }
    if (!n->install_ready || checkpointer_busy(n->checkpointer)) {
        return 0;
    }
    if (copy_sending(n->copy)) {
        /* Its thread reads the state that is to go. */
        copy_stop_sending(n->copy, "this node's own state is being replaced");
        return 0;
    }
    if (!vault_close(n->vault)) {
        return 0; /* it wakes the loop when the last one has left */
    }
    recall_stop(n);
    scrubber_close(&n->scrubber);
    verifier_close(&n->verifier);
    prefetch_close(n->prefetch);
    read_model_attach(n->reports, NULL);
    n->install_ready = false;
    if (install(n, fault) != 0) {
        return -1;
    }
    vault_open(n->vault, n->machine);
    prefetch_open(n->prefetch, n->machine);
    read_model_attach(n->reports, n->machine);
    node_open_checks(n);
    return 0;
}
