#include "tests/sim/stories/stories.h"

#include <stdio.h>
#include <stdlib.h>

#include "statemachine/machine_private.h"
#include "statemachine/types/command_spec.h"
#include "statemachine/types/dialect/payment.h"
#include "statemachine/types/level.h"
#include "tests/model/shard/commands.h"
#include "tests/sim/reopening/episode.h"
#include "tests/sim/stories/story.h"

enum { RECORDS_MAX = 64, ACTIVE_STORIES = 3, NEW_STORY_PER_MILLE = 70 };

/* A request's origin is this plus its number. */
#define FIRST_ORIGIN (UINT64_C(1) << 32)

struct tracked {
    const struct story_kind *kind;
    struct story story;
    struct {
        uint64_t id_hash, seq;
    } records[RECORDS_MAX];
    unsigned n_records;
};

struct request {
    uint64_t story;
    unsigned message;
    bool applied, denied, checked;
    enum verdict verdict; /* once checked */
};

/* A node may put a request into the log more than once. */
struct application {
    uint64_t request, outcome_hash, head_seq;
};

struct stories {
    struct bytes tracked, requests, applications; /* arrays of the three types above */
    uint64_t map_origin;                 /* of the request that made the cluster a shard, or 0 */
    uint64_t bonuses[SIM_BONUS_PLAYERS]; /* the numbers of these stories */
    uint32_t n_bonuses;
    uint64_t settles[SIM_PLAYERS]; /* one more than the number of the player's story, or 0 */
    uint64_t index;                /* of the newest command's log entry */
};

struct stories *stories_new(void)
{
    struct stories *all = calloc(1, sizeof *all);

    if (all == NULL) {
        abort();
    }
    return all;
}

void stories_free(struct stories *all)
{
    bytes_release(&all->tracked);
    bytes_release(&all->requests);
    bytes_release(&all->applications);
    free(all);
}

static struct tracked *tracked_at(const struct world *w, uint64_t number)
{
    return (struct tracked *)w->stories->tracked.base + number;
}

static struct request *request_at(const struct world *w, uint64_t number)
{
    return (struct request *)w->stories->requests.base + number;
}

static uint64_t request_count(const struct world *w)
{
    return w->stories->requests.len / sizeof(struct request);
}

static uint64_t hash_of(struct slice text)
{
    return mix_bytes(0, text.base, text.len);
}

static void fail(struct world *w, const struct request *r, const char *what)
{
    world_fail(w, "message %u of %s: %s", r->message, tracked_at(w, r->story)->story.name, what);
}

/* ---- For the kinds ---- */

void story_write_money(const struct story *s, unsigned slot, struct command *c)
{
    c->id = slice_of(s->ids[slot]);
    c->player = slice_of(s->player_name);
    c->currency = slice_of("EUR");
    c->amount = (struct decimal){s->slots[slot].amount_minor, 2};
}

void story_write_step(const struct story *s, unsigned slot, struct play_step step,
                      struct bytes *payload)
{
    char amount[AMOUNT_TEXT_MAX];

    money_format(s->slots[slot].amount_minor, 2, amount);
    step.id = slice_of(s->ids[slot]);
    step.amount = slice_of(step.type == COMMAND_ROLLBACK ? "" : amount);
    play_step_append(payload, &step);
}

enum verdict story_transfer(struct turn *t, unsigned slot, int sign)
{
    struct slot *s = &t->story->slots[slot];

    if (!s->decided && sign < 0 && !t->has_waiver &&
        position_available(&t->position) < s->amount_minor) {
        s->verdict = VERDICT_INSUFFICIENT_FUNDS;
    } else if (!s->decided) {
        t->position.net_minor += sign * s->amount_minor;
    }
    s->level = s->decided ? s->level : t->level;
    s->decided = true;
    return s->verdict;
}

unsigned story_step(const struct story *s, unsigned message, unsigned n_steps)
{
    for (unsigned step = 0; step < n_steps; step++) {
        if (!s->slots[step].decided) {
            return step;
        }
    }
    return message;
}

enum verdict story_create(struct turn *t, unsigned slot)
{
    struct slot *s = &t->story->slots[slot];

    s->origin = s->decided ? s->origin : t->command->origin;
    s->decided = true;
    return s->origin == t->command->origin ? VERDICT_APPLIED : VERDICT_ALREADY_EXISTS;
}

/* ---- Clients ---- */

