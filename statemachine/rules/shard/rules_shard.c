#include "statemachine/rules/shard/rules_shard.h"

#include "statemachine/state/state_shard.h"
#include "statemachine/store/scan.h"
#include "statemachine/types/texts.h"
#include "statemachine/state/state_dialect.h"
#include "statemachine/rules/staff/rules_sign_on.h"

typedef int visit_fn(struct state *s, struct slice name, struct fault *fault);

/* Copies the names first, because nothing may be written during a scan. */
static int each_name(struct state *s, enum store_table table, visit_fn *visit, struct fault *fault)
{
    struct bytes names = {0};
    struct slice name, value;
    struct scan scan;
    int rc;

    scan_open(&scan, &s->layers, table);
    while ((rc = scan_next(&scan, &name, &value, fault)) == 1) {
        text_append(&names, name);
    }
    scan_close(&scan);
    for (struct cursor in = cursor_of(names.base, names.len); rc == 0 && in.left > 0;) {
        rc = visit(s, text_take(&in), fault);
    }
    bytes_release(&names);
    return rc;
}

static int publish_currency(struct state *s, struct slice name, struct fault *fault)
{
    return state_publish(s, CATALOGUE_CURRENCY, name, fault);
}

static int publish_principal(struct state *s, struct slice name, struct fault *fault)
{
    return state_publish(s, CATALOGUE_PRINCIPAL, name, fault) != 0
               ? -1
               : state_publish(s, CATALOGUE_DIALECT, name, fault);
}

static int publish_key(struct state *s, struct slice name, struct fault *fault)
{
    return state_publish(s, CATALOGUE_KEY, name, fault);
}

static int publish_rule_set(struct state *s, struct slice name, struct fault *fault)
{
    return state_publish(s, CATALOGUE_RULE_SET, name, fault);
}

static int publish_weights(struct state *s, struct slice name, struct fault *fault)
{
    return state_publish(s, CATALOGUE_WEIGHTS, name, fault);
}

static int publish_change(struct state *s, const struct command *c, struct fault *fault)
{
    switch (c->type) {
    case COMMAND_CURRENCY_CREATE:
        return publish_currency(s, c->name, fault);
    case COMMAND_WEIGHTS_CREATE:
        return publish_weights(s, c->name, fault);
    case COMMAND_RULE_SET_CREATE:
        return publish_rule_set(s, c->name, fault);
    case COMMAND_PRINCIPAL_CREATE:
    case COMMAND_PRINCIPAL_UPDATE:
        return publish_principal(s, c->name, fault);
    case COMMAND_KEY_CREATE: /* these may have created the principal */
    case COMMAND_SSO_LINK:
        return publish_principal(s, c->principal, fault) != 0 ? -1 : publish_key(s, c->name, fault);
    case COMMAND_KEY_UPDATE:
    case COMMAND_SIGN_ON:
    case COMMAND_SIGN_OUT:
        return publish_key(s, c->name, fault);
    default:
        return 0;
    }
}

/* Redeliveries of the unallocated payments from before sharding must keep coming here. */
static int place_payees(struct state *s, struct fault *fault)
{
    char buffer[STORE_KEY_MAX];
    struct slice prefix = unallocated_key(slice_of(""), slice_of(""), buffer), key, value;
    struct unallocated payment;
    struct bytes payees = {0};
    struct scan scan;
    int rc;

    scan_open(&scan, &s->layers, TABLE_DIALECT);
    while ((rc = scan_next(&scan, &key, &value, fault)) == 1) {
        if (key.base[0] != prefix.base[0]) {
            continue;
        }
        rc = unallocated_decode(value, &payment, fault);
        if (rc != 1) {
            break;
        }
        if (payment.named_player.len > 0) {
            text_append(&payees, payment.named_player);
        }
    }
    scan_close(&scan);
    for (struct cursor in = cursor_of(payees.base, payees.len); in.left > 0;) {
        state_put_placement(s, (struct placement){text_take(&in), SHARD_HOME});
    }
    bytes_release(&payees);
    return rc;
}

/* *stored is all zero in an unsharded cluster. */
static int read_maps(const struct state *s, const struct command *c, struct shard_state *shard,
                     struct shard_map *stored, struct shard_map *given, struct fault *fault)
{
    int rc = state_shard(s, shard, fault);

    *stored = *given = (struct shard_map){0};
    if ((rc == 1 && shard_map_decode(shard->map, stored) != 0) ||
        shard_map_decode(c->payload, given) != 0) {
        return fault_set(fault, "state: the shard map is corrupt");
    }
    return rc;
}

int rules_shard_update(struct state *s, const struct command *c, struct decision *d,
                       struct fault *fault)
{
    struct shard_map stored, given;
    struct shard_state shard;

    if (read_maps(s, c, &shard, &stored, &given, fault) < 0) {
        return -1;
    }
    if (given.revision != stored.revision + 1 || given.count < stored.count) {
        d->verdict = VERDICT_SHARD_MAP_CHANGED;
        return 0;
    }
    state_put_shard(s, slice_of(SHARD_HOME_NAME), c->payload);
    if (stored.revision == 0 && place_payees(s, fault) != 0) {
        return -1;
    }
    /* A repair may have taken sessions from a restored shard's log. */
    if (given.epoch != stored.epoch && given.count == stored.count &&
        rules_end_sign_ons(s, fault) != 0) {
        return -1;
    }
    /* An epoch starts with the whole catalogue, each row after those that it refers to. */
    if (given.epoch != stored.epoch &&
        (each_name(s, TABLE_CURRENCY, publish_currency, fault) != 0 ||
         each_name(s, TABLE_RULE_SET, publish_rule_set, fault) != 0 ||
         each_name(s, TABLE_WEIGHTS, publish_weights, fault) != 0 ||
         each_name(s, TABLE_PRINCIPAL, publish_principal, fault) != 0 ||
         each_name(s, TABLE_KEY, publish_key, fault) != 0)) {
        return -1;
    }
    return state_publish(s, CATALOGUE_MAP, slice_of(""), fault);
}

