/* The part of florin-site that runs as root on a host: the command `facts`, and the steps of a run.
 *
 * A step survives the loss of its ssh connection, so that the lock is held until the step's
 * programs have ended. The programs that touch the data directory run as the user florin, so that
 * they leave no files which the node cannot use.
 *
 * A stop also disables the service, because a reboot must not bring an old voter back. The facts
 * call a node stopped only if a failover has stopped it, and it is still disabled and inactive.
 *
 * The steps recover with --verify-later, so a failover does not wait for the books to be verified.
 * The new cluster starts closed, so it serves only staff until they reopen it.
 * That lets the lost transactions be booked again before players return.
 *
 * A follower keeps its copy of the lead log, so that the other standbys can follow it if the lead
 * is lost. The step `clean` deletes that copy and the files from before the recovery. It runs only
 * when the new generation serves, so the recovery can no longer be taken back anyway (decide.h). */
#define _GNU_SOURCE /* memfd_create */
#include "cluster-config/site/host.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <unistd.h>

#include "cluster-config/config/config.h"
#include "cluster-config/config/value.h"
#include "cluster-config/os/process.h"
#include "cluster-config/site/fetch.h"
#include "cluster-config/site/words.h"
#include "consensus/os/monotonic.h"
#include "statemachine/base/directory.h"

enum { PATH_BYTES = CONFIG_PATH_MAX + 32, KEY_BYTES = 512, POLL_US = 100000 };
enum { FACTS_IDLE_S = 3600, LOOK_MS = 500 };

struct host {
    const char *path; /* of the configuration */
    struct florin_config config;
    bool has_node;
    struct fault no_node; /* why the configuration cannot be read */
    uint64_t idle_s;
    bool beats, starts_node;
    int fd; /* of CONFIG.failover, locked; -1 if there is none */
    /* That file's content: `run`, `node` (the id of the node that a failover has stopped) and
     * `archiver` (whether a failover has stopped the archiver). */
    json_t *marks;
    struct fault *fault;
};

/* If `moved`, tells the workstation of the progress and sets *moved_us to now. Returns false once
 * there has been no progress for idle_s. */
static bool goes_on(const struct host *h, bool moved, uint64_t *moved_us)
{
    fputs(moved && h->beats ? HOST_BEAT : "", stderr);
    if (moved) {
        *moved_us = monotonic_us();
    }
    return monotonic_us() - *moved_us < h->idle_s * 1000000;
}

/* Runs a program, and kills it and its descendants if they make no progress. The program reads this
 * process's input, and writes to `out`. Returns 0 if it succeeds, or -1 with the fault. */
static int execute(const struct host *h, bool as_florin, int out, const char *const *command)
{
    /* The node is no descendant of systemctl, so its reads and writes cannot be watched. A start
     * counts as progress while the unit is activating: systemd itself ends a start that is
     * stuck. */
    const char *const *is_starting =
        WORDS("sh", "-c", "systemctl is-active florind | grep -qx activating");
    const struct host quiet = {.idle_s = h->idle_s, .fault = h->fault};
    uint64_t moved_us = monotonic_us(), work = 0;
    struct words w = {0};
    int status = -1;

    words_add(&w, WORDS(as_florin ? "runuser" : NULL, "-u", "florin", "--"));
    words_add(&w, command);
    pid_t pid = words_spawn(&w, STDIN_FILENO, out, STDERR_FILENO);

    while (pid > 0 && !process_ends_within(pid, LOOK_MS, &status)) {
        uint64_t before = work;

        work = h->starts_node ? work + (execute(&quiet, false, out, is_starting) == 0)
                              : process_visit(pid, 0);
        if (!goes_on(h, work != before, &moved_us)) {
            fputs("no progress; --timeout allows more\n", stderr);
            process_visit(pid, SIGKILL);
        }
    }
    return status == 0 ? 0 : fault_set(h->fault, "`%s %s` failed", command[0], command[1]);
}