static void begin_story(struct world *w, unsigned number)
{
    static const struct story_kind *const kinds[] = {&story_round,   &story_round,   &story_payment,
                                                     &story_payment, &story_capture, &story_grant};
    struct tracked t = {.kind = kinds[random_below(&w->random, sizeof kinds / sizeof kinds[0])]};
    struct story *s = &t.story;

    if (upgrade_level(w) >= FEATURE_LEVEL_3 && random_chance(&w->random, 450)) {
        static const struct story_kind *const newer[] = {
            &story_handover, &story_settle, &story_merge,   &story_decision,
            &story_approval, &story_kept,   &story_mistake, &story_rebook};

        t.kind = newer[random_below(&w->random, sizeof newer / sizeof newer[0])];
    }
    if (upgrade_level(w) >= FEATURE_LEVEL_4 &&
        (t.kind == &story_merge || t.kind == &story_decision)) {
        t.kind = &story_settle; /* level 4 has no merges */
    }
    if (upgrade_level(w) >= FEATURE_LEVEL_4 && t.kind == &story_grant &&
        random_chance(&w->random, 500)) {
        t.kind = &story_free_rounds;
    }
    if (upgrade_level(w) >= FEATURE_LEVEL_6 && random_chance(&w->random, 150)) {
        t.kind = &story_person;
    }
    if (upgrade_level(w) >= FEATURE_LEVEL_9 && random_chance(&w->random, 350)) {
        static const struct story_kind *const newest[] = {&story_desk, &story_desk, &story_refused,
                                                          &story_voided};

        t.kind = newest[random_below(&w->random, sizeof newest / sizeof newest[0])];
    }
    if (upgrade_level(w) >= FEATURE_LEVEL_10 && random_chance(&w->random, 350)) {
        t.kind = random_chance(&w->random, 750) ? &story_retake : &story_paired;
    }
    if (upgrade_level(w) >= FEATURE_LEVEL_11 && random_chance(&w->random, 400)) {
        t.kind = random_chance(&w->random, 600) ? &story_version : &story_round;
    }
    s->player = (uint32_t)random_below(&w->random, SIM_PLAYERS);
    if (upgrade_level(w) >= FEATURE_LEVEL_3 && w->stories->n_bonuses < SIM_BONUS_PLAYERS &&
        random_chance(&w->random, 200)) {
        s->linked = upgrade_level(w) >= FEATURE_LEVEL_4 && random_chance(&w->random, 750);
        s->is_recent = upgrade_level(w) >= FEATURE_LEVEL_5;
        s->checks_debt = upgrade_level(w) >= FEATURE_LEVEL_7;
        s->may_report = upgrade_level(w) >= FEATURE_LEVEL_6;
        t.kind = s->linked && random_chance(&w->random, 500) ? &story_payout : &story_bonus;
        t.kind = s->may_report && random_chance(&w->random, 300) ? &story_import : t.kind;
        s->player = SIM_PLAYERS + w->stories->n_bonuses;
        w->stories->bonuses[w->stories->n_bonuses++] = number;
    }
    if (t.kind == &story_settle || t.kind == &story_rebook) {
        uint64_t *settle = &w->stories->settles[s->player];

        t.kind = *settle != 0 ? &story_round : t.kind;
        *settle = *settle != 0 ? *settle : number + 1;
        s->reviewed = upgrade_has_review_provider(w) && random_chance(&w->random, 400);
    }
    s->variant = random_chance(&w->random, 500);
    snprintf(s->name, sizeof s->name, "story%u", number);
    snprintf(s->player_name, sizeof s->player_name, "player%u", s->player);
    for (unsigned i = 0; i < STORY_SLOTS; i++) {
        snprintf(s->ids[i], sizeof s->ids[i], "story%u.%u", number, i);
        s->slots[i].amount_minor = (int64_t)random_between(&w->random, 1, STORY_AMOUNT_MAX);
    }
    snprintf(s->settle_id, sizeof s->settle_id, "%s:settle", s->ids[1]);
    if (t.kind == &story_rebook) {
        story_rebook_prepare(s);
    }
    bytes_append(&w->stories->tracked, &t, sizeof t);
}

