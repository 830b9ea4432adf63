/* Lines that change players, providers, gateways and keys. */

#include "statemachine/types/dialect/settings.h"
#include "tests/scenarios/run.h"

static bool enough(struct run *r, const struct words *w, int need)
{
    return w->n_command >= need || run_fail(r, "'%s' needs %d words", w->word[0], need);
}

/* state PLAYER active|blocked|self_excluded [for|old_for SECONDS]: from now on, by the machine's
 * clock; old_for: as in logs in which a self-exclusion ended a block */
bool run_state(struct run *r, struct words *w, struct command *c)
{
    if (!enough(r, w, 3)) {
        return false;
    }
    c->type = COMMAND_PLAYER_UPDATE;
    c->player = slice_of(w->word[1]);
    c->sets = SET_STATUS;
    if (w->n_command == 4) {
        c->sets |= strcmp(w->word[3], "erase") == 0 ? SET_ERASE : SET_KEEP_RECORDS;
    }
    if (w->n_command == 5) {
        c->until_ms = r->memory.time_ms + 1 + 1000 * strtoull(w->word[4], NULL, 10);
    }
    if (w->n_command == 5 && strcmp(w->word[3], "since") == 0) {
        c->until_ms = r->memory.time_ms - 1000 * strtoull(w->word[4], NULL, 10);
    }
    if (player_status_parse(slice_of(w->word[2]), &c->status) != 0) {
        return run_fail(r, "'%s' is no state", w->word[2]);
    }
    if (c->until_ms != 0 && c->status == PLAYER_SELF_EXCLUDED &&
        strcmp(w->word[3], "old_for") != 0) {
        c->sets |= SET_KEEPS_BLOCK;
    }
    return true;
}

/* remind PLAYER SECONDS */
bool run_remind(struct run *r, struct words *w, struct command *c)
{
    if (!enough(r, w, 3)) {
        return false;
    }
    c->type = COMMAND_PLAYER_UPDATE;
    c->player = slice_of(w->word[1]);
    c->sets = SET_REMINDER;
    c->reminder_s = (uint32_t)strtoul(w->word[2], NULL, 10);
    return true;
}

bool run_limit_list(struct run *r, struct words *w, int at, struct command *c)
{
    for (; at + 3 < w->n_command && c->n_limits < LIMIT_CHANGES_MAX; at += 5) {
        struct limit_change *l = &c->limits[c->n_limits++];

        *l = (struct limit_change){.currency = slice_of(w->word[at + 2])};
        l->none = strcmp(w->word[at + 3], "none") == 0;
        if (limit_kind_parse(slice_of(w->word[at]), &l->kind) != 0 ||
            limit_period_parse(slice_of(w->word[at + 1]), &l->period) != 0) {
            return run_fail(r, "'%s %s' is no limit", w->word[at], w->word[at + 1]);
        }
        if (!l->none && !run_amount(r, w->word[at + 3], &l->amount)) {
            return false;
        }
        if (at + 5 < w->n_command && strcmp(w->word[at + 5], "operator") == 0) {
            l->set_by = SET_BY_OPERATOR;
            at += 2;
        }
    }
    return true;
}

/* limit PLAYER KIND PERIOD CODE AMOUNT|none [by operator] [; KIND PERIOD CODE AMOUNT ...] */
bool run_limit(struct run *r, struct words *w, struct command *c)
{
    c->type = COMMAND_PLAYER_UPDATE;
    c->player = slice_of(w->word[1]);
    return enough(r, w, 6) && run_limit_list(r, w, 2, c);
}

/* password PLAYER HASH */
bool run_password(struct run *r, struct words *w, struct command *c)
{
    if (!enough(r, w, 3)) {
        return false;
    }
    c->type = COMMAND_PASSWORD_SET;
    c->player = slice_of(w->word[1]);
    c->password_hash = slice_of(w->word[2]);
    return true;
}

/* `a,b,c` or `all`: the commas become the ends of words. */
static uint8_t split(char *text, struct slice *list, uint8_t most)
{
    char *save = NULL, *at;
    uint8_t n = 0;

    if (strcmp(text, "all") == 0) {
        return 0;
    }
    for (at = strtok_r(text, ",", &save); at != NULL && n < most; at = strtok_r(NULL, ",", &save)) {
        list[n++] = slice_of(at);
    }
    return n;
}

