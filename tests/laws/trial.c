#include "tests/laws/trial.h"

#include <assert.h>
#include <stdarg.h>

#include "tests/sim/sim_store.h"

constexpr int HOUR_MS = 3600000;

/* ---- Patterns ---- */

unsigned any_amount(struct trial *t)
{
    static const unsigned amounts[] = {1, 7, 10, 20, 30, 40, 50, 50, 60, 100, 100, 150};

    return amounts[chance_below(&t->chance, COUNT_OF(amounts))];
}

bool one_in(struct trial *t, unsigned n)
{
    return chance_in(&t->chance, 1, n);
}

void shuffle(struct trial *t, struct text *texts, unsigned n)
{
    for (; n > 1; n--) {
        unsigned i = chance_below(&t->chance, n);
        struct text last = texts[n - 1];

        texts[n - 1] = texts[i];
        texts[i] = last;
    }
}

/* Replaces the `len` characters at `at`. The replacement may be a part of them. */
static void replace(struct text *text, const char *at, size_t len, struct slice with)
{
    struct text result;
    int n = snprintf(result.chars, TEXT_BYTES, "%.*s%.*s%s", (int)(at - text->chars), text->chars,
                     (int)with.len, with.base, at + len);

    assert(n < TEXT_BYTES);
    *text = result;
}

static struct slice any_alternative(struct trial *t, const char *at)
{
    struct slice chosen = {0};

    for (unsigned n = 1; *at != '}'; n++) {
        struct slice alternative = {at + 1, strcspn(at + 1, "|}")};

        assert(*at != '\0');
        chosen = one_in(t, n) ? alternative : chosen;
        at += alternative.len + 1;
    }
    return chosen;
}

static struct text expand_list(struct trial *t, const char *pattern, va_list args)
{
    struct text text;
    const char *at;
    int n = vsnprintf(text.chars, TEXT_BYTES, pattern, args);

    assert(n < TEXT_BYTES);
    while ((at = strrchr(text.chars, '{')) != NULL) {
        replace(&text, at, strcspn(at, "}") + 1, any_alternative(t, at));
    }
    while ((at = strpbrk(text.chars, "$@&")) != NULL) {
        char number[16];

        snprintf(number, sizeof number, "%u", *at == '$' ? any_amount(t) : t->n_events);
        replace(&text, at, 1, slice_of(*at == '@' ? t->currency : number));
    }
    return text;
}

struct text expand(struct trial *t, const char *pattern, ...)
{
    va_list args;

    va_start(args, pattern);
    struct text text = expand_list(t, pattern, args);
    va_end(args);
    return text;
}

/* ---- The machine ---- */

/* The scenario parser reports through this. */
bool run_fail(const struct run *r, const char *format, ...)
{
    va_list args;

    (void)r;
    va_start(args, format);
    vprintf(format, args);
    va_end(args);
    printf("\n");
    return false;
}

static void require(struct trial *t, bool ok)
{
    if (!ok) {
        t->violation_line = t->n_lines;
        trial_print(t);
        printf("laws: seed %llu cannot continue after this line: %s\n",
               (unsigned long long)t->plan->seed, t->run.memory.fault.text);
        exit(1);
    }
}

/* Nothing is checkpointed, so the store stays empty. */
static void reset_machine(struct trial *t)
{
    struct fixture *f = &t->run.memory;
    struct machine_options options = {
        .changes_bytes_soft = 8 << 20, .changes_bytes_hard = 16 << 20, .filter_bytes = 4096};
    struct store store;

#ifdef FLORIN_MUTANTS
    options.mutant = t->plan->mutant;
#endif
    machine_close(f->machine);
    sim_store_open(t->store, &store);
    f->index = 0;
    require(t, machine_open(&f->machine, store, &options, &f->fault) == 0);
}

static struct line *add_line(struct trial *t, struct text text)
{
    assert(t->n_lines < TRIAL_LINES_MAX);
    t->lines[t->n_lines] = (struct line){.text = text, .time_ms = t->run.memory.time_ms};
    return &t->lines[t->n_lines++];
}

static void apply(struct trial *t, struct line *line, const struct command *c)
{
    struct fixture *f = &t->run.memory;

    require(t, command_check(c, &f->fault) == 0 && fixture_apply(f, c) == 0 &&
                   machine_invariants(f->machine, &f->fault) == 0);
    line->offset = t->log.len;
    line->len = f->command.len;
    line->verdict = f->outcome.verdict;
    line->replayed = f->outcome.replayed;
    bytes_append(&t->log, f->command.base, f->command.len);
}

static void run_line(struct trial *t, struct text text, struct command *c)
{
    struct line *line = add_line(t, text);
    struct words words;
    bool known;

    command_init(c);
    require(t, words_split(&words, text.chars) == 0 && words.n_command > 0);
    if (words.n_command > 1 && strcmp(words.word[0], "wait") == 0) { /* always in hours */
        t->run.memory.time_ms += strtoull(words.word[1], NULL, 10) * HOUR_MS;
        return;
    }
    require(t, run_command_of(&t->run, &words, c, &known) && known);
    c->origin = ++t->run.origin;
    apply(t, line, c);
}

enum verdict last_verdict(const struct trial *t)
{
    return t->lines[t->n_lines - 1].verdict;
}

static bool count_result(struct trial *t, const struct command *c)
{
    t->unsupported |= last_verdict(t) == VERDICT_UPGRADE_REQUIRED;
    if (last_verdict(t) == VERDICT_APPLIED && t->run.level == t->plan->level) {
        stats_command(t->stats, c);
    }
    return verdict_is_success(last_verdict(t));
}

