/* Runs florin-site's commands on the hosts; remote.h has the contract.
 *
 * A host that is wrongly taken for silent could go on taking bets beside the new site. So over ssh
 * only a time-out, a missing route, "Host is down" or an unknown name counts as silence, and any
 * other message counts as an answer. With --via, any failure counts as silence, unless ssh's
 * messages show that a jump host or proxy has failed. Silence shows only that the workstation
 * cannot reach the host; that the host is cut off remains the operator's statement.
 *
 * A command that runs out of time is killed on the workstation, but may go on at its host
 * (host.h). */
#define _GNU_SOURCE /* O_TMPFILE */
#include "cluster-config/site/remote.h"

#include <ctype.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cluster-config/site/host.h"
#include "consensus/os/monotonic.h"
#include "statemachine/base/alloc.h"

enum {
    SILENCE_MS = 30000, /* of attempts, before a host counts as silent */
    SLACK_MS = 3000,    /* for ssh to report its own time-out */
    RETRY_MS = 1000,
    POLL_US = 5000,
};

struct job {
    struct remote *host; /* NULL once it has ended */
    pid_t pid;           /* 0 between attempts */
    int messages;
    uint64_t start_ms; /* of the next attempt, since the first */
    uint64_t moved_ms; /* when its messages last grew */
    off_t printed;
};

bool remote_is_word(const char *text)
{
    const char *c = text;

    while (isalnum((unsigned char)*c) || (*c != '\0' && strchr("/._:+-", *c) != NULL)) {
        c++;
    }
    return *c == '\0' && c != text && text[0] != '-';
}

struct remote *remote_get(struct remotes *remotes, const char *login)
{
    const char *at = strchr(login, '@'), *name = at == NULL ? login : at + 1;
    char user[REMOTE_NAME_BYTES];
    size_t i = 0;

    snprintf(user, sizeof user, "%.*s", at == NULL ? 0 : (int)(at - login), login);
    if (strlen(login) >= REMOTE_NAME_BYTES || strchr(login, '/') != NULL || !remote_is_word(name) ||
        (at != NULL && !remote_is_word(user))) {
        return NULL;
    }
    while (i < remotes->n && strcmp(remotes->all[i]->name, name) != 0) {
        i++;
    }
    if (i == REMOTES_MAX) {
        return NULL;
    }
    if (i == remotes->n) {
        remotes->all[remotes->n++] = xcalloc(1, sizeof(struct remote));
        remotes->all[i]->input = remotes->all[i]->output = -1;
        snprintf(remotes->all[i]->name, REMOTE_NAME_BYTES, "%s", name);
    }
    if (at != NULL) {
        memcpy(remotes->all[i]->user, user, sizeof user);
    }
    return remotes->all[i];
}

static const char *user_of(const struct remotes *remotes, const struct remote *host)
{
    for (size_t i = 0; host->user[0] == '\0' && !host->named && i < remotes->n; i++) {
        if (remotes->all[i]->named) {
            host = remotes->all[i];
        }
    }
    return host->user;
}

/* Opens an unnamed temporary file. It lies on disk and not in memory, because a command's output
 * can be a whole Raft log. */
static int scratch_file(void)
{
    const char *folder = getenv("TMPDIR");

    return open(folder != NULL ? folder : "/var/tmp", O_TMPFILE | O_RDWR | O_CLOEXEC, 0600);
}

/* The shorter ssh time-out: for connections that are tried repeatedly or go to a fenced host, and
 * between keep-alive messages. */
static unsigned brief_s(const struct remotes *remotes)
{
    return MAX(remotes->timeout_s / 6, 5);
}

