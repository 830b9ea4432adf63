/* The linked accounts of one person. Each player has the number of its person, and the place in
 * that person's list; nothing else is kept. */
#include <sys/param.h>

#include "tests/model/bonus/rules.h"
#include "tests/model/protection/rules.h"
#include "tests/model/staff/rules.h"

/* A self-exclusion as it stands now. */
struct bar {
    uint64_t until_ms; /* 0: there is none; UINT64_MAX: it is permanent */
    bool awaits_return;
    bool is_break; /* below level 7, only one that is just being set */
    uint32_t return_wait_s;
};

struct accounts model_accounts(struct model *m, struct slice player)
{
    const uint64_t person = model_player(m, player)->person;
    struct accounts all = {.names = {player}, .n = person == 0};

    for (size_t i = 0; person != 0 && i < m->players.n; i++) {
        const struct m_player *p = m->players.list[i]->object;

        if (p->person == person) {
            all.names[p->place] = table_part(m->players.list[i], 0);
            all.n++;
        }
    }
    return all;
}

static void make_person(struct model *m, const struct accounts *all)
{
    m->n_persons++;
    for (unsigned i = 0; i < all->n; i++) {
        model_player(m, all->names[i])->person = all->n > 1 ? m->n_persons : 0;
        model_player(m, all->names[i])->place = i;
    }
}

static bool are_linked(struct model *m, struct slice a, struct slice b)
{
    return slice_equal(a, b) || (model_player(m, a)->person != 0 &&
                                 model_player(m, a)->person == model_player(m, b)->person);
}

enum verdict model_check_link(struct model *m, const struct command *c)
{
    if (c->same_person_as.len == 0 || are_linked(m, c->player, c->same_person_as)) {
        return VERDICT_APPLIED;
    }
    if (!model_player(m, c->same_person_as)->exists) {
        return VERDICT_UNKNOWN_ACCOUNT;
    }
    const struct accounts others = model_accounts(m, c->same_person_as);

    for (unsigned i = 0; c->type == COMMAND_PLAYER_CREATE && i < others.n; i++) {
        const struct m_player *p = model_player(m, others.names[i]);

        if (p->frozen || model_status(m, p) != PLAYER_ACTIVE) {
            return VERDICT_PERSON_RESTRICTED;
        }
    }
    return model_accounts(m, c->player).n + others.n > PERSON_ACCOUNTS_MAX
               ? VERDICT_TOO_MANY_ACCOUNTS
               : VERDICT_APPLIED;
}

/* The strictest of the accounts' exclusions. One whose return is requested lasts until then. */
static struct bar bar_of(struct model *m, const struct slice *names, unsigned n)
{
    struct bar bar = {.is_break = true};

    for (unsigned i = 0; i < n; i++) {
        const struct m_player *p = model_player(m, names[i]);

        if (model_status(m, p) != PLAYER_SELF_EXCLUDED) {
            continue;
        }
        if (p->until_ms == 0) {
            return (struct bar){.until_ms = UINT64_MAX};
        }
        bar.is_break &= p->only_breaks;
        bar.until_ms = MAX(bar.until_ms, p->returns_at_ms != 0 ? p->returns_at_ms : p->until_ms);
        if (p->awaits_return && p->returns_at_ms == 0) {
            bar.awaits_return = true;
            bar.return_wait_s = MAX(bar.return_wait_s, p->return_wait_s);
        }
    }
    return bar;
}

/* `update` is what `c` does to another account. */
static void write_action(struct model *m, const struct command *c, struct command *update)
{
    model_revise(m, update->player);
    if (c->n_by > 0) {
        update->by[update->n_by++] = c->by[0];
        update->origin = m->n_actions > 0 ? ~load_le64(m->actions[m->n_actions - 1].hash) : ~0ULL;
        model_write_action(m, update, &(struct outcome){.verdict = VERDICT_APPLIED});
    }
}

static void copy_bar(struct model *m, const struct command *c, struct slice source, struct bar bar,
                     struct slice account)
{
    const struct bar own = bar_of(m, &account, 1);
    struct m_player *p = model_player(m, account);