uint64_t stories_ask(struct world *w, struct bytes *frames)
{
    unsigned n = (unsigned)(w->stories->tracked.len / sizeof(struct tracked));
    struct bytes payload = {0}, encoded = {0};
    struct request r = {0};
    struct command c;

    if (n == 0 || random_chance(&w->random, NEW_STORY_PER_MILLE)) {
        begin_story(w, n++);
    }
    /* Now and then a very late message, which may be for a story of an earlier level. */
    bool late = n < ACTIVE_STORIES || random_chance(&w->random, 100);

    r.story = n - 1 - random_below(&w->random, late ? n : ACTIVE_STORIES);
    do {
        const struct tracked *t = tracked_at(w, r.story);
        /* Favours the first messages, on which the others depend. */
        bool early = random_chance(&w->random, 300);

        r.message = (unsigned)random_below(&w->random, t->kind->n_messages / (early ? 3 : 1));
        command_init(&c);
        bytes_clear(&payload);
        t->kind->write(&t->story, r.message, &c, &payload);
        c.payload = c.rights.len > 0 ? slice_of("") : slice_of_bytes(&payload);
    } while (command_level(&c) > upgrade_level(w));
    if (w->stories->map_origin != 0 && claim_of_command(&c, &(struct claimed_id){0}) &&
        random_chance(&w->random, 800)) {
        c.claim_epoch = FIRST_EPOCH;
    }
    if (upgrade_level(w) >= FEATURE_LEVEL_8 &&
        command_spec(c.type)->preview_level == FEATURE_LEVEL_8) {
        c.dry_run = random_chance(&w->random, 200);
        c.max_write_off.digits =
            c.type == COMMAND_VOID || c.type == COMMAND_APPROVE ? INT64_MAX : 0;
    }
    c.origin = FIRST_ORIGIN + request_count(w);
    command_encode(&c, &encoded);
    frame_append(frames, encoded.base, encoded.len);
    bytes_release(&encoded);
    bytes_release(&payload);
    bytes_append(&w->stories->requests, &r, sizeof r);
    return request_count(w) - 1;
}

void stories_answered(struct world *w, uint64_t request, struct slice outcome)
{
    const struct application *list = (const struct application *)w->stories->applications.base;
    uint64_t hash = hash_of(outcome), head_seq = UINT64_MAX;

    for (size_t i = 0; head_seq == UINT64_MAX && i < w->stories->applications.len / sizeof *list;
         i++) {
        if (list[i].request == request && list[i].outcome_hash == hash) {
            head_seq = list[i].head_seq;
        }
    }
    if (head_seq == UINT64_MAX) {
        fail(w, request_at(w, request), "the client got an outcome that is not in the log");
    } else if (head_seq > w->check->acknowledged) {
        w->check->acknowledged = head_seq;
    }
    w->hash = mix(w->hash, hash);
}

static void check_denial(struct world *w, const struct request *r)
{
    if (r->applied && r->denied) {
        fail(w, r, "it was reported as not applied, but is in the log");
    }
}

void stories_not_applied(struct world *w, uint64_t request)
{
    request_at(w, request)->denied = true;
    check_denial(w, request_at(w, request));
}

/* ---- The log ---- */

/* 0 if the story has no record with this id. */
static uint64_t seq_of(const struct tracked *t, struct slice id)
{
    uint64_t hash = hash_of(id);

    for (unsigned i = 0; i < t->n_records; i++) {
        if (t->records[i].id_hash == hash) {
            return t->records[i].seq;
        }
    }
    return 0;
}

/* A story with a settle has its bet in slot 0 and the settle in slot 1. */
static void note_correction(struct world *w, uint32_t player, const struct record *r)
{
    if (r->type != COMMAND_CORRECTION || r->credit.kind != ACCOUNT_PLAYER || r->amount_minor == 0 ||
        player >= SIM_PLAYERS || w->stories->settles[player] == 0) {
        return;
    }
    struct story *s = &tracked_at(w, w->stories->settles[player] - 1)->story;

    s->corrected |=
        s->slots[0].decided && !s->slots[1].decided &&
        (r->amount_minor == s->slots[1].amount_minor || slice_is(r->category, MERGE_CATEGORY));
}

static bool follows_win(const struct node *n, const struct record *r)
{
    struct transaction row;
    struct fault ignored;

    return r->type == COMMAND_ROLLBACK &&
           state_transaction_of(&n->machine->state, r, &row, &ignored) == 1 && row.follows_win;
}

