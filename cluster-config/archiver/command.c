/* florinctl archive: its options, and the checks that come before the archiver starts.
 *
 * An archiver runs unattended, so a mistake that no retry would repair stops the command at once: a
 * recipient that cannot encrypt, an upload without a recipient, or a refused API key. A
 * cluster that is merely down is no such mistake.
 *
 * The directory is locked, so that a second archiver is refused. An encrypted archive is not
 * continued without a recipient, so that a forgotten option cannot add unencrypted files. */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cluster-config/config/value.h"
#include "cluster-config/archiver/run.h"
#include "statemachine/base/directory.h"

enum { DAY_S = 86400, PERIOD_DAYS_MAX = 36500, PROBE_TIMEOUT_MS = 2000 };

/* Bounds the segments that a restore opens, and how long a remote must keep a base. */
constexpr int AUTO_BASE_EVERY_S = 7 * DAY_S;

static int read_period(const struct ctl *ctl, const char *name, uint64_t *out_s)
{
    const char *text = ctl_option(ctl, name);

    if (text != NULL && (value_period(slice_of(text), out_s) != 0 || *out_s == 0 ||
                         *out_s > (uint64_t)PERIOD_DAYS_MAX * DAY_S)) {
        return ctl_fail(CTL_USAGE,
                        "--%s is \"%s\"; expected a period such as 12h or 30d, up to %dd", name,
                        text, PERIOD_DAYS_MAX);
    }
    return CTL_OK;
}

/* Also encrypts an empty input as a trial, so that a wrong key, or a missing program `age`, is
 * found at the start. */
static int read_recipients(const struct ctl *ctl, struct packed_recipients *recipients)
{
    struct bytes nothing = {0};
    struct fault fault;

    for (const char *key; (key = ctl_option_at(ctl, "recipient", recipients->n)) != NULL;) {
        if (strstr(key, "AGE-SECRET-KEY-") != NULL) {
            return ctl_fail(CTL_USAGE, "--recipient is a private key; expected the public key, "
                                       "which `age-keygen -y FILE` prints");
        }
        if (recipients->n == PACKED_RECIPIENTS_MAX) {
            return ctl_fail(CTL_USAGE, "more than %d recipients", PACKED_RECIPIENTS_MAX);
        }
        recipients->keys[recipients->n++] = key;
    }
    int null = open("/dev/null", O_WRONLY | O_CLOEXEC);
    int rc = packed_write((struct packed_content){-1, &nothing, 0}, NULL, recipients, null, &fault);
    close(null);
    return rc == 0 ? CTL_OK : ctl_fail(CTL_USAGE, "--recipient cannot be used: %s", fault.text);
}

/* Finds out whether the shard's newest base or newest segment is encrypted. A history's log begins
 * before its first base is taken, so the bases alone do not tell. */
static int is_encrypted(const char *shard_dir, bool *yes, struct fault *fault)
{
    struct archive_listing histories = {0};
    struct archive_file segment = {0};
    struct archive_bases bases;
    size_t n_segments = 0;
    int rc = archive_list_bases(shard_dir, NULL, &bases, fault);

    rc = rc != 0 ? rc : archive_list_histories(shard_dir, &histories, fault);
    for (size_t i = histories.n; rc == 0 && n_segments == 0 && i-- > 0;) {
        rc = archive_last_segment(NULL, shard_dir, histories.entries[i]->d_name, &segment,
                                  &n_segments, fault);
    }
    *yes = segment.encrypted || (bases.n > 0 && bases.files[bases.n - 1].encrypted);
    archive_listing_release(&histories);
    free(bases.files);
    return rc;
}

static bool is_file(const char *path)
{
    struct stat status;

    return stat(path, &status) == 0 && S_ISREG(status.st_mode);
}

/* What cannot be listed may be encrypted, so it is refused too. */
static int require_unencrypted(const char *dir)
{
    struct archive_listing shards;
    char path[ARCHIVE_PATH_MAX];
    struct fault fault;
    bool found = false;
    int rc = archive_list_shards(dir, &shards, &fault);

    for (size_t i = 0; rc == 0 && !found && i < shards.n; i++) {
        archive_path(path, "%s/%s", dir, shards.entries[i]->d_name);
        rc = is_file(path) ? 0 : is_encrypted(path, &found, &fault);
    }
    archive_listing_release(&shards);
    if (found) {
        return ctl_fail(CTL_USAGE, "%s is encrypted; pass --recipient, or use a new directory",
                        dir);
    }
    return rc == 0 ? CTL_OK
                   : ctl_fail(CTL_USAGE,
                              "%s. The archive may be encrypted; make that directory readable, or "
                              "use a new one",
                              fault.text);
}

/* Creates, locks and checks the archive's directory. The descriptor is never closed, so that the
 * lock lasts as long as the process. */
static int open_directory(const char *dir, struct archive_settings *s)
{
    struct fault fault;

    if (strlen(dir) > ARCHIVE_DIR_MAX) {
        return ctl_fail(CTL_USAGE, "the archive's path is longer than %d bytes", ARCHIVE_DIR_MAX);
    }
    if (folder_make(dir, &fault) != 0) {
        return ctl_fail(CTL_USAGE, "%s", fault.text);
    }
    int fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0 || realpath(dir, s->dir) == NULL) {
        return ctl_fail(CTL_USAGE, "cannot open the directory %s: %s", dir, strerror(errno));
    }
    if (flock(fd, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
        return ctl_fail(CTL_REFUSED, "another archiver is using %s", dir);
    }
    if (s->upload_command != NULL && strstr(s->upload_command, "{file}") != NULL &&
        s->dir[strspn(s->dir, ARCHIVER_SHELL_SAFE)] != '\0') {
        return ctl_fail(CTL_USAGE,
                        "%s has a space or another character that a shell would interpret in "
                        "{file}. Choose another path, or write \"DIR\"/{name} instead",
                        s->dir);
    }
    return s->recipients.n == 0 ? require_unencrypted(dir) : CTL_OK;
}