/* The policies of level 2. */
static bool read_rule(struct run *r, const char *name, const char *value, struct command *c)
{
    const char *colon = strchr(value, ':');
    bool yes = strcmp(value, "yes") == 0;

    if (strcmp(name, "settlement") == 0) {
        c->sets |= SET_SETTLEMENT;
        return settlement_parse(slice_of(value), &c->settlement) == 0;
    }
    if (strcmp(name, "max_win") == 0 && colon != NULL) {
        c->sets |= SET_MAX_WINS;
        c->n_max_wins = 1;
        c->max_wins[0] = (struct limit_change){.currency = {value, (size_t)(colon - value)}};
        return run_amount(r, colon + 1, &c->max_wins[0].amount);
    }
    if (strcmp(name, "max_loss") == 0 && colon != NULL) {
        c->sets |= SET_MAX_LOSSES;
        c->n_max_losses = 1;
        c->max_losses[0] = (struct limit_change){.currency = {value, (size_t)(colon - value)}};
        return run_amount(r, colon + 1, &c->max_losses[0].amount);
    }
    if (strcmp(name, "require_session") == 0) {
        c->sets |= SET_REQUIRE_SESSION;
        c->require_session = yes;
    } else if (strcmp(name, "allow_adjust") == 0) {
        c->sets |= SET_DENY_ADJUST;
        c->deny_adjust = !yes;
    } else if (strcmp(name, "silent_losses") == 0) {
        c->sets |= SET_SILENT_LOSSES;
        c->silent_losses = yes;
    } else if (strcmp(name, "review_settles") == 0) {
        c->sets |= SET_REVIEW_SETTLES;
        c->review_settles = yes;
    } else if (strcmp(name, "shared_ids") == 0) {
        c->sets |= SET_SHARED_IDS;
        c->shared_ids = yes;
    } else {
        return false;
    }
    return yes || strcmp(value, "no") == 0;
}

/* policy provider|gateway NAME [ids SCOPE] [shortfall S] [currencies A,B|all] [rate N] [from
 * CIDR,..|all] [disabled yes|no] */
bool run_policy(struct run *r, struct words *w, struct command *c)
{
    int at;

    if (!enough(r, w, 5) || role_parse(slice_of(w->word[1]), &c->role) != 0) {
        return run_fail(r, "a policy is: policy ROLE NAME WHAT HOW ...");
    }
    c->type = COMMAND_PRINCIPAL_UPDATE;
    c->name = slice_of(w->word[2]);
    if (w->n_command % 2 == 0) {
        return run_fail(r, "'%s' says nothing of how", w->word[w->n_command - 1]);
    }
    for (at = 3; at + 1 < w->n_command; at += 2) {
        const char *name = w->word[at], *value = w->word[at + 1];
        char *text = w->text + (value - w->text);
        bool known = true;

        if (strcmp(name, "shortfall") == 0) {
            c->sets |= SET_SHORTFALL;
            known = shortfall_parse(slice_of(value), &c->shortfall) == 0;
        } else if (strcmp(name, "ids") == 0) {
            c->sets |= SET_IDS_SCOPE;
            known = ids_scope_parse(slice_of(value), &c->ids_scope) == 0;
        } else if (strcmp(name, "rate") == 0) {
            c->sets |= SET_RATE;
            c->rate_per_s = (uint32_t)strtoul(value, NULL, 10);
        } else if (strcmp(name, "disabled") == 0) {
            c->sets |= SET_DISABLED;
            c->disabled = strcmp(value, "yes") == 0;
            known = c->disabled || strcmp(value, "no") == 0;
        } else if (strcmp(name, "dialect") == 0) {
            struct dialect_change change = {.to = {.name = slice_of(value), .deadline_ms = 1000}};

            bytes_clear(&r->payload);
            dialect_change_encode(&change, &r->payload);
            c->payload = (struct slice){(const char *)r->payload.base, r->payload.len};
        } else if (strcmp(name, "currencies") == 0) {
            c->sets |= SET_CURRENCIES;
            c->n_currencies = split(text, c->currencies, CURRENCIES_PER_PLAYER);
        } else if (strcmp(name, "from") == 0) {
            c->sets |= SET_IP_ALLOW;
            c->n_ip_allow = split(text, c->ip_allow, IP_ALLOW_MAX);
        } else {
            known = read_rule(r, name, value, c);
        }
        if (!known) {
            return run_fail(r, "no %s is called '%s'", name, value);
        }
    }
    return true;
}

