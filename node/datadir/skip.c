#include "node/datadir/skip.h"

#include <errno.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "consensus/replica/entry.h"

/* An entry that takes longer meets the watchdog of florind.service. */
enum { ENTRY_TIMEOUT_S = 30 };

/* Shared with the child, which may crash. */
struct trial {
    struct log_position at; /* position 0: between commands */
    bool chain_differs;     /* from the head that the leader put into that entry */
    struct fault fault;
};

static bool has(const struct skips *skips, const struct log_position *at)
{
    for (size_t i = 0; i < skips->n; i++) {
        if (skips->at[i].index == at->index && skips->at[i].position == at->position) {
            return true;
        }
    }
    return false;
}

int skips_add(struct skips *skips, const char *text, struct fault *fault)
{
    const char *colon = strchr(text, ':');
    uint64_t index, position;

    if (colon == NULL || slice_number((struct slice){text, (size_t)(colon - text)}, &index) != 0 ||
        slice_number(slice_of(colon + 1), &position) != 0 || position == 0 ||
        position > ENTRY_COMMANDS_MAX) {
        return fault_set(fault,
                         "--skip is '%.100s'; expected INDEX:POSITION, such as 1207:2, as in the "
                         "node's last log line",
                         text);
    }
    if (skips->n == SKIPS_MAX) {
        return fault_set(fault, "--skip can be given at most %d times", SKIPS_MAX);
    }
    skips->at[skips->n++] = (struct log_position){.index = index, .position = (uint32_t)position};
    return 0;
}

/* Says whose command it was, as far as it can be decoded and fits. */
static void describe(const struct log_position *at, char note[NOTE_MAX + 1])
{
    struct command c;
    struct fault ignored;
    int len =
        snprintf(note, NOTE_MAX + 1, "type=%s bytes=%zu", log_position_type(at), at->command.len);

    if (command_decode(at->command.base, at->command.len, &c, &ignored) != 0) {
        return;
    }
    const char *const names[] = {"principal", "player", "id"};
    const struct slice values[] = {c.principal, c.player, c.id};

    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        size_t room = (size_t)(NOTE_MAX + 1 - len);

        if (note_valid(values[i]) && values[i].len > 0 &&
            strlen(names[i]) + values[i].len + 2 < room) {
            len += snprintf(note + len, room, " %s=%.*s", names[i], (int)values[i].len,
                            values[i].base);
        }
    }
}

static void append_event(const struct log_position *at, struct bytes *entry)
{
    char name[32], note[NOTE_MAX + 1];
    struct bytes encoded = {0};
    uint8_t hash[crypto_generichash_BYTES_MIN];

    snprintf(name, sizeof name, "%" PRIu64 ":%" PRIu32, at->index, at->position);
    describe(at, note);
    bytes_append(&encoded, name, strlen(name));
    bytes_append(&encoded, at->command.base, at->command.len);
    crypto_generichash(hash, sizeof hash, encoded.base, encoded.len, NULL, 0);

    const struct command event = {COMMAND_ACTION,
                                  .origin = load_le64(hash) | 1,
                                  .id = slice_of("command_skip"),
                                  .name = slice_of(name),
                                  .note = slice_of(note),
                                  .n_by = 1,
                                  .by = {{.principal = slice_of("florind"),
                                          .key = slice_of("florin.conf"),
                                          .address = slice_of("none"),
                                          .request = slice_of("recover"),
                                          .role = ROLE_OPERATOR}}};

    bytes_clear(&encoded);
    command_encode(&event, &encoded);
    frame_append(entry, encoded.base, encoded.len);
    bytes_release(&encoded);
}

int skips_replace(const struct skips *skips, struct log_entry *entry, struct bytes *data,
                  struct fault *fault)
{
    struct log_position at = {.index = entry->index};
    struct entry_header header;
    struct cursor frames;
    struct bytes rewritten = {0};

    if (skips == NULL || skips->n == 0 || entry->type != LOG_COMMAND) {
        return 0;
    }
    if (entry_decode(entry->data, entry->len, &header, &frames, fault) != 0) {
        return -1;
    }
    entry_begin(&rewritten, &header);
    while (at.position++ < header.count && frame_next(&frames, &at.command)) {
        if (has(skips, &at)) {
            append_event(&at, &rewritten);
        } else {
            frame_append(&rewritten, at.command.base, at.command.len);
        }
    }
    entry_finish(&rewritten, header.count);
    bytes_release(data);
    *data = rewritten;
    entry->data = data->base;
    entry->len = data->len;
    return 0;
}

