/* Runs scenario tables: one command a line, and what it must answer.
 *
 *   runner FILE.txt ...
 *
 * Every line goes the whole way: encoded, decoded, applied. It goes through two machines at once,
 * one that keeps everything in memory and one that makes a checkpoint after every line, with
 * different hash keys: both must answer the same bytes. After every line the invariants are
 * checked; at the end the second machine is opened anew, both are audited from the ground up, and
 * their digests must be equal. The words of the tables are explained in README.md beside them. */
#define _GNU_SOURCE /* strptime, timegm */
#include <stdarg.h>
#include <time.h>

#include "tests/scenarios/run.h"

bool run_fail(const struct run *r, const char *format, ...)
{
    va_list args;

    printf("%s:%d: level %u: ", r->file, r->line, r->level);
    va_start(args, format);
    vprintf(format, args);
    va_end(args);
    printf("\n");
    return false;
}

static bool apply(struct run *r, const struct command *c, const struct words *w)
{
    struct fixture *a = &r->memory, *b = &r->checkpoint;

    if (command_check(c, &a->fault) != 0) {
        return run_fail(r, "%s", a->fault.text);
    }
    if (fixture_apply(a, c) != 0) {
        return run_fail(r, "%s", a->fault.text);
    }
    if (fixture_apply(b, c) != 0 || fixture_checkpoint(b) != 0) {
        return run_fail(r, "%s", b->fault.text);
    }
    if (a->outcome_bytes.len != b->outcome_bytes.len ||
        memcmp(a->outcome_bytes.base, b->outcome_bytes.base, a->outcome_bytes.len) != 0) {
        return run_fail(r, "with checkpoints the answer is another one");
    }
    return run_check_outcome(r, w, &a->outcome);
}

/* wait N second|minute|hour|day, date YYYY-MM-DD: for what follows */
static bool run_clock(struct run *r, const struct words *w)
{
    static const struct {
        const char *name;
        uint64_t ms;
    } units[] = {{"second", 1000}, {"minute", 60000}, {"hour", 3600000}, {"day", 86400000}};
    struct tm day = {0};
    size_t i;

    if (w->n_command == 2 && strptime(w->word[1], "%Y-%m-%d", &day) != NULL) {
        r->memory.time_ms = r->checkpoint.time_ms = (uint64_t)timegm(&day) * 1000;
        return true;
    }
    for (i = 0; i < sizeof units / sizeof *units; i++) {
        if (w->n_command == 3 && strncmp(w->word[2], units[i].name, strlen(units[i].name)) == 0) {
            r->memory.time_ms += strtoull(w->word[1], NULL, 10) * units[i].ms;
            r->checkpoint.time_ms = r->memory.time_ms;
            return true;
        }
    }
    return run_fail(r, "it is: wait N second|minute|hour|day, or: date YYYY-MM-DD");
}

/* level N [only] */
static bool is_level_line(const struct words *w)
{
    return (w->n_command == 2 || (w->n_command == 3 && strcmp(w->word[2], "only") == 0)) &&
           strcmp(w->word[0], "level") == 0;
}

static unsigned level_of(const struct words *w)
{
    return (unsigned)strtoul(w->word[1], NULL, 10);
}

static bool raise_level(struct run *r, unsigned level)
{
    if (level < r->level || level > FEATURE_LEVEL_MAX) {
        return run_fail(r, "cannot change to level %u", level);
    }
    while (r->level < level) {
        struct command c;

        command_upgrade(&c, ++r->level);
        if (!apply(r, &c, &(struct words){0})) {
            return false;
        }
    }
    return true;
}

/* Removes each leading `before N` or `since N`. False if one excludes the current level. An N that
 * makes no difference at any level is a mistake, which would hide the line from every run. */
static bool applies_at_level(struct run *r, struct words *w)
{
    bool before = w->n_command > 2 && strcmp(w->word[0], "before") == 0;
    bool since = w->n_command > 2 && strcmp(w->word[0], "since") == 0;
    bool reached;

    if (!before && !since) {
        return true;
    }
    if (level_of(w) <= FEATURE_LEVEL_1 || level_of(w) > FEATURE_LEVEL_MAX) {
        r->failed++;
        return run_fail(r, "'%s %s' needs a level from 2 to %d", w->word[0], w->word[1],
                        FEATURE_LEVEL_MAX);
    }
    reached = r->level >= level_of(w);
    w->n_command -= 2;
    memmove(w->word, w->word + 2, (size_t)w->n_command * sizeof *w->word);
    return since == reached && applies_at_level(r, w);
}