/* update PLAYER [frozen yes|no] [currencies A,B|all] [zone NAME] [rule_set ID|none] */
bool run_update(struct run *r, struct words *w, struct command *c)
{
    if (w->n_command < 4 || w->n_command % 2 != 0) {
        return run_fail(r, "expected: update PLAYER FIELD VALUE ...");
    }
    c->type = COMMAND_PLAYER_UPDATE;
    c->player = slice_of(w->word[1]);
    for (int at = 2; at < w->n_command; at += 2) {
        const char *name = w->word[at], *value = w->word[at + 1];

        if (strcmp(name, "frozen") == 0) {
            c->sets |= SET_FROZEN;
            c->frozen = strcmp(value, "yes") == 0;
        } else if (strcmp(name, "withdrawals_locked") == 0) {
            c->sets |= SET_WITHDRAWALS_LOCKED;
            c->withdrawals_locked = strcmp(value, "yes") == 0;
        } else if (strcmp(name, "currencies") == 0) {
            c->sets |= SET_CURRENCIES;
            c->n_currencies =
                split(w->text + (value - w->text), c->currencies, CURRENCIES_PER_PLAYER);
        } else if (strcmp(name, "name") == 0) {
            c->sets |= SET_METADATA;
            c->metadata_storage = (struct metadata_builder){0};
            if (strcmp(value, "none") != 0) {
                metadata_add(&c->metadata_storage, slice_of(name), slice_of(value));
                c->metadata = metadata_packed(&c->metadata_storage);
            }
        } else if (name[0] == '.') {
            if ((c->sets & SET_METADATA) == 0) {
                c->metadata_storage = (struct metadata_builder){0};
            }
            c->sets |= SET_METADATA;
            metadata_add(&c->metadata_storage, slice_of(name + 1),
                         slice_of(strcmp(value, "none") == 0 ? "" : value));
            c->metadata = metadata_packed(&c->metadata_storage);
        } else if (strcmp(name, "rule_set") == 0) {
            c->sets |= SET_RULE_SET;
            c->rule_set = slice_of(strcmp(value, "none") == 0 ? NULL : value);
        } else if (strcmp(name, "zone") == 0 &&
                   zone_rules_compile(slice_of(value), &r->zone) == 0) {
            c->sets |= SET_TIME_ZONE;
            c->time_zone = slice_of(r->zone.name);
            c->zone_rules = (struct slice){r->zone.rules, r->zone.rules_len};
        } else {
            return run_fail(r, "cannot set '%s' to '%s'", name, value);
        }
    }
    return true;
}

/* disable KEY, enable KEY */
bool run_key_switch(struct run *r, struct words *w, struct command *c)
{
    c->type = COMMAND_KEY_UPDATE;
    c->name = slice_of(w->word[1]);
    c->disabled = strcmp(w->word[0], "disable") == 0;
    return enough(r, w, 2);
}

/* asks WHAT [SUBJECT]: what is put down before it is done */
bool run_asks(struct run *r, struct words *w, struct command *c)
{
    if (!enough(r, w, 2)) {
        return false;
    }
    c->type = COMMAND_ACTION;
    c->id = slice_of(w->word[1]);
    c->name = slice_of(w->n_command > 2 ? w->word[2] : NULL);
    return true;
}

bool run_as(struct words *w, struct actor *by)
{
    if (w->n_command < 3 || strcmp(w->word[0], "as") != 0) {
        return false;
    }
    *by = (struct actor){
        .principal = slice_of(w->word[1]),
        .key = slice_of(w->word[1]),
        .address = slice_of("10.0.0.1"),
        .request = slice_of("request"),
        .role = ROLE_OPERATOR,
        .node = 1,
    };
    w->n_command -= 2;
    memmove(w->word, w->word + 2, (size_t)w->n_command * sizeof w->word[0]);
    return true;
}