static int as_root(const struct host *h, const char *const *command)
{
    return execute(h, false, STDOUT_FILENO, command);
}

static int as_florin(const struct host *h, const char *const *command)
{
    return execute(h, true, STDOUT_FILENO, command);
}

static int open_host(struct host *h, bool changes)
{
    char path[PATH_BYTES];

    h->has_node = config_load(h->path, &h->config, &h->no_node) == 0;
    snprintf(path, sizeof path, "%s", h->path);
    /* The archiver's host need not have the folder of --config. */
    if (changes && !h->has_node && as_root(h, WORDS("mkdir", "-p", dirname(path))) != 0) {
        return -1;
    }
    snprintf(path, sizeof path, "%s.failover", h->path);
    h->fd = open(path, O_CLOEXEC | O_NOFOLLOW | (changes ? O_RDWR | O_CREAT : O_RDONLY), 0644);
    if (h->fd < 0 ? changes || errno != ENOENT : flock(h->fd, LOCK_EX) != 0) {
        return fault_set(h->fault, "cannot lock %s: %s", path, strerror(errno));
    }
    if (changes && directory_sync_parent(path) != 0) {
        return fault_set(h->fault, "cannot sync the directory of %s: %s", path, strerror(errno));
    }
    h->marks = json_loadfd(h->fd, JSON_DISABLE_EOF_CHECK, NULL);
    if (h->marks == NULL) {
        h->marks = json_object();
    }
    return 0;
}

static int close_host(struct host *h, int rc)
{
    json_decref(h->marks);
    if (h->fd >= 0) {
        close(h->fd);
    }
    return rc;
}

/* Sets one field of CONFIG.failover, durably. The file is replaced by one write of less than a
 * sector, so that a crash leaves either the old marks or the new marks. */
static int set_mark(struct host *h, const char *name, json_t *value)
{
    char text[128];

    json_object_set_new(h->marks, name, value);
    memset(text, ' ', sizeof text);
    if (json_dumpb(h->marks, text, sizeof text, 0) >= sizeof text) {
        return fault_set(h->fault, "%s.failover has other content; remove it", h->path);
    }
    text[sizeof text - 1] = '\n';
    if (pwrite(h->fd, text, sizeof text, 0) != (ssize_t)sizeof text || fsync(h->fd) != 0) {
        return fault_set(h->fault, "cannot write %s.failover: %s", h->path, strerror(errno));
    }
    return 0;
}

/* A host without a valid configuration gets the id -1, which no node has. */
static json_int_t node_id(const struct host *h)
{
    return h->has_node ? (json_int_t)h->config.node_id : -1;
}

static bool is_off(const struct host *h, const char *unit)
{
    return as_root(h, WORDS("systemctl", "is-enabled", "--quiet", unit)) != 0 &&
           as_root(h, WORDS("systemctl", "is-active", "--quiet", unit)) != 0;
}

static bool is_wildcard(const char *address)
{
    return strncmp(address, "0.0.0.0:", 8) == 0 || strncmp(address, "[::]:", 5) == 0;
}

/* Returns the URL of a listener. If the listener's address is a wildcard, the URL takes the host
 * part of the address `at` instead. */
static json_t *url_of(const char *scheme, const char *listener, const char *at)
{
    const char *host = is_wildcard(listener) && strchr(at, ':') != NULL ? at : listener;

    return json_sprintf("%s://%.*s%s", scheme, (int)(strrchr(host, ':') - host), host,
                        strrchr(listener, ':'));
}

static json_t *ask_node(const struct host *h, const char *path, const char *key, struct fault *why)
{
    const char *listener = h->config.http_listen;
    json_t *url = url_of("http", listener, listener[0] == '[' ? "[::1]:" : "127.0.0.1:");
    json_t *answer = site_fetch(json_string_value(url), path, key, why);

    json_decref(url);
    return answer;
}