/* The outcomes of plays and of staff commands leave records out, so they come from the node. */
static void add_records(struct world *w, struct node *n, const struct request *r)
{
    struct tracked *t = tracked_at(w, r->story);
    struct record record;
    struct fault fault;

    while (!w->failed && w->check->n_ledger < machine_sequence(n->machine)) {
        if (state_record(&n->machine->state, w->check->n_ledger + 1, &record, &fault) != 0) {
            fail(w, r, fault.text);
        } else if (seq_of(t, record.id) != 0 || t->n_records == RECORDS_MAX) {
            fail(w, r, "it is recorded more than once");
        } else {
            t->records[t->n_records].id_hash = hash_of(record.id);
            t->records[t->n_records++].seq = record.seq;
            w->counts[COUNT_DECISION] += slice_is(record.category, MERGE_CATEGORY);
            w->counts[COUNT_OFFSET] += slice_is(record.category, MERGE_OFFSET_PREFIX "bet");
            w->counts[COUNT_BONUS_BET] += record.type == COMMAND_BET && record.bonus.id.len > 0;
            w->counts[COUNT_CONVERSION] += record.bonus.converted_minor > 0;
            w->counts[COUNT_IMPORT] += record.imported;
            w->counts[COUNT_LATE_ROLLBACK] += follows_win(n, &record);
            w->counts[COUNT_RETAKE] += record_is(&record, CATEGORY_RETAKE);
            w->counts[COUNT_VOID_AGAIN] += record_is(&record, CATEGORY_VOID_AGAIN);
            w->counts[COUNT_FORFEIT] += record.type == COMMAND_BONUS_END;
            w->counts[COUNT_REBOOKING] += slice_is(record.id, t->story.held_settle_id);
            w->counts[COUNT_REVIEWED_WIN] += record.type == COMMAND_WIN && record.held &&
                                             slice_is(record.principal, SIM_REVIEW_PROVIDER);
            note_correction(w, t->story.player, &record);
            check_add_record(w, &record);
            sim_ledger_post(w, t->story.player, &record);
        }
    }
}

static void expire(struct world *w, const struct record *r)
{
    uint32_t player = (uint32_t)check_player(r->player), number = player - SIM_PLAYERS;
    struct story *s =
        number < w->stories->n_bonuses ? &tracked_at(w, w->stories->bonuses[number])->story : NULL;
    struct fault fault;

    if (s == NULL || s->bonus != BONUS_ACTIVE || r->at_ms < s->expires_at_ms) {
        world_fail(w, "record %llu expires a bonus that is not due", (unsigned long long)r->seq);
        return;
    }
    struct position p = ledger_position(w->check->rules, player, r->at_ms);

    s->bonus = BONUS_EXPIRED;
    p.bonus_minor = 0;
    check_add_record(w, r);
    sim_ledger_post(w, player, r);
    if (ledger_reach(w->check->rules, player, &p, &fault) != 0) {
        world_fail(w, "after the expiry of %s, %s", s->name, fault.text);
    }
    w->counts[COUNT_EXPIRY]++;
}

void stories_expire(struct world *w, struct node *n, uint64_t index, uint64_t at_ms)
{
    struct record r;
    struct fault fault;

    while (!w->failed && w->check->n_ledger < machine_sequence(n->machine) &&
           state_record(&n->machine->state, w->check->n_ledger + 1, &r, &fault) == 0 &&
           r.type == COMMAND_BONUS_END && r.bonus.state == BONUS_EXPIRED) {
        expire(w, &r);
    }
    if (index == w->stories->index || w->check->phase != CLUSTER_OPEN) {
        w->stories->index = index;
        return;
    }
    w->stories->index = index;
    for (uint32_t i = 0; i < w->stories->n_bonuses; i++) {
        const struct story *s = &tracked_at(w, w->stories->bonuses[i])->story;

        if (s->bonus == BONUS_ACTIVE && s->expires_at_ms <= at_ms) {
            world_fail(w, "the bonus of %s should have expired", s->name);
        }
    }
}

static int64_t shown_bonus(const struct turn *t)
{
    return t->bonus_is_due ? 0 : t->position.bonus_minor;
}

static void check_play(struct world *w, const struct request *r, const struct turn *t)
{
    const struct command *c = t->command;
    const struct outcome *o = t->outcome;
    const struct position *p = &t->position;
    struct cursor steps = cursor_of(c->payload.base + 1, c->payload.len - 1);
    struct cursor results = cursor_of(o->payload.base, o->payload.len);

    if (o->verdict == VERDICT_UNKNOWN_GRANT || o->verdict == VERDICT_GRANT_CANCELLED) {
        return; /* there is no wallet */
    }
    struct wallet wallet = wallet_take(&results);

    if (wallet.available_minor != position_available(p) || results.failed ||
        wallet.bonus_minor != (position_has_debt(p) ? 0 : shown_bonus(t))) {
        fail(w, r, "the play reports a wrong balance");
    }
    while (o->verdict == VERDICT_APPLIED && steps.left > 0) {
        uint64_t seq = seq_of(tracked_at(w, r->story), play_step_take(&steps).id);

        if (step_result_take(&results).seq != seq || seq == 0) {
            fail(w, r, "the play reports a wrong record");
        }
    }
}

