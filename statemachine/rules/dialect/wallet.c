/* Look-ups that a provider's commands and queries share; wallet.h has the contract.
 *
 * Providers' protocols often name a session only by its token, and may leave out the currency of a
 * balance query or of a rollback. Plays and queries share these look-ups, so that both resolve a
 * token and choose a default currency in the same way. A bet always names its currency.
 *
 * A token of another player or provider is reported like a token that was never issued, so a
 * provider learns nothing about the sessions of others. A default currency may be one of several
 * candidates, so a caller that must not guess has to check `unique`. A default may also be a
 * currency that the provider's policy forbids. */
#include "statemachine/rules/dialect/wallet.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "statemachine/state/profile.h"
#include "statemachine/store/scan.h"
#include "statemachine/types/dialect/foreign_id.h"

struct slice id_copy(struct slice id, char out[static ID_MAX])
{
    assert(id.len <= ID_MAX);
    if (id.len > 0) {
        memmove(out, id.base, id.len);
    }
    return (struct slice){out, id.len};
}

struct slice id_for_record(uint64_t seq, struct slice id, const char *word,
                           char out[static ID_MAX + 1])
{
    char suffix[SHORT_ID_MAX];

    snprintf(suffix, sizeof suffix, "%s:%" PRIu64, word, seq);
    return foreign_id_derive(id, slice_of(suffix), out);
}

struct slice id_for_next_record(const struct state *s, struct slice id, const char *word,
                                char out[static ID_MAX + 1])
{
    return id_for_record(s->seq + 1, id, word, out);
}

int wallet_session(const struct state *s, struct slice provider, struct slice player,
                   const uint8_t *hash, enum token_status *status, struct session *session,
                   struct fault *fault)
{
    struct slice id;
    int rc = hash == NULL ? 0 : state_token(s, hash, &id, fault);

    if (rc == 1) {
        rc = state_session(s, id, session, fault);
    }
    if (rc < 1 || !slice_equal(session->info.provider, provider) ||
        !slice_equal(session->info.player, player)) {
        *session = (struct session){0};
        *status = TOKEN_UNKNOWN;
        return rc < 0 ? -1 : 0;
    }
    *status =
        memcmp(session->token_hash, hash, SECRET_HASH_BYTES) == 0 ? TOKEN_CURRENT : TOKEN_ROTATED;
    return 0;
}

static int first_currency(const struct state *s, struct currency_choice *choice,
                          struct fault *fault)
{
    struct slice code, value;
    struct scan scan;
    int rc;

    scan_open(&scan, &s->layers, TABLE_CURRENCY);
    rc = scan_next(&scan, &code, &value, fault);
    choice->code = id_copy(rc == 1 ? code : slice_of(""), choice->storage);
    if (rc == 1) {
        rc = scan_next(&scan, &code, &value, fault);
    }
    scan_close(&scan);
    choice->unique = choice->code.len > 0 && rc == 0;
    return rc < 0 ? -1 : 0;
}

static int choose_first(const struct slice *codes, size_t n, struct currency_choice *choice)
{
    choice->code = id_copy(codes[0], choice->storage);
    choice->unique = n == 1;
    return 0;
}

int wallet_default_currency(const struct state *s, const struct policy *policy,
                            const struct player *player, struct currency_choice *choice,
                            struct fault *fault)
{
    if (policy->n_currencies == 1 && player_may_hold(player, policy->currencies[0])) {
        return choose_first(policy->currencies, 1, choice);
    }
    if (player->n_held > 0) {
        return choose_first(player->held, player->n_held, choice);
    }
    if (player->n_allowed > 0) {
        return choose_first(player->allowed, player->n_allowed, choice);
    }
    return first_currency(s, choice, fault);
}

int wallet_visible(const struct state *s, struct slice provider, const struct policy *policy,
                   struct slice player, struct fault *fault)
{
    return policy->require_session ? state_had_session(s, player, provider, fault) : 1;
}
