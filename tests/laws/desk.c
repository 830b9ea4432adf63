/* Laws for people who work on one player at once: of the requests from one view, at most one takes
 * effect; and nothing but `active` or `erase` undoes a colleague's block or closing. */
#include "statemachine/machine_private.h"
#include "statemachine/state/profile.h"
#include "tests/laws/laws.h"

enum { STEPS = 10, REQUESTS = 3 };

static uint64_t revision_now(struct trial *t)
{
    struct fixture *f = &t->run.memory;
    uint64_t revision = 0;

    expect(t, state_revision(&f->machine->state, slice_of("ann"), &revision, &f->fault) >= 0,
           "the revision can be read");
    return revision;
}

static struct text any_request(struct trial *t, uint64_t view, unsigned number)
{
    const struct text id = expand(t, "ticket%u", number);
    const struct text requests[] = {
        expand(t,
               "do {office correction|clerk correction key=1 staff=yes} id=%s player=ann "
               "currency=@ amount={$|-$} reason=x",
               id.chars),
        expand(t, "withdraw %s ann @ $ via psp by office", id.chars),
        expand(t, "free-rounds %s office ann @ 1 game 10", id.chars),
        expand(t, "{state ann blocked for 3600|state ann active|update ann frozen no}"),
        any_grant(t, id.chars),
    };

    return expand(t, "if %llu %s", (unsigned long long)view,
                  requests[chance_below(&t->chance, COUNT_OF(requests))].chars);
}

static void one_request_for_each_view(struct trial *t)
{
    struct text requests[REQUESTS];
    const struct text *accepted = NULL;

    upgrade(t);
    submit(t, "key 1 platform clerk");
    submit(t, "key chief platform chief");
    submit(t, "allow 1 @ 20");
    for (unsigned i = 0; i < REQUESTS; i++) {
        requests[i] = any_request(t, revision_now(t), i);
    }
    for (unsigned i = 0; i < STEPS; i++) {
        const struct text *request = &requests[chance_below(&t->chance, REQUESTS)];

        optional(t, "{{bet|win} play%u other ann @ $|deposit in%u ann @ $ via bank|wait 30|}", i,
                 i);
        const bool succeeded = deliver(t, *request);
        const bool waits = last_verdict(t) == VERDICT_PENDING;

        if (succeeded || waits) {
            expect(t, accepted == NULL || accepted == request, "one view allows one request");
            accepted = request;
        } else if (sometimes(t, last_verdict(t) == VERDICT_PLAYER_CHANGED, "a view is outdated")) {
            expect(t, accepted != NULL, "play outdates no view");
            expect(t, accepted != request || strstr(request->chars, "ticket") == NULL,
                   "the retry of an id gets its first result");
        }
        if (sometimes(t, waits, "a request with a revision awaits approval") && one_in(t, 2)) {
            submit(t, "as chief approve last");
            expect(t, last_verdict(t) != VERDICT_PLAYER_CHANGED, "an approval has no view");
        }
    }
}

static struct player player_now(struct trial *t, bool *has_name)
{
    struct fixture *f = &t->run.memory;
    const struct state *s = &f->machine->state;
    struct slice metadata = {0};
    struct player p = {0};

    expect(t,
           state_player(s, slice_of("ann"), &p, &f->fault) == 1 &&
               state_player_metadata(s, slice_of("ann"), &metadata, &f->fault) >= 0,
           "the player can be read");
    *has_name = metadata.len > 0;
    return p;
}

static void block_and_records_last(struct trial *t)
{
    const struct state *s = &t->run.memory.machine->state;
    bool has_name;

    upgrade(t);
    optional(t, "{break ann for 86400|state ann self_excluded for 172800|}");
    const bool is_named = submit(t, "update ann name Ann");

    expect(t, submit(t, "state ann blocked"), "staff can always block a player");
    const bool is_kept = is_named && t->run.level >= FEATURE_LEVEL_9 && one_in(t, 2);

    expect(t, !is_kept || submit(t, "state ann closed keep_records"), "any account can close");
    for (unsigned i = 0; i < STEPS; i++) {
        optional(t, "{wait 30|break ann for 90000|state ann self_excluded for 3600|import state "
                    "ann blocked for 60|state ann closed|update ann name none}");
        submit(t, "expire");
        const struct player p = player_now(t, &has_name);
        const enum player_status status = player_status_if_open(&p, s->clock_ms);

        expect(t, status != PLAYER_ACTIVE, "a permanent block outlasts every exclusion");
        expect(t, !is_kept || has_name, "only `erase` erases kept records");
        if (sometimes(t, status == PLAYER_SELF_EXCLUDED && one_in(t, 2), "a block waits")) {
            submit(t, "state ann blocked for 60");
        }
    }
    if (is_kept) {
        const struct books books = books_now(t);
        const bool is_erased = submit(t, "state ann closed erase");

        player_now(t, &has_name);
        expect(t, has_name != is_erased, "an erasure says what it has done");
        sometimes(t, is_erased, "kept records are erased");
        expect(t, !is_erased || books.of[NET] == 0, "nobody is erased while money is owed");
    }
}

const struct law law_revision = {
    "nobody acts on an outdated view",
    {MUTANT_ANY_REVISION},
    {PROPERTY_AT(FEATURE_LEVEL_9, one_request_for_each_view)},
};

const struct law law_restriction = {
    "a block and a closing last",
    {MUTANT_NONE},
    {PROPERTY_AT(FEATURE_LEVEL_9, block_and_records_last)},
};
