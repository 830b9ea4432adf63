/* Replaces the ciphertext of a stored secret, of a key or in a dialect's settings. The command
 * carries the old and the new ciphertext, and changes only a secret that still has the old one. */
#include "statemachine/rules/rules.h"
#include "statemachine/rules/rules_cluster.h"
#include "statemachine/state/state_dialect.h"
#include "statemachine/state/state_shard.h"
#include "statemachine/types/dialect/secret.h"

static bool replace(struct slice *stored, const struct reencryption *change)
{
    bool found = slice_equal(*stored, change->from);

    if (found) {
        *stored = change->to;
    }
    return found;
}

static void reencrypt_key(struct state *s, struct slice id, const struct reencryption *change)
{
    struct key key;

    if (!TRY(state_key, s, id, &key)) {
        return;
    }
    if (replace(&key.sealed, change)) {
        state_put_key(s, id, &key);
        TRY(state_publish, s, CATALOGUE_KEY, id);
    }
}

static bool replace_in_dialect(struct dialect_settings *settings, const struct reencryption *change)
{
    bool found = replace(&settings->key, change) || replace(&settings->previous_key, change);

    for (unsigned i = LAUNCH_SECRET; !found && i < LAUNCH_TEXTS; i++) {
        found = replace(&settings->launch.texts[i], change);
    }
    return found;
}

static void reencrypt_dialect(struct state *s, struct slice principal,
                              const struct reencryption *change)
{
    struct dialect_settings settings;

    if (!TRY(state_dialect, s, principal, &settings)) {
        return;
    }
    if (replace_in_dialect(&settings, change)) {
        state_put_dialect(s, principal, &settings);
        s->directory++;
        TRY(state_publish, s, CATALOGUE_DIALECT, principal);
    }
}

void rules_reencrypt(struct state *s, const struct command *c, struct decision *d)
{
    struct reencryption change;

    (void)d;
    if (reencryption_decode(c->payload, &change) != 0) {
        EXIT_FAIL(s, "state machine: a re-encryption was not validated");
    }
    if (change.kind == SECRET_OF_KEY) {
        reencrypt_key(s, c->name, &change);
    } else {
        reencrypt_dialect(s, c->name, &change);
    }
}