/* Where clients and other shards reach the node. The sample proxy listens on port 8443. */
static json_t *public_url(const struct florin_config *c, const json_t *members)
{
    const char *peer = c->peer_listen;
    const json_t *member;
    size_t i;

    json_array_foreach(members, i, member)
    {
        if (number_at(member, "id") == c->node_id) {
            peer = text_at(member, "address");
        }
    }
    if (c->advertise_url[0] != '\0') {
        return json_string(c->advertise_url);
    }
    if (c->https_listen[0] != '\0') {
        return url_of("https", c->https_listen, peer);
    }
    if (c->n_http_trusted_proxies > 0 && value_address_loopback(c->http_listen)) {
        return url_of("https", "0.0.0.0:8443", peer);
    }
    return url_of("http", c->http_listen, peer);
}

static void add_status(const struct host *h, const char *key, json_t *facts)
{
    static const char *const fields[] = {"members",        "members_index", "feature_level",
                                         "clock",          "leader",        "shard",
                                         "lost_tail_from", "first_index",   "last_index"};
    struct fault why;
    json_t *status = ask_node(h, "/v1/cluster", key, &why);
    bool sharded = json_object_get(status, "shard") != NULL;
    json_t *list = sharded ? ask_node(h, "/v1/shards", key, &why) : NULL;

    if (status == NULL || (sharded && list == NULL)) {
        json_object_set_new(facts, "error", json_string(why.text));
    } else {
        for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
            json_object_set(facts, fields[i], json_object_get(status, fields[i]));
        }
        json_object_set(facts, "last_term", json_object_get(status, "term"));
        json_object_set(facts, "shards", json_object_get(list, "shards"));
    }
    json_decref(status);
    json_decref(list);
}

/* Returns the node's facts, which the caller owns. `replayed` is NULL, or the "TERM/INDEX" of a
 * log's end that the run has seen replayed already (replay.h). */
static json_t *node_facts(const struct host *h, const char *key, const char *replayed)
{
    if (!h->has_node) {
        return json_pack("{ss}", "error", h->no_node.text);
    }
    int out = memfd_create("facts", MFD_CLOEXEC);
    const char *const *command = WORDS("florind", "--config", h->path, "--facts",
                                       replayed == NULL ? NULL : "--replayed", replayed);
    json_t *facts = NULL;

    if (execute(h, true, out, command) == 0 && lseek(out, 0, SEEK_SET) == 0) {
        facts = json_loadfd(out, 0, NULL);
    }
    close(out);
    if (facts == NULL) {
        return json_pack("{ss sI ss}", "cluster_id", h->config.cluster_id, "node_id", node_id(h),
                         "error", "`florind --facts` failed");
    }
    if (key != NULL && true_at(facts, "running")) {
        add_status(h, key, facts);
    }
    json_object_set_new(facts, "url", public_url(&h->config, json_object_get(facts, "members")));
    return facts;
}

static int print_facts(const struct host *h, const char *key, const char *replayed)
{
    json_t *facts = node_facts(h, key, replayed);
    bool stopped = json_integer_value(json_object_get(h->marks, "node")) == node_id(h) &&
                   !true_at(facts, "running") && is_off(h, "florind");

    json_object_set_new(facts, "stopped", json_boolean(stopped));
    json_object_set_new(facts, "archiver_stopped",
                        json_boolean(true_at(h->marks, "archiver") && is_off(h, "florin-archive")));
    json_dumpf(facts, stdout, 0);
    putchar('\n');
    json_decref(facts);
    return 0;
}

int host_facts(const char *config, const char *key, struct fault *fault)
{
    struct host h = {.path = config, .idle_s = FACTS_IDLE_S, .fault = fault};

    return close_host(&h, open_host(&h, false) != 0 ? -1 : print_facts(&h, key, NULL));
}

/* --- steps --- */

/* Polls `path` on the local node until it answers 200. Fails if the service ends or makes no
 * progress. With a key, applying log entries counts as progress, but only up to the end that the
 * log had at first: the log of a live cluster grows forever, and the wait would never time out. */