/* A story's payment has its first slot, and its grant opens it. The bank lacks shared_ids, so its
 * payments need no claim. */
static bool lacks_claim(const struct turn *t, const struct command *c)
{
    return t->sharded && c->claim_epoch == 0 && claim_of_command(c, &(struct claimed_id){0}) &&
           !slice_is(c->gateway, "bank") && !t->story->slots[0].decided && !t->story->opened;
}

static struct turn turn_of(struct world *w, struct node *n, struct story *s,
                           const struct command *c, const struct outcome *o)
{
    return (struct turn){s,
                         machine_feature_level(n->machine),
                         ledger_position(w->check->rules, s->player, o->at_ms),
                         w->stories->map_origin != 0,
                         w->stories->map_origin == c->origin,
                         w->check->restore,
                         w->check->n_ledger,
                         c,
                         o,
                         w->check->phase != CLUSTER_RESEND && s->bonus == BONUS_ACTIVE &&
                             s->expires_at_ms <= o->at_ms,
                         w->check->phase == CLUSTER_OPEN,
                         w->check->has_waiver,
                         w->check->phase == CLUSTER_RESEND,
                         .has_sequel = false};
}

static void check_command(struct world *w, struct node *n, struct request *r,
                          const struct command *c, const struct outcome *o)
{
    struct tracked *tracked = tracked_at(w, r->story);
    struct story *s = &tracked->story;
    struct turn t = turn_of(w, n, s, c, o);
    /* These wait for the index of what was recorded at level 1. */
    bool waits = (c->type == COMMAND_ROUND_VOID || c->type == COMMAND_SETTLE) &&
                 o->verdict == VERDICT_INDEXING;
    /* An audited change that is in the log twice takes effect once. */
    bool repeats = r->checked && c->type == COMMAND_PLAYER_UPDATE && c->n_by > 0;
    enum verdict expected = waits                ? VERDICT_INDEXING
                            : repeats            ? r->verdict
                            : lacks_claim(&t, c) ? VERDICT_UNCLAIMED
                                                 : tracked->kind->decide(&t, r->message);
    struct fault fault;

    world_say(w, "message %u of %s, a %s at level %u: %s", r->message, s->name,
              command_type_name(c->type), t.level, verdict_code(o->verdict));
    if (expected != (verdict_is_success(o->verdict) ? VERDICT_APPLIED : o->verdict)) {
        fault_set(&fault, "expected %s, got %s", verdict_code(expected), verdict_code(o->verdict));
        fail(w, r, fault.text);
    }
    r->checked = true;
    r->verdict = expected;
    add_records(w, n, r);
    bool booked = expected == VERDICT_APPLIED && w->check->n_ledger > t.head_seq;

    if (ledger_reach(w->check->rules, s->player, &t.position, &fault) != 0) {
        fail(w, r, fault.text);
    }
    t.position = t.has_sequel ? t.answered : t.position;
    if (c->type == COMMAND_PLAY) {
        check_play(w, r, &t);
    } else if (o->has_funds && o->record.type != COMMAND_UNALLOCATED &&
               (o->funds.available_minor != position_available(&t.position) ||
                o->funds.bonus.funds_minor != shown_bonus(&t))) {
        fail(w, r, "it reports a wrong balance");
    }
    if (c->type == COMMAND_CLAIM && t.sharded) {
        w->counts[COUNT_CLAIM]++;
        if (!slice_equal(o->payload, (struct slice){&s->owner, 1})) {
            fail(w, r, "the claim reports a wrong owner");
        }
    }
    w->counts[COUNT_REOPENED_PAYMENT] +=
        booked && c->type == COMMAND_REVERSAL && slice_is(c->original, s->staff_refund_id);
    w->counts[COUNT_HANDOVER] += booked && c->type == COMMAND_HANDOVER;
    w->counts[COUNT_ADOPTION] += booked && c->type == COMMAND_MERGE;
    w->counts[COUNT_PLAY] += booked && c->type == COMMAND_PLAY;
    w->counts[COUNT_PAYMENT_EVENT] += booked && c->type == COMMAND_PAYMENT;
    w->counts[COUNT_ROUND_VOID] += booked && c->type == COMMAND_ROUND_VOID;
    w->counts[COUNT_SETTLE] += booked && c->type == COMMAND_SETTLE;
    w->counts[COUNT_FINAL_SETTLE] += booked && c->type == COMMAND_SETTLE_FINAL;
    w->counts[COUNT_SPINS_WIN] += booked && c->spins.len > 0 && s->bonus != 0;
    w->counts[COUNT_LOST_DEPOSIT] += booked && s->linked && c->type == COMMAND_CHARGEBACK;
    w->counts[COUNT_LOCKED] += expected == VERDICT_WITHDRAWALS_LOCKED;
    w->counts[COUNT_CONFIRMATION_WAITING] += expected == VERDICT_CONFIRMATION_WAITING;
    w->counts[COUNT_COMPLIANCE_LOCK] += expected == VERDICT_COMPLIANCE_LOCK;
    w->counts[COUNT_BREAK] += expected == VERDICT_APPLIED && (c->sets & SET_LAPSES);
    w->counts[COUNT_WELCOME_OFFER] += booked && c->type == COMMAND_FREE_ROUNDS;
    w->counts[COUNT_SPIN_SETTLE] += booked && c->type == COMMAND_SETTLE && s->bonus != 0;
    w->counts[COUNT_APPROVAL] += booked && c->type == COMMAND_APPROVE;
    w->counts[COUNT_WIN_RELEASE] += booked && c->type == COMMAND_WIN_RELEASE;
    w->counts[COUNT_EARLY_WIN] += t.has_sequel;
    w->counts[COUNT_VERSION] += booked && c->type == COMMAND_RESOLVE;
    w->counts[COUNT_OUTDATED_VIEW] += expected == VERDICT_PLAYER_CHANGED;
    w->counts[COUNT_RECORDS_KEPT] += expected == VERDICT_APPLIED && (c->sets & SET_KEEP_RECORDS);
    w->counts[COUNT_WAITING_BLOCK] +=
        expected == VERDICT_APPLIED && s->excluded && c->status == PLAYER_BLOCKED;
    w->counts[COUNT_REFUSED_ENTRY] += tracked->kind == &story_refused &&
                                      c->type == COMMAND_PAYMENT &&
                                      c->payload.base[0] == PAYMENT_REFUNDED;
    w->counts[COUNT_PAIRED_REPORT] += tracked->kind == &story_paired && o->has_record &&
                                      !slice_equal(o->record.principal, c->principal);
    w->counts[COUNT_REPLACED_VOID] +=
        booked && tracked->kind == &story_voided && c->type == COMMAND_PLAY;
}

