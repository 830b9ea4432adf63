/* Links the accounts of one person; person.h has the contract.
 *
 * A person who has excluded themselves must not be able to play on through another account. Florin
 * does not find such accounts itself: a link exists only because a caller has named it.
 *
 * Linking two accounts joins their persons, up to PERSON_ACCOUNTS_MAX accounts in all. Unlinking
 * takes out one account, and leaves every copied exclusion in force, so it cannot be used to end
 * one. A block or a freeze is not copied.
 *
 * Only accounts on the same shard can be linked. If a person also has an account on another shard,
 * the platform must send the self-exclusion to that account too. An existing account can be linked
 * to a restricted person, and then gets that person's exclusion. From level 7, a copy also takes
 * the terms of return of the account's own rule set, if those are stricter. These terms say whether
 * the player must ask to return, and how long the player must then wait. */
#include "statemachine/features/protection/person.h"

#include <assert.h>
#include <sys/param.h>

#include "statemachine/features/protection/status.h"
#include "statemachine/rules/hooks_bonus.h"
#include "statemachine/state/profile.h"

#define PERMANENT UINT64_MAX

/* What is left of a self-exclusion; all zero without one. */
struct span {
    uint64_t until_ms;
    bool on_request; /* it lasts beyond until_ms, until a return is requested and waited for */
    uint32_t return_wait_s;
    bool is_exclusion; /* false if the span consists only of breaks */
};

static struct span span_of(const struct state *s, struct slice account)
{
    struct protection protection;
    const struct exclusion *e = &protection.exclusion;
    struct player p;

    NEED(state_player, s, account, &p);
    TRY(state_protection, s, account, &protection);
    if (player_status_if_open(&p, s->clock_ms) != PLAYER_SELF_EXCLUDED) {
        return (struct span){0};
    }
    if (p.until_ms != 0) { /* the exclusion lapses, or the return has been requested */
        return (struct span){.until_ms = p.until_ms, .is_exclusion = !p.is_break};
    }
    return e->on_request ? (struct span){e->until_ms, true, e->return_wait_s, true}
                         : (struct span){.until_ms = PERMANENT, .is_exclusion = true};
}

static struct span span_longest(struct span a, struct span b)
{
    if (a.until_ms == PERMANENT || b.until_ms == PERMANENT) {
        return (struct span){.until_ms = PERMANENT, .is_exclusion = true};
    }
    return (struct span){MAX(a.until_ms, b.until_ms), a.on_request || b.on_request,
                         MAX(a.return_wait_s, b.return_wait_s), a.is_exclusion || b.is_exclusion};
}

static struct span longest_of(const struct state *s, const struct person *person)
{
    struct span longest = {0};

    for (unsigned i = 0; i < person->n_accounts; i++) {
        longest = span_longest(longest, span_of(s, slice_of(person->accounts[i])));
    }
    return longest;
}

/* Begins an update that `c` makes to another account, because of the account `cause`. */
static void begin_update(struct command *update, const struct command *c, struct slice cause)
{
    command_init(update);
    update->type = COMMAND_PLAYER_UPDATE;
    update->same_person_as = cause;
    update->n_by = c->n_by;
    memcpy(update->by, c->by, c->n_by * sizeof *c->by);
}

/* Gives such an update its audit event, and raises its account's revision. Each audit event needs
 * an origin of its own, which the hash of the previous event provides. */
static void write_event(struct state *s, struct command *update)
{
    TRY(state_raise_revision, s, update->player);
    if (update->n_by > 0) {
        update->origin = ~load_le64(s->actions.hash);
        rules_write_action(s, update, &(struct decision){.verdict = VERDICT_APPLIED});
    }
}

/* Applies `copy`, an update that extends its player's exclusion to `span`. */
static void exclude(struct state *s, struct command *copy, struct span span)
{
    const struct terms terms = {.return_on_request = span.on_request,
                                .return_wait_s = span.return_wait_s};
    struct protection protection;
    struct player p;

    NEED(state_player, s, copy->player, &p);
    const bool has_row = TRY(state_protection, s, copy->player, &protection);

    status_change(s, &p, &protection.exclusion, copy, terms);
    if (has_row || span.on_request) {
        state_put_protection(s, copy->player, &protection);
    }
    state_end_sessions(s, copy->player, &p);
    state_put_player(s, copy->player, &p);
    bonus_forfeit_all(s, copy->player, "self-exclusion");
    write_event(s, copy);
}

/* The span that `account` gets from a copied exclusion. It has the stricter terms of return of the
 * source and of the account's own rule set. A break is copied unchanged. */
static struct span span_for(const struct state *s, struct span span, struct slice account)
{
    struct protection protection;

    if (!span.is_exclusion || is_legacy(s, LEGACY_COPIES_TERMS)) {
        return span;
    }
    TRY(state_protection, s, account, &protection);
    const struct terms terms = protection_terms_at(&protection, s->clock_ms);