static int await(const struct host *h, const char *path, const char *key)
{
    uint64_t moved_us = monotonic_us(), applied = 0, goal = 0;
    struct fault why;
    json_t *answer;

    while ((answer = ask_node(h, path, NULL, &why)) == NULL) {
        json_t *status = key == NULL ? NULL : ask_node(h, "/v1/cluster", key, h->fault);
        bool moved = applied < goal && number_at(status, "applied_index") > applied;

        if (moved) {
            applied = number_at(status, "applied_index");
        }
        if (goal == 0) {
            goal = number_at(status, "last_index");
        }
        json_decref(status);
        if (!goes_on(h, moved, &moved_us) ||
            as_root(h, WORDS("systemctl", "is-active", "--quiet", "florind")) != 0) {
            return fault_set(h->fault, "%.400s; see journalctl -u florind", why.text);
        }
        usleep(POLL_US);
    }
    json_decref(answer);
    return 0;
}

static const char *in_data(const struct host *h, const char *name, char path[static PATH_BYTES])
{
    snprintf(path, PATH_BYTES, "%s/%s", h->config.data_dir, name);
    return path;
}

static int drop(const struct host *h, const char *name)
{
    char path[PATH_BYTES];

    return as_florin(h, WORDS("rm", "-rf", in_data(h, name, path)));
}

/* Writes the folder `name` of the data directory to this process's output, as a compressed tar
 * file. With `from`, the folder is the node's own log, and only the files that are needed to
 * continue another log after that index are taken. */
static int pack(const struct host *h, const char *name, const char *from)
{
    static const char compressor[] = "gzip -1"; /* a failover waits for it */
    char path[PATH_BYTES];

    in_data(h, name, path);
    if (from == NULL) {
        return as_florin(h, WORDS("tar", "-C", path, "-I", compressor, "-c", "."));
    }
    const int names = memfd_create("names", MFD_CLOEXEC);
    int rc = execute(h, true, names, WORDS("florind", "--config", h->path, "--log-files", from));

    if (rc == 0 && (lseek(names, 0, SEEK_SET) != 0 || dup2(names, STDIN_FILENO) < 0)) {
        rc = fault_set(h->fault, "cannot list the files of %s: %s", path, strerror(errno));
    }
    close(names);
    return rc != 0 ? -1
                   : as_florin(h, WORDS("tar", "-C", path, "-I", compressor, "-c",
                                        "--verbatim-files-from", "-T", "-"));
}

/* Replaces the folder `name` of the data directory with the tar file on this process's input, and
 * writes the folder's path to `path`. */
static int unpack(const struct host *h, const char *name, char path[static PATH_BYTES])
{
    if (drop(h, name) != 0 || as_florin(h, WORDS("mkdir", in_data(h, name, path))) != 0) {
        return -1;
    }
    return as_florin(h, WORDS("tar", "-C", path, "-xz"));
}

static int recover(const struct host *h, const char *const *options, const char *const *more)
{
    struct words w = {0};

    words_add(&w, WORDS("florind", "--recover", "--config", h->path, "--yes"));
    words_add(&w, options);
    words_add(&w, more);
    return as_florin(h, w.list);
}

/* Recovers this node as the lead. The first argument is the id of the old member whose log arrives
 * on this process's input as the tail, or 0 without a tail. The other arguments go to `florind
 * --recover`. */
static int lead(const struct host *h, const char *const *arguments)
{
    char path[PATH_BYTES], tail[2 * PATH_BYTES];
    bool has_tail = strcmp(arguments[0], "0") != 0;

    snprintf(tail, sizeof tail, "%s:%s", arguments[0], in_data(h, "tail", path));
    if (has_tail && unpack(h, "tail", path) != 0) {
        return -1;
    }
    int rc = recover(h, WORDS("--verify-later", "--lead", has_tail ? "--tail" : NULL, tail),
                     arguments + 1);

    return drop(h, "tail") != 0 ? -1 : rc;
}