static int disable_key(struct state *s, struct slice name, struct fault *fault)
{
    struct key key;

    if (state_key(s, name, &key, fault) != 1) {
        return -1;
    }
    key.disabled = true;
    state_put_key(s, name, &key);
    return 0;
}

int rules_shard_join(struct state *s, const struct command *c, struct decision *d,
                     struct fault *fault)
{
    struct shard_map stored, given;
    struct shard_state shard;
    int rc = read_maps(s, c, &shard, &stored, &given, fault);

    if (rc == 1 && slice_equal(shard.name, c->name) &&
        memcmp(stored.secret, given.secret, sizeof stored.secret) == 0) {
        return 0;
    }
    if (rc != 0 || (rc = state_is_empty(s, fault)) < 1) {
        d->verdict = VERDICT_ALREADY_EXISTS;
        return rc < 0 ? -1 : 0;
    }
    state_put_shard(s, c->name, c->payload);
    return each_name(s, TABLE_KEY, disable_key, fault);
}

int rules_catalogue(struct state *s, const struct command *c, struct decision *d,
                    struct fault *fault)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);
    int rc = 1;

    while (rc == 1 && in.left > 0) {
        struct catalogue_entry entry = catalogue_entry_take(&in);

        rc = state_adopt(s, &entry, fault);
    }
    d->verdict = rc == 1 ? VERDICT_APPLIED : VERDICT_WRONG_SHARD;
    return rc < 0 ? -1 : 0;
}

int rules_place(struct state *s, const struct command *c, struct decision *d, struct fault *fault)
{
    bytes_clear(&s->spare);
    for (struct cursor in = cursor_of(c->payload.base, c->payload.len); in.left > 0;) {
        struct placement proposed = placement_take(&in);
        unsigned shard;

        if (state_locate(s, proposed.player, &shard, fault) != 0) {
            return -1;
        }
        if (shard == SHARD_NONE) {
            state_put_placement(s, proposed);
            shard = proposed.shard;
        }
        bytes_append_u8(&s->spare, (uint8_t)shard);
    }
    d->payload = slice_of_bytes(&s->spare);
    return 0;
}

int rules_check_placement(const struct state *s, struct slice player, enum verdict *verdict,
                          struct fault *fault)
{
    unsigned shard = SHARD_NONE;

    if (s->level >= FEATURE_LEVEL_2 && player.len > 0 &&
        state_locate(s, player, &shard, fault) != 0) {
        return -1;
    }
    if (shard > SHARD_HOME && shard != SHARD_HERE) {
        *verdict = VERDICT_WRONG_SHARD;
    }
    return 0;
}

/* Only the home shard has the directory. Elsewhere, a creation's payload must name the shard, as
 * evidence that the player was placed. */
static int check_shard(const struct state *s, const struct command *c, enum verdict *verdict,
                       struct fault *fault)
{
    struct shard_state shard;
    int rc = state_shard(s, &shard, fault);

    if (rc < 1) {
        return rc;
    }
    if (slice_is(shard.name, SHARD_HOME_NAME)) {
        return c->claim_epoch != 0 ? 0 : rules_check_placement(s, c->player, verdict, fault);
    }
    if (command_changes_catalogue(c->type) ||
        (c->type == COMMAND_PLAYER_CREATE && !slice_equal(c->payload, shard.name))) {
        *verdict = VERDICT_WRONG_SHARD;
    }
    return 0;
}

/* 1 if the ids that an upgrade or a policy change concerns need claims. */
static int needs_claims(const struct state *s, const struct command *c, struct fault *fault)
{
    if (s->level < FEATURE_LEVEL_3) {
        return 0;
    }
    return c->type == COMMAND_PRINCIPAL_UPDATE ? state_claims_payments(s, c->name, fault) : 1;
}

/* Existing ids now need claims, so the home shard must sweep the others again. */
static int begin_epoch(struct state *s, struct fault *fault)
{
    struct shard_state shard;
    struct shard_map map;
    int rc = state_shard(s, &shard, fault);

    if (rc < 1 || !slice_is(shard.name, SHARD_HOME_NAME)) {
        return rc < 0 ? -1 : 0;
    }
    if (shard_map_decode(shard.map, &map) != 0) {
        return fault_set(fault, "state: the shard map is corrupt");
    }
    map.epoch++;
    map.revision++;
    bytes_clear(&s->spare);
    shard_map_encode(&map, &s->spare);
    state_put_shard(s, slice_of(SHARD_HOME_NAME), slice_of_bytes(&s->spare));
    return state_publish(s, CATALOGUE_MAP, slice_of(""), fault);
}

int rules_check_and_publish(rule_fn *rule, struct state *s, const struct command *c,
                            struct decision *d, struct fault *fault)
{
    int needed = needs_claims(s, c, fault), needs;

    if (needed < 0 || check_shard(s, c, &d->verdict, fault) != 0) {
        return -1;
    }
    if (d->verdict == VERDICT_WRONG_SHARD) {
        return 0;
    }
    if (c->type == COMMAND_PAYMENT) {
        return rules_check_claim(rule, s, c, d, fault);
    }
    if (rule(s, c, d, fault) != 0 ||
        (d->verdict == VERDICT_APPLIED && publish_change(s, c, fault) != 0) ||
        (needs = needs_claims(s, c, fault)) < 0) {
        return -1;
    }
    return needs > needed ? begin_epoch(s, fault) : 0;
}