bool stories_applied(struct world *w, struct node *n, struct slice command, struct slice outcome)
{
    struct command c;
    struct outcome o;
    struct fault fault;

    if (command_decode(command.base, command.len, &c, &fault) != 0 ||
        c.origin - FIRST_ORIGIN >= request_count(w) ||
        outcome_decode(outcome.base, outcome.len, &o, &fault) != 0) {
        return false;
    }
    struct application a = {c.origin - FIRST_ORIGIN, hash_of(outcome),
                            machine_sequence(n->machine)};
    struct request *r = request_at(w, a.request);

    if (c.type == COMMAND_SHARD_UPDATE && w->stories->map_origin == 0) {
        w->stories->map_origin = c.origin;
    }
    r->applied = true;
    check_denial(w, r);
    /* A preview is no turn of its story, so later checks find whatever else it has changed. */
    if (c.dry_run && a.head_seq != w->check->n_ledger) {
        fail(w, r, "its preview has booked a record");
    }
    if (c.type == COMMAND_WITHDRAW_CONFIRM && o.verdict == VERDICT_DEFERRED &&
        tracked_at(w, r->story)->kind == &story_payout) {
        struct turn t = turn_of(w, n, &tracked_at(w, r->story)->story, &c, &o);

        story_payout_defer(&t);
    }
    /* A play does not show whether its rejection was recorded. */
    if (!c.dry_run && !episode_postpones(&o) &&
        (o.verdict != VERDICT_ROLLED_BACK || w->check->phase == CLUSTER_OPEN)) {
        check_command(w, n, r, &c, &o);
    }
    bytes_append(&w->stories->applications, &a, sizeof a);
    return true;
}