static int apply_commands(struct machine *m, const struct log_entry *entry, struct trial *t)
{
    struct entry_header header;
    struct cursor frames;
    struct slice command;

    if (entry_decode(entry->data, entry->len, &header, &frames, &t->fault) != 0) {
        return -1;
    }
    if (header.has_check && machine_check(m, header.check, &t->fault) != 0) {
        t->chain_differs = true;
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

static _Noreturn void run_child(const struct skips *skips, struct machine *m, struct log *log,
                                uint64_t last_index, struct trial *t)
{
    struct log_entry entry;
    struct bytes data = {0};

    setrlimit(RLIMIT_CORE, &(struct rlimit){0});
    for (t->at.index = machine_applied_index(m) + 1; t->at.index <= last_index; t->at.index++) {
        alarm(ENTRY_TIMEOUT_S);
        if (log_read(log, t->at.index, &entry, &data, &t->fault) != 0 ||
            skips_replace(skips, &entry, &data, &t->fault) != 0 ||
            (entry.type == LOG_COMMAND && apply_commands(m, &entry, t) != 0) ||
            machine_end_entry(m, entry.index, entry.term, &t->fault) != 0) {
            _exit(1);
        }
    }
    _exit(0);
}

/* 0 if the whole log applies, 1 if the command t->at stops it, or -1. */
static int run_trial(const struct skips *skips, struct machine *m, struct log *log,
                     uint64_t last_index, struct trial *t, struct fault *fault)
{
    int status = 0;

    *t = (struct trial){0};
    fflush(stdout);
    pid_t child = fork();

    if (child == 0) {
        run_child(skips, m, log, last_index, t);
    }
    if (child < 0 || waitpid(child, &status, 0) < 0) {
        return fault_set(fault, "cannot start a process to try the log: %s", strerror(errno));
    }
    if (WIFSIGNALED(status)) {
        fault_set(&t->fault, "%s", strsignal(WTERMSIG(status)));
    }
    if (status == 0) {
        return 0;
    }
    /* The next ledger record holds a skip's audit event, so its hash is not the leader's. */
    if (t->chain_differs && skips->n > 0) {
        return fault_set(
            fault,
            "entry %" PRIu64 " shows that the leader got past that command, which may "
            "have been acknowledged, so it cannot be skipped. Start this node with the "
            "version that the leader ran, or recover another survivor",
            t->at.index);
    }
    /* SIGKILL comes from outside, such as from the kernel for lack of memory. */
    if (t->at.position == 0 || has(skips, &t->at) || WTERMSIG(status) == SIGKILL) {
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
        describe(&at, note);
        printf("  to skip   %" PRIu64 ":%" PRIu32 " %s\n            it fails with: %s\n", at.index,
               at.position, note, t->fault.text);
    }
    bytes_release(&data);
    return failed ? -1 : 0;
}

/* Each trial skips the commands that stopped the earlier ones. */
static int try_all(const struct skips *skips, struct machine *m, struct log *log,
                   uint64_t last_index, struct trial *t, struct fault *fault)
{
    struct skips proven = {0};
    int rc;

    while ((rc = run_trial(&proven, m, log, last_index, t, fault)) == 1) {
        if (!has(skips, &t->at)) {
            return fault_set(fault,
                             "a command that is not skipped stops this node; to leave it out, add "
                             "--skip %" PRIu64 ":%" PRIu32 ". It fails with: %.340s",
                             t->at.index, t->at.position, t->fault.text);
        }
        proven.at[proven.n++] = t->at;
        if (print_skipped(log, t, fault) != 0) {
            return -1;
        }
    }
    for (size_t i = 0; rc == 0 && i < skips->n; i++) {
        if (!has(&proven, &skips->at[i])) {
            return fault_set(fault,
                             "no command at %" PRIu64 ":%" PRIu32 " stops this node with this "
                             "version of Florin, so it cannot be skipped. Compare it with the "
                             "node's last log line, or start the nodes with this version",
                             skips->at[i].index, skips->at[i].position);
        }
    }
    return rc;
}

int skips_try(const struct skips *skips, struct machine *machine, struct log *log,
              uint64_t last_index, struct fault *fault)
{
    if (skips->n == 0) {
        return 0;
    }
    struct trial *t =
        mmap(NULL, sizeof *t, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

    if (t == MAP_FAILED) {
        return fault_set(fault, "cannot try the log: %s", strerror(errno));
    }
    int rc = try_all(skips, machine, log, last_index, t, fault);

    munmap(t, sizeof *t);
    return rc;
}