/* Fails early on what no retry would repair: a refused key, or a node that is too old to serve its
 * log. A cluster that is down is no error here. */
static int check_access(struct ctl *ctl)
{
    const struct ctl_request request = {.method = "GET",
                                        .path = "/v1/log?after=9223372036854775807&shard=home"};
    struct ctl_reply reply = {0};
    struct fault fault;
    int rc = CTL_OK;

    for (unsigned i = 0; reply.status == 0 && i < ctl->n_endpoints; i++) {
        ctl_http_try(ctl, i, &request, PROBE_TIMEOUT_MS, &reply, &fault);
        if (reply.status == 401 || reply.status == 403) {
            ctl_reply_fault(ctl, i, &reply, &fault);
            rc = ctl_fail(CTL_CREDENTIALS, "%s", fault.text);
        }
    }
    ctl_reply_release(&reply);
    return rc;
}

static void say_whether_checked(struct ctl *ctl, const char *remote)
{
    if (remote != NULL) {
        ctl_say(ctl, "checking the remote %s for lost files", remote);
    } else {
        ctl_fail(
            CTL_OK,
            "warning: a loss on the remote would go unnoticed, because the upload command is "
            "not the manual's `rclone copyto`; see docs/operating/archive.md#check-of-the-remote");
    }
}

static int archive(struct ctl *ctl, char **args, int n_args)
{
    const char *every = ctl_option(ctl, "base-every");
    const bool is_auto = every != NULL && strcmp(every, "auto") == 0;
    _Atomic uint64_t backups_bytes = 0;
    struct archive_settings s = {.upload_command = ctl_option(ctl, "upload-command"),
                                 .follows = ctl_flag(ctl, "follow"),
                                 .keep_s = UINT64_C(30) * DAY_S,
                                 .base_every_s = is_auto ? AUTO_BASE_EVERY_S : DAY_S,
                                 .base_by_size = is_auto,
                                 .backups_bytes = &backups_bytes};

    (void)n_args;
    signal(SIGPIPE, SIG_IGN);
    if (s.upload_command != NULL && slice_trimmed(slice_of(s.upload_command)).len == 0) {
        return ctl_fail(CTL_USAGE, "--upload-command is empty");
    }
    if (s.upload_command != NULL && strstr(s.upload_command, "{file}") != NULL &&
        strstr(s.upload_command, "{name}") == NULL) {
        ctl_fail(CTL_OK, "warning: --upload-command has no {name}. A copy can be restored only if "
                         "it keeps the path of each file below the directory");
    }
    int rc = read_period(ctl, "keep", &s.keep_s);
    if (rc == CTL_OK && !is_auto) {
        rc = read_period(ctl, "base-every", &s.base_every_s);
    }
    if (rc == CTL_OK) {
        rc = read_recipients(ctl, &s.recipients);
    }
    if (rc == CTL_OK && s.upload_command != NULL && s.recipients.n == 0) {
        rc =
            ctl_fail(CTL_USAGE,
                     "--upload-command needs --recipient, so that the ledger leaves this host only "
                     "encrypted. Create a key with age-keygen, keep it away from the site, and add "
                     "--recipient with its public key; see docs/operating/archive.md#set-up");
    }
    if (rc == CTL_OK) {
        rc = check_access(ctl);
    }
    if (rc == CTL_OK) {
        rc = open_directory(args[0], &s);
    }
    if (rc != CTL_OK) {
        return rc;
    }
    char *command = s.upload_command != NULL ? archiver_tidy_command(s.upload_command) : NULL;
    char *remote = command != NULL ? archiver_remote_of(command) : NULL;

    s.upload_command = command;
    s.remote = remote;
    if (command != NULL) {
        archiver_open_rclone_config(&s);
    }
    if (s.follows && command != NULL) {
        say_whether_checked(ctl, remote);
    }
    rc = s.follows ? archive_follow(ctl, &s) : archive_once(ctl, &s);
    free(remote);
    free(command);
    return rc;
}

const struct ctl_command ctl_archive_commands[] = {
    {"archive",
     "DIR [--follow] [--recipient AGE_KEY]... [--upload-command CMD] [--keep PERIOD] "
     "[--base-every PERIOD]",
     1, 1, CTL_OPERATOR, archive,
     "Add every shard's log to the archive DIR, with a base backup if one is due (default: every "
     "1d; `auto`: when the log since the last has a tenth of its size, or after 7d). --follow "
     "keeps running. AGE_KEY is a public key, or a file of them. CMD needs a "
     "recipient, and runs for each "
     "new file, with its path in {file} and its name below DIR in {name}. Points of the last "
     "PERIOD (default 30d) stay restorable: in DIR while it has room, and otherwise only where "
     "CMD has put them. If CMD is `rclone copyto {file} REMOTE:PATH/{name}`, the archiver also "
     "uploads again what that remote has lost.",
     .shards = CTL_ALL_SHARDS},
    {0},
};