    if (m->level_7 && !bar.is_break && bar.until_ms != UINT64_MAX) {
        bar.awaits_return |= model_terms(m, p).return_on_request;
        bar.return_wait_s = MAX(bar.return_wait_s, model_terms(m, p).return_wait_s);
    }
    const bool is_stricter = bar.until_ms > own.until_ms || bar.awaits_return > own.awaits_return ||
                             bar.return_wait_s > own.return_wait_s;

    if (!is_stricter || own.until_ms == UINT64_MAX) {
        return;
    }
    const bool ends = bar.until_ms != UINT64_MAX, lapses = bar.is_break && !own.awaits_return;
    struct command copy = {
        COMMAND_PLAYER_UPDATE,          .player = account,
        .same_person_as = source,       .sets = SET_STATUS | (lapses ? SET_LAPSES : 0),
        .status = PLAYER_SELF_EXCLUDED, .until_ms = ends ? MAX(bar.until_ms, own.until_ms) : 0};

    if (own.until_ms == 0 || !ends) {
        const uint64_t block_until_ms = model_until(m, p);

        p->block_comes_back = ends && model_status(m, p) == PLAYER_BLOCKED;
        p->block_until_ms = block_until_ms;
    }
    /* A new exclusion withdraws a request to return, and the account's own terms apply again. */
    const bool awaited = own.until_ms != 0 && p->awaits_return && !lapses;

    p->return_wait_s = MAX(awaited ? p->return_wait_s : 0, bar.return_wait_s);
    p->awaits_return = ends && (awaited || bar.awaits_return);
    p->only_breaks = m->level_7 && lapses && (p->only_breaks || own.until_ms == 0);
    p->has_own_terms |= p->awaits_return;
    p->returns_at_ms = 0;
    p->status = PLAYER_SELF_EXCLUDED;
    p->until_ms = copy.until_ms;
    model_set_controls(m, &copy);
    model_forfeit_all(m, &copy);
    write_action(m, c, &copy);
}

static void copy_to_all(struct model *m, const struct command *c, struct slice source,
                        struct bar bar, const struct accounts *all)
{
    for (unsigned i = 0; i < all->n; i++) {
        copy_bar(m, c, source, bar, all->names[i]);
    }
}

static void link_accounts(struct model *m, const struct command *c, const struct accounts *own)
{
    struct accounts all = model_accounts(m, c->same_person_as);
    const struct bar theirs = bar_of(m, all.names, all.n);

    write_action(m, c,
                 &(struct command){COMMAND_PLAYER_UPDATE, .player = c->same_person_as,
                                   .same_person_as = c->player, .sets = SET_PERSON});
    copy_to_all(m, c, c->player, bar_of(m, own->names, own->n), &all);
    copy_to_all(m, c, c->same_person_as, theirs, own);
    for (unsigned i = 0; i < own->n; i++) {
        all.names[all.n++] = own->names[i];
    }
    make_person(m, &all);
}

void model_update_person(struct model *m, const struct command *c)
{
    const struct accounts own = model_accounts(m, c->player);
    struct accounts rest = {.n = 0};

    if (c->status == PLAYER_SELF_EXCLUDED) {
        const struct bar bar = c->sets & SET_LAPSES ? (struct bar){c->until_ms, .is_break = true}
                                                    : bar_of(m, &c->player, 1);

        copy_to_all(m, c, c->player, bar, &own);
    }
    if (c->same_person_as.len > 0 && !are_linked(m, c->player, c->same_person_as)) {
        link_accounts(m, c, &own);
    }
    if (c->same_person_as.len == 0 && (c->sets & SET_PERSON)) {
        for (unsigned i = 0; i < own.n; i++) {
            rest.names[rest.n] = own.names[i];
            rest.n += !slice_equal(own.names[i], c->player);
        }
        model_player(m, c->player)->person = 0;
        make_person(m, &rest);
    }
}