static void start(const struct remotes *remotes, struct job *job, bool probes)
{
    struct remote *host = job->host;
    const char *user = user_of(remotes, host);
    char login[2 * REMOTE_NAME_BYTES], input[32] = "/dev/null", connect[32], alive[40];
    struct words w = remotes->via;

    if (w.n == 0) {
        snprintf(connect, sizeof connect, "-oConnectTimeout=%u",
                 probes || host->fenced ? brief_s(remotes) : remotes->timeout_s);
        snprintf(alive, sizeof alive, "-oServerAliveInterval=%u", brief_s(remotes));
        words_add(&w, WORDS("ssh", "-oBatchMode=yes", connect, alive,
                            probes ? "-oLogLevel=DEBUG1" : NULL));
        if (user[0] == '\0') {
            user = "root";
        }
    }
    snprintf(login, sizeof login, "%s%s%s", user, user[0] == '\0' ? "" : "@", host->name);
    bool sudo = !probes && user[0] != '\0' && strcmp(user, "root") != 0;

    words_add(&w, WORDS(login, sudo ? "sudo" : NULL, "-n"));
    words_add(&w, host->command.list);
    if (host->input >= 0) { /* opened again, so that each reader has its own position */
        snprintf(input, sizeof input, "/proc/self/fd/%d", host->input);
    }
    int in = open(input, O_RDONLY | O_CLOEXEC);

    if (host->output >= 0) {
        close(host->output);
    }
    host->output = scratch_file();
    job->messages = scratch_file();
    job->pid = words_spawn(&w, in, host->output, job->messages);
    close(in);
}

/* Keeps the last messages, on one line. */
static void read_error(struct job *job)
{
    char *text = job->host->error, *kept = text;
    off_t size = lseek(job->messages, 0, SEEK_END);
    ssize_t len =
        pread(job->messages, text, REMOTE_ERROR_BYTES - 1, MAX(size - REMOTE_ERROR_BYTES + 1, 0));

    while (len > 0 && isspace((unsigned char)text[len - 1])) {
        len--;
    }
    for (ssize_t i = 0; i < len; i++) {
        if (text[i] != HOST_BEAT[0]) {
            *kept++ = iscntrl((unsigned char)text[i]) ? ' ' : text[i];
        }
    }
    *kept = '\0';
    if (job->messages < 0) {
        snprintf(text, REMOTE_ERROR_BYTES, "cannot make a temporary file here; set TMPDIR");
    }
    close(job->messages);
}

/* Whether a failed attempt shows that the host gave no answer. With --via, any failure does.
 *
 * ssh exits with 255 for all of its own failures, so only its messages tell whether the port gave
 * no answer. Any other text counts as an answer, which is the safe side. If a name has several
 * addresses, the last message is about the last address, and only the debug messages show that an
 * earlier address has refused the connection. */
static bool is_silence(const struct remotes *remotes, int status, const char *error)
{
    static const char *const causes[] = {"timed out", "No route to host", "Network is unreachable",
                                         "Host is down"};
    const char *failure = strstr(error, "ssh: connect to host");
    bool found = strstr(error, "ssh: Could not resolve hostname") != NULL;

    for (size_t i = 0; failure != NULL && i < sizeof causes / sizeof *causes; i++) {
        found |= strstr(failure, causes[i]) != NULL && strstr(error, "Connection refused") == NULL;
    }
    /* A jump host or proxy has failed, which says nothing of the host behind it. */
    if (strstr(error, "_exchange_identification") != NULL ||
        strstr(error, "UNKNOWN port") != NULL) {
        return false;
    }
    return remotes->via.n > 0 ? status != 0 : found && status == W_EXITCODE(255, 0);
}

/* Starts, checks or ends the job's current attempt. `now_ms` counts from the first attempt. With
 * `probes`, the job tests for silence, and a silent attempt is repeated until SILENCE_MS has
 * passed. */