    return span_longest(span, (struct span){0, terms.return_on_request, terms.return_wait_s, true});
}

/* Copies the exclusion of account `source` to each of the person's accounts whose own exclusion
 * does not already cover it. An account that has to request its return must still do so after a
 * break is copied to it. */
static void cover(struct state *s, const struct command *c, const struct person *person,
                  struct slice source, struct span span)
{
    struct command copy;

    begin_update(&copy, c, source);
    copy.status = PLAYER_SELF_EXCLUDED;
    for (unsigned i = 0; i < person->n_accounts; i++) {
        copy.player = slice_of(person->accounts[i]);
        const struct span own = span_of(s, copy.player),
                          both = span_longest(own, span_for(s, span, copy.player));

        if (both.until_ms == own.until_ms && both.on_request == own.on_request &&
            both.return_wait_s == own.return_wait_s) {
            continue;
        }
        copy.until_ms = both.until_ms == PERMANENT ? 0 : both.until_ms;
        copy.sets = SET_STATUS | (!span.is_exclusion && !both.on_request ? SET_LAPSES : 0) |
                    (copy.until_ms != 0 ? SET_KEEPS_BLOCK : 0);
        exclude(s, &copy, both);
    }
}

void person_spread_exclusion(struct state *s, const struct command *c)
{
    struct person person;

    if (TRY(state_person, s, c->player, &person) && !MUTANT(s, MUTANT_EXCLUDE_ONE)) {
        cover(s, c, &person, c->player,
              c->sets & SET_LAPSES ? (struct span){.until_ms = c->until_ms}
                                   : span_of(s, c->player));
    }
}

static bool has_account(const struct person *person, struct slice account)
{
    for (unsigned i = 0; i < person->n_accounts; i++) {
        if (slice_is(account, person->accounts[i])) {
            return true;
        }
    }
    return false;
}

static bool is_restricted(const struct state *s, const struct person *person)
{
    struct player p;

    for (unsigned i = 0; i < person->n_accounts; i++) {
        NEED(state_player, s, slice_of(person->accounts[i]), &p);
        if (p.frozen || player_status_if_open(&p, s->clock_ms) != PLAYER_ACTIVE) {
            return true;
        }
    }
    return false;
}

enum verdict person_check_link(const struct state *s, const struct command *c)
{
    struct person own, other;
    struct player p;

    if (c->same_person_as.len == 0) {
        return VERDICT_APPLIED;
    }
    TRY(state_person, s, c->player, &own);
    if (has_account(&own, c->same_person_as)) {
        return VERDICT_APPLIED;
    }
    if (!TRY(state_player, s, c->same_person_as, &p)) {
        return VERDICT_UNKNOWN_ACCOUNT;
    }
    TRY(state_person, s, c->same_person_as, &other);
    if (c->type == COMMAND_PLAYER_CREATE && is_restricted(s, &other)) {
        return VERDICT_PERSON_RESTRICTED;
    }
    return own.n_accounts + other.n_accounts > PERSON_ACCOUNTS_MAX ? VERDICT_TOO_MANY_ACCOUNTS
                                                                   : VERDICT_APPLIED;
}

static void unlink_account(struct state *s, struct slice account, const struct person *person)
{
    struct person parts[2] = {{.n_accounts = 0}, {.n_accounts = 0}};

    for (unsigned i = 0; i < person->n_accounts; i++) {
        struct person *part = &parts[slice_is(account, person->accounts[i])];

        memcpy(part->accounts[part->n_accounts++], person->accounts[i], sizeof *part->accounts);
    }
    state_put_person(s, &parts[0]);
    state_put_person(s, &parts[1]);
}

void person_share_exclusions(struct state *s, const struct command *c)
{
    struct person own, other;

    TRY(state_person, s, c->player, &own);
    TRY(state_person, s, c->same_person_as, &other);
    const struct span of_other = longest_of(s, &other);

    cover(s, c, &other, c->player, longest_of(s, &own));
    cover(s, c, &own, c->same_person_as, of_other);
}

void person_change_link(struct state *s, const struct command *c)
{
    struct person own, other;
    const bool is_linked = TRY(state_person, s, c->player, &own);

    if (c->same_person_as.len == 0 && is_linked) {
        unlink_account(s, c->player, &own);
    }
    if (c->same_person_as.len == 0 || has_account(&own, c->same_person_as)) {
        return;
    }
    TRY(state_person, s, c->same_person_as, &other);
    assert(own.n_accounts + other.n_accounts <= PERSON_ACCOUNTS_MAX);
    struct command named;

    begin_update(&named, c, c->player);
    named.player = c->same_person_as;
    named.sets = SET_PERSON;
    write_event(s, &named);
    person_share_exclusions(s, c);
    memcpy(other.accounts[other.n_accounts], own.accounts, own.n_accounts * sizeof *own.accounts);
    other.n_accounts += own.n_accounts;
    state_put_person(s, &other);
}