static bool run_line(struct run *r, struct words *w)
{
    struct words before = *w;
    struct command c;
    bool known, ok;

    words_move(&before, w);
    if (strcmp(w->word[0], "wait") == 0 || strcmp(w->word[0], "date") == 0) {
        return run_clock(r, w);
    }
    if (is_level_line(w)) {
        return raise_level(r, r->line == r->final_level_line ? r->final_level : level_of(w));
    }

    if (strcmp(w->word[0], "again") == 0) {
        /* The same request once more from one of our own nodes: same origin, not a replay. */
        return r->last.type != 0 ? apply(r, &r->last, w) : run_fail(r, "nothing came before");
    }
    if (!run_command_of(r, w, &c, &known)) {
        return false;
    }
    if (!known) {
        return run_question(r, &r->memory, w) && run_question(r, &r->checkpoint, w);
    }
    c.origin = ++r->origin;
    ok = apply(r, &c, w);
    /* The words are kept in place for `again`: parse them once more where they stay. (Reading a
     * command may cut words at commas, so it is their first state that is kept.) */
    r->last_words = before;
    words_move(&r->last_words, &before);
    if (!run_command_of(r, &r->last_words, &r->last, &known)) {
        return false;
    }
    r->last.origin = r->origin;
    return ok;
}

static bool invariants(struct run *r)
{
    return (machine_invariants(r->memory.machine, &r->memory.fault) == 0 ||
            run_fail(r, "%s", r->memory.fault.text)) &&
           (machine_invariants(r->checkpoint.machine, &r->checkpoint.fault) == 0 ||
            run_fail(r, "%s", r->checkpoint.fault.text));
}

static bool end_of_file(struct run *r)
{
    enum { AUDIT_THREADS = 8 };
    struct fixture *a = &r->memory, *b = &r->checkpoint;
    uint8_t digest_a[HASH_BYTES], digest_b[HASH_BYTES];

    if (fixture_reopen(b) != 0 || machine_audit(b->machine, &b->fault) != 0 ||
        machine_audit_lenient(b->machine, AUDIT_THREADS, &(struct fault){0}, &b->fault) != 0 ||
        machine_digest(b->machine, digest_b, &b->fault) != 0) {
        return run_fail(r, "reopened: %s", b->fault.text);
    }
    if (machine_audit(a->machine, &a->fault) != 0 ||
        machine_digest(a->machine, digest_a, &a->fault) != 0) {
        return run_fail(r, "%s", a->fault.text);
    }
    return memcmp(digest_a, digest_b, HASH_BYTES) == 0 ||
           run_fail(r, "reopened, the state is another one");
}

static void run_pass(struct run r, FILE *in, unsigned *passed, unsigned *failed)
{
    struct words w;
    char text[WORDS_TEXT_MAX];

    bytes_init(&r.payload);
    fixture_open(&r.memory, 3);
    fixture_open(&r.checkpoint, 9);
    if (r.final_level_line == 0 && !raise_level(&r, r.final_level)) {
        r.failed++;
    }
    while (fgets(text, sizeof text, in) != NULL) {
        bool ok;

        r.line++;
        if (words_split(&w, text) != 0) {
            run_fail(&r, "the line is too long");
            r.failed++;
            continue;
        }
        if ((w.n_command == 0 && w.n_expect == 0) || !applies_at_level(&r, &w)) {
            continue;
        }
        ok = w.n_command == 0 ? run_fail(&r, "expected a command before the arrow")
                              : run_line(&r, &w) && invariants(&r);
        *(ok ? &r.passed : &r.failed) += 1;
    }
    *(end_of_file(&r) ? &r.passed : &r.failed) += 1;
    bytes_release(&r.payload);
    fixture_close(&r.memory);
    fixture_close(&r.checkpoint);
    *passed += r.passed;
    *failed += r.failed;
}

/* Runs the file once for each level that its last `level` line allows. */
static void run_file(const char *file, unsigned *passed, unsigned *failed)
{
    struct run r = {.file = file, .level = FEATURE_LEVEL_1, .final_level = FEATURE_LEVEL_1};
    struct words w;
    char text[WORDS_TEXT_MAX];
    bool pinned = false;
    FILE *in = fopen(file, "r");

    if (in == NULL) {
        perror(file);
        (*failed)++;
        return;
    }
    for (int line = 1; fgets(text, sizeof text, in) != NULL; line++) {
        if (words_split(&w, text) == 0 && is_level_line(&w)) {
            r.final_level = level_of(&w);
            r.final_level_line = line;
            pinned = w.n_command == 3;
        }
    }
    do {
        rewind(in);
        run_pass(r, in, passed, failed);
    } while (!pinned && ++r.final_level <= FEATURE_LEVEL_MAX);
    fclose(in);
}

int main(int argc, char **argv)
{
    unsigned passed = 0, failed = 0;
    int i;

    if (argc < 2) {
        fprintf(stderr, "usage: runner FILE.txt ...\n");
        return 2;
    }
    for (i = 1; i < argc; i++) {
        run_file(argv[i], &passed, &failed);
    }
    printf("%u passed, %u failed\n", passed, failed);
    return failed == 0 ? 0 : 1;
}