static void tend(const struct remotes *remotes, struct job *job, uint64_t now_ms, uint64_t limit_ms,
                 bool probes)
{
    struct remote *host = job->host;
    struct stat messages;
    int status = -1;

    if (job->pid == 0) {
        if (now_ms >= job->start_ms) {
            start(remotes, job, probes);
        }
        return;
    }
    if (!probes && fstat(job->messages, &messages) == 0 && messages.st_size > job->printed) {
        job->printed = messages.st_size;
        job->moved_ms = now_ms;
    }
    bool late = now_ms - job->moved_ms > limit_ms;

    if (late && job->pid > 0) {
        kill(job->pid, SIGKILL);
    }
    if (job->pid > 0 && waitpid(job->pid, &status, late ? 0 : WNOHANG) == 0) {
        return;
    }
    read_error(job);
    host->state = status == 0 ? REMOTE_REACHED : REMOTE_FAILED;
    if (probes && job->pid > 0 && is_silence(remotes, status, host->error)) {
        host->state = REMOTE_SILENT;
        snprintf(host->error, sizeof host->error, "no answer for %d s", SILENCE_MS / 1000);
    } else if (late) {
        snprintf(host->error, sizeof host->error,
                 "no result after %u s without progress; --timeout allows more",
                 (unsigned)(limit_ms / 1000));
    } else if (probes) {
        host->state = REMOTE_UNASKED;
    } else if (status == W_EXITCODE(2, 0) || status == W_EXITCODE(127, 0)) { /* never of a step */
        fprintf(stderr, "%s: if it has an earlier florin package, install this version there\n",
                host->name);
    }
    *job = (struct job){host->state == REMOTE_SILENT && now_ms < SILENCE_MS ? host : NULL,
                        .start_ms = now_ms + RETRY_MS};
}

static bool run_jobs(struct remotes *remotes, unsigned limit_s, bool probes)
{
    uint64_t begun_us = monotonic_us(), notice_ms = remotes->timeout_s * UINT64_C(1000);
    uint64_t limit_ms =
        MAX(limit_s * UINT64_C(1000), probes ? SILENCE_MS + brief_s(remotes) * 1000 + SLACK_MS : 0);
    struct job jobs[REMOTES_MAX];
    bool busy = true, succeeded = true;

    for (size_t i = 0; i < remotes->n; i++) {
        jobs[i] = (struct job){.host = remotes->all[i]->command.n > 0 ? remotes->all[i] : NULL};
    }
    for (; busy; usleep(POLL_US)) {
        uint64_t now_ms = (monotonic_us() - begun_us) / 1000;
        bool tells = limit_s > remotes->timeout_s && now_ms > notice_ms;

        busy = false;
        notice_ms *= tells ? 2 : 1;
        for (size_t i = 0; i < remotes->n; i++) {
            if (jobs[i].host != NULL && tells) {
                fprintf(stderr, "%s: no result yet, after %u s\n", jobs[i].host->name,
                        (unsigned)(now_ms / 1000));
            }
            if (jobs[i].host != NULL) {
                tend(remotes, &jobs[i], now_ms, limit_ms, probes);
                busy = true;
            }
        }
    }
    for (size_t i = 0; i < remotes->n; i++) {
        struct remote *host = remotes->all[i];

        if (host->command.n > 0 && host->state >= REMOTE_FAILED) {
            fprintf(stderr, "%s: %s\n", host->name,
                    host->error[0] != '\0' ? host->error : "failed");
            succeeded = false;
        }
        host->command = (struct words){0};
        host->input = -1;
    }
    return succeeded;
}

bool remotes_run(struct remotes *remotes, unsigned limit_s)
{
    return run_jobs(remotes, limit_s, false);
}

/* The probe is the command `true`, because that also works on a host with an earlier release, which
 * must not pass for a lost host. */
bool remotes_find_silent(struct remotes *remotes)
{
    for (size_t i = 0; i < remotes->n; i++) {
        struct remote *host = remotes->all[i];

        words_add(&host->command,
                  WORDS(host->state == REMOTE_UNASKED && !host->fenced ? "true" : NULL));
    }
    return !run_jobs(remotes, remotes->timeout_s, true);
}

void remotes_release(struct remotes *remotes)
{
    while (remotes->n > 0) {
        struct remote *host = remotes->all[--remotes->n];

        if (host->output >= 0) {
            close(host->output);
        }
        json_decref(host->facts);
        json_decref(host->replay);
        free(host);
    }
}
