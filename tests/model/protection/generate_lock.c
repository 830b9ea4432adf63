/* Withdrawal locks, by staff with and without the scope compliance. */
#include "tests/model/generate.h"

/* Makes c the creation of the key if that does not exist yet, and returns true then. */
static bool hire(struct generator *g, struct command *c, struct slice name, unsigned scopes)
{
    static const uint8_t secret_hash[SECRET_HASH_BYTES] = {1};
    const struct table_key key = table_key1(name);
    struct bytes rights = {0};

    if (((const struct m_key *)table_at(&g->model.keys, &key))->rights.scoped) {
        return false;
    }
    rights_append(&(struct rights){.scoped = true, .scopes = (uint16_t)scopes}, &rights);
    c->type = COMMAND_KEY_CREATE;
    c->name = c->principal = name;
    c->role = ROLE_PLATFORM;
    c->secret_hash = secret_hash;
    c->rights = generator_bytes(g, rights.base, rights.len);
    bytes_release(&rights);
    return true;
}

void generator_lock(struct generator *g, struct command *c)
{
    if (g->level_5 && generator_percent(g, 70)) {
        const bool complies = generator_percent(g, 50);
        const struct slice who = slice_of(complies ? "officer" : "helper");

        if (hire(g, c, who, complies ? SCOPE_COMPLIANCE : SCOPE_PLAYERS)) {
            return;
        }
        c->by[c->n_by++] = (struct actor){who, who, who, who, .role = ROLE_PLATFORM};
    }
    c->player = generator_player(g);
    if (g->model.level >= FEATURE_LEVEL_6 && c->n_by > 0 &&
        model_player(&g->model, c->player)->locked_by_compliance && generator_percent(g, 30)) {
        c->sets = SET_STATUS;
        c->status = PLAYER_CLOSED;
        return;
    }
    c->sets = SET_WITHDRAWALS_LOCKED;
    c->withdrawals_locked = generator_percent(g, 30);
    c->reason = slice_of("review");
}