/* Recovers this node from the lead log on this process's input. The copy of that log is kept, so
 * that the other standbys can follow this node if the lead is lost. */
static int follow(const struct host *h)
{
    char path[PATH_BYTES];

    if (unpack(h, "lead", path) != 0 ||
        recover(h, WORDS("--verify-later", "--follow", path), WORDS(NULL)) != 0) {
        drop(h, "lead");
        return -1;
    }
    return 0;
}

static int switch_unit(struct host *h, bool archiver, bool on)
{
    json_t *mark = archiver ? json_boolean(!on) : json_integer(on ? 0 : node_id(h));

    if (as_root(h, WORDS("systemctl", on ? "enable" : "disable", "--now",
                         archiver ? "florin-archive" : "florind")) != 0) {
        json_decref(mark);
        return -1;
    }
    return set_mark(h, archiver ? "archiver" : "node", mark);
}

static int run_step(struct host *h, struct slice name, const char *const *arguments)
{
    char key[KEY_BYTES];

    if (slice_is(name, "peek") || slice_is(name, "claim") || slice_is(name, "look")) {
        return print_facts(h, fgets(key, sizeof key, stdin), arguments[0]);
    }
    if (slice_is(name, "stop") || slice_is(name, "stop-archiver")) {
        return switch_unit(h, !slice_is(name, "stop"), false);
    }
    if (slice_is(name, "start-archiver")) {
        return switch_unit(h, true, true);
    }
    if (!h->has_node) {
        *h->fault = h->no_node;
        return -1;
    }
    if (slice_is(name, "start")) {
        h->starts_node = true;
        return switch_unit(h, false, true) != 0 ? -1 : await(h, "/healthz", NULL);
    }
    if (slice_is(name, "await")) {
        return await(h, "/readyz", fgets(key, sizeof key, stdin));
    }
    if (slice_is(name, "follow")) {
        return follow(h);
    }
    if (slice_is(name, "take-back")) {
        return recover(h, WORDS("--verify-later", "--undo"), WORDS(NULL)) != 0 ? -1
                                                                               : drop(h, "lead");
    }
    if (slice_is(name, "clean")) {
        return drop(h, "lead") != 0 ? -1 : drop(h, "before-recovery");
    }
    if (arguments[0] != NULL && slice_is(name, "can-read")) {
        return as_florin(h, WORDS("test", "-r", arguments[0], arguments[1] == NULL ? NULL : "-a",
                                  "-r", arguments[1]));
    }
    if (arguments[0] != NULL && slice_is(name, "lead")) {
        return lead(h, arguments);
    }
    if (arguments[0] != NULL && slice_is(name, "mark")) {
        return recover(h, WORDS("--replaced-by"), arguments);
    }
    if (arguments[0] != NULL && slice_is(name, "pack")) {
        return pack(h, arguments[0], arguments[1]);
    }
    return fault_set(h->fault, "unknown step; install the same version on every host");
}

int host_step(const char *config, char *const *words, struct fault *fault)
{
    struct host h = {
        .path = config, .idle_s = strtoull(words[2], NULL, 10), .beats = true, .fault = fault};
    struct slice name = slice_of(words[0]);
    bool peeks = slice_is(name, "peek") || slice_is(name, "can-read"); /* they change nothing */

    /* This process holds the lock, and must do so until its programs have ended. So it must survive
     * the loss of the ssh connection. */
    signal(SIGHUP, SIG_IGN);
    signal(SIGPIPE, SIG_IGN);
    if (open_host(&h, !peeks) != 0 ||
        (slice_is(name, "claim") && set_mark(&h, "run", json_string(words[1])) != 0)) {
        return close_host(&h, -1);
    }
    if (!peeks && strcmp(text_at(h.marks, "run"), words[1]) != 0) {
        return close_host(&h, fault_set(fault, "another run of florin-site has taken over"));
    }
    return close_host(&h, run_step(&h, name, (const char *const *)words + 3));
}