bool deliver(struct trial *t, struct text line)
{
    struct command c;

    run_line(t, line, &c);
    return count_result(t, &c);
}

bool deliver_command(struct trial *t, struct command *c)
{
    c->origin = ++t->run.origin;
    apply(t, add_line(t, expand(t, "# %s", command_type_name(c->type))), c);
    return count_result(t, c);
}

void quote_last_line(struct trial *t, const struct trial *peer, unsigned shard)
{
    const struct line *line = &peer->lines[peer->n_lines - 1];

    add_line(t, expand(t, "# shard %u: %s", shard, line->text.chars))->verdict = line->verdict;
}

bool submit(struct trial *t, const char *pattern, ...)
{
    va_list args;

    va_start(args, pattern);
    struct text line = expand_list(t, pattern, args);
    va_end(args);
    return deliver(t, line);
}

void optional(struct trial *t, const char *pattern, ...)
{
    struct command c;
    va_list args;
    char *rest;

    va_start(args, pattern);
    struct text lines = expand_list(t, pattern, args);
    va_end(args);
    for (char *at = strtok_r(lines.chars, "\n", &rest); at; at = strtok_r(NULL, "\n", &rest)) {
        assert(t->n_optional < TRIAL_LINES_MAX);
        if (!t->plan->skipped[t->n_optional++]) {
            run_line(t, expand(t, "%s", at), &c);
        }
    }
}

static void raise_level(struct trial *t, unsigned level)
{
    while (t->run.level < level) {
        struct command c;

        command_upgrade(&c, ++t->run.level);
        apply(t, add_line(t, expand(t, "level %u", t->run.level)), &c);
    }
}

void upgrade(struct trial *t)
{
    raise_level(t, t->plan->level);
}

void upgrade_up_to(struct trial *t, unsigned level)
{
    raise_level(t, level < t->plan->level ? level : t->plan->level);
}

void upgrade_partly(struct trial *t)
{
    raise_level(t, t->plan->level > FEATURE_LEVEL_3 && one_in(t, 2) ? FEATURE_LEVEL_3
                                                                    : t->plan->level);
}

void forget(struct trial *t, unsigned from, unsigned to)
{
    struct fixture *f = &t->run.memory;
    uint64_t now_ms = f->time_ms;

    if (t->violation_line != 0) {
        return; /* keep the lines as they were at the violation */
    }
    reset_machine(t);
    for (unsigned i = 0; i < t->n_lines; i++) {
        struct line *line = &t->lines[i];
        struct command c;

        line->forgotten |= i >= from && i < to;
        if (!line->forgotten && line->len > 0) {
            f->time_ms = line->time_ms;
            require(t, command_decode(t->log.base + line->offset, line->len, &c, &f->fault) == 0 &&
                           fixture_apply(f, &c) == 0);
        }
    }
    f->time_ms = now_ms;
}

void rewind_to(struct trial *t, unsigned mark)
{
    forget(t, mark, t->n_lines);
}

/* ---- Trials ---- */

struct trial *trial_open(const struct plan *plan, struct stats *stats)
{
    struct trial *t = malloc(sizeof *t);

    assert(t != NULL);
    memset(t, 0, offsetof(struct trial, lines));
    t->plan = plan;
    t->stats = stats;
    t->chance.state = plan->seed;
    t->store = sim_store_new();
    t->run.level = FEATURE_LEVEL_1;
    t->run.memory.time_ms = 1000; /* as in a scenario */
    reset_machine(t);
    raise_level(t, FEATURE_LEVEL_2);
    return t;
}

struct trial *trial_copy(const struct trial *t, unsigned n_lines)
{
    struct trial *copy = trial_open(t->plan, t->stats);

    bytes_clear(&copy->log);
    bytes_append(&copy->log, t->log.base, t->log.len);
    memcpy(copy->lines, t->lines, n_lines * sizeof *t->lines);
    copy->n_lines = n_lines;
    copy->currency = t->currency;
    copy->other_currency = t->other_currency;
    copy->run.level = t->run.level;
    copy->run.memory.time_ms = t->run.memory.time_ms;
    rewind_to(copy, n_lines);
    return copy;
}

void trial_close(struct trial *t)
{
    struct fixture *f = &t->run.memory;

    require(t, t->plan->mutant != 0 || machine_audit(f->machine, &f->fault) == 0);
    machine_close(f->machine);
    sim_store_free(t->store);
    bytes_release(&f->command);
    bytes_release(&f->outcome_bytes);
    bytes_release(&t->run.payload);
    bytes_release(&t->log);
    free(t);
}

void trial_print(const struct trial *t)
{
    for (const struct line *line = t->lines; line < t->lines + t->violation_line; line++) {
        printf("%s%s", line->forgotten ? "# other run: " : "", line->text.chars);
        if (line->verdict != VERDICT_APPLIED || line->replayed) {
            printf(" -> %s%s", verdict_code(line->verdict), line->replayed ? " replayed" : "");
        }
        printf("\n");
    }
}

void expect(struct trial *t, bool holds, const char *claim)
{
    if (t->unsupported || t->violation_line != 0) {
        return;
    }
    t->stats->checks++;
    if (!holds) {
        snprintf(t->violation.chars, TEXT_BYTES, "%s", claim);
        t->violation_line = t->n_lines;
    }
}

bool sometimes(struct trial *t, bool happened, const char *name)
{
    stats_case(t->stats, name, happened && !t->unsupported);
    return happened;
}
