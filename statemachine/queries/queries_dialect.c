/* Answers the queries of the dialects; queries_dialect.h has the contract.
 *
 * QUERY_WALLET decides what a provider may learn about a player. Once the sessions from level 1 are
 * indexed, a provider whose policy has require_session sees only the players who have had a session
 * with that provider. A provider without require_session sees every player. A token is optional,
 * but a token that is sent must be the current token of a live session of this player and this
 * provider.
 *
 * The checks run in this order, and the first that fails gives the answer:
 *   no such provider                               unknown_provider
 *   no such player                                 unknown_player; with a token, unknown_session
 *   the policy hides the player                    session_required
 *   the token is not this player's and provider's  unknown_session
 *   with WALLET_ACTIVE_PLAYER, the player is
 *     frozen or has a status other than active     player_blocked
 *   the token was rotated, or its session is over  session_expired
 *
 * A balance is in the currency that the request names, or else in the session's currency, or else
 * in the default currency if there is only one candidate. The provider's policy, the player and the
 * session must all allow that currency. The answer leaves out held money, which cannot be staked: a
 * balance of 100 with a pending withdrawal of 30 is reported as 70.
 *
 * An unallocated payment that now belongs to another shard is not listed here, so that two shards
 * do not both show the payment. A page of payments scans at most PAYMENTS_SCANNED_MAX rows, because
 * queries run on the main loop. A short or empty page therefore need not be the last. */
#include "statemachine/queries/queries_dialect.h"

#include <sodium.h>

#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/features/bonus/bonus.h"
#include "statemachine/state/profile.h"
#include "statemachine/state/state_handover.h"
#include "statemachine/state/state_kept.h"
#include "statemachine/store/scan.h"
#include "statemachine/types/texts.h"

constexpr int PAYMENTS_SCANNED_MAX = 2000; /* for one page */

struct reading {
    struct state *state;
    const struct query *query;
    enum verdict *verdict;
    struct bytes *out;
    struct fault *fault;
};

/* Ends a query whose lookup found nothing. Returns -1 if the lookup failed (rc < 0), and otherwise
 * answers with the verdict. */
static int decline(struct reading *r, int rc, enum verdict verdict)
{
    *r->verdict = verdict;
    return rc < 0 ? -1 : 0;
}

static int read_settings(struct reading *r)
{
    struct dialect_settings settings;
    struct principal principal;
    int rc = state_dialect(r->state, r->query->name, &settings, r->fault);

    if (rc == 1) {
        rc = state_principal(r->state, r->query->name, &principal, r->fault);
    }
    if (rc != 1) {
        return rc;
    }
    dialect_settings_append(r->out, &settings);
    bytes_append_u8(r->out, principal.disabled);
    policy_append(&principal.policy, r->out);
    return 0;
}

/* Checks the token, if there is one, and the player's status. */
static int check_access(struct reading *r, const struct player *player, struct session *session)
{
    const struct query *q = r->query;
    uint8_t hash[SECRET_HASH_BYTES] = {0};
    enum token_status token;
    bool has_token = q->id.len > 0;

    if (has_token) { /* invalid hex gives a hash that no token has */
        sodium_hex2bin(hash, sizeof hash, q->id.base, q->id.len, NULL, NULL, NULL);
    }
    if (wallet_session(r->state, q->principal, q->player, has_token ? hash : NULL, &token, session,
                       r->fault) != 0) {
        return -1;
    }
    if (has_token && token == TOKEN_UNKNOWN) {
        *r->verdict = VERDICT_UNKNOWN_SESSION;
    } else if ((q->seq & WALLET_ACTIVE_PLAYER) &&
               (player->frozen || player_status_at(player, r->state->clock_ms) != PLAYER_ACTIVE)) {
        *r->verdict = VERDICT_PLAYER_BLOCKED;
    } else if (has_token && (token == TOKEN_ROTATED || session_is_over(r->state, session))) {
        *r->verdict = VERDICT_SESSION_EXPIRED;
    }
    return 0;
}

static bool policy_lists(const struct policy *policy, struct slice currency)
{
    for (size_t i = 0; i < policy->n_currencies; i++) {
        if (slice_equal(policy->currencies[i], currency)) {
            return true;
        }
    }
    return policy->n_currencies == 0;
}

static int read_balance(struct reading *r, const struct policy *policy, const struct player *player,
                        struct slice of_session)
{
    const struct query *q = r->query;
    struct currency_choice choice = {q->name.len > 0 ? q->name : of_session, .unique = true};
    struct currency *currency;
    struct purse purse;
    int rc = 0;

    if (choice.code.len == 0) {
        rc = wallet_default_currency(r->state, policy, player, &choice, r->fault);
    }
    if (rc < 0 || !choice.unique) {
        return decline(r, rc, VERDICT_CURRENCY_MISMATCH);
    }
    rc = state_currency(r->state, choice.code, &currency, r->fault);
    if (rc < 1) {
        return decline(r, rc, VERDICT_UNKNOWN_CURRENCY);
    }
    if (!policy_lists(policy, choice.code)) {
        return decline(r, 0, VERDICT_CURRENCY_NOT_ALLOWED);
    }
    if (!player_may_hold(player, choice.code) ||
        (of_session.len > 0 && !slice_equal(of_session, choice.code))) {
        return decline(r, 0, VERDICT_CURRENCY_MISMATCH);
    }
    if (state_purse(r->state, q->player, choice.code, &purse, r->fault) < 0) {
        return -1;
    }
    wallet_append(r->out, &(struct wallet){choice.code, currency->scale, purse_available(&purse),
                                           purse_bonus_playable(r->state, &purse)});
    return 0;
}

static int read_profile(struct reading *r, const struct player *player)
{
    struct slice metadata;

    if (state_player_metadata(r->state, r->query->player, &metadata, r->fault) < 0) {
        return -1;
    }
    wallet_append(r->out, &(struct wallet){0});
    bytes_append_u64(r->out, player->created_at_ms);
    bytes_append(r->out, metadata.base, metadata.len);
    return 0;
}

static int read_wallet(struct reading *r)
{
    const struct query *q = r->query;
    struct principal provider;
    struct session session;
    struct player player;
    int rc = state_principal(r->state, q->principal, &provider, r->fault);

    if (rc < 1) {
        return decline(r, rc, VERDICT_UNKNOWN_PROVIDER);
    }
    rc = q->player.len == 0 ? 0 : state_player(r->state, q->player, &player, r->fault);
    if (rc < 1) {
        return decline(r, rc, q->id.len > 0 ? VERDICT_UNKNOWN_SESSION : VERDICT_UNKNOWN_PLAYER);
    }
    rc = wallet_visible(r->state, q->principal, &provider.policy, q->player, r->fault);
    if (rc < 1) {
        return decline(r, rc, VERDICT_SESSION_REQUIRED);
    }
    rc = check_access(r, &player, &session);
    if (rc != 0 || *r->verdict != VERDICT_APPLIED) {
        return rc;
    }
    if (q->seq & WALLET_BALANCE) {
        return read_balance(r, &provider.policy, &player, session.info.currency);
    }
    return q->seq & WALLET_PROFILE ? read_profile(r, &player) : 0;
}

static int read_grant(struct reading *r)
{
    struct grant grant;
    int rc = state_grant(r->state, r->query->principal, r->query->id, &grant, r->fault);

    if (rc < 1) {
        return decline(r, rc, VERDICT_UNKNOWN_GRANT);
    }
    grant_append(r->out, &grant);
    return 0;
}

/* Whether the payment now belongs to another shard. A merge can bring a payment that was handed
 * over back to this shard. The payment then has a player, although its handover still says
 * HANDOVER_SENT. */
static bool has_left(int handover, const struct unallocated *payment)
{
    return handover == HANDOVER_SENT && payment->player.len == 0;
}

static int read_payment(struct reading *r)
{
    struct unallocated payment;
    int rc = state_unallocated(r->state, r->query->principal, r->query->id, &payment, r->fault);

    if (rc < 1) {
        return decline(r, rc, VERDICT_UNKNOWN_TRANSACTION);
    }
    rc = state_handover(r->state, payment.gateway, payment.id, &(struct handover){0}, r->fault);
    if (rc < 0 || has_left(rc, &payment)) {
        return decline(r, rc, VERDICT_HANDED_OVER);
    }
    unallocated_append(r->out, &payment);
    return 0;
}

static int list_payments(struct reading *r)
{
    const struct query *q = r->query;
    char prefix[STORE_KEY_MAX], after[STORE_KEY_MAX], last_gateway[ID_MAX], last_id[ID_MAX];
    struct slice key, value, gateway = {0}, id = {0};
    unsigned scanned = 0, listed = 0;
    struct unallocated payment;
    struct scan scan;
    int rc;

    scan_open_part(&scan, &r->state->layers, TABLE_DIALECT,
                   unallocated_key(q->principal, slice_of(""), prefix),
                   q->name.len > 0 ? unallocated_key(q->name, q->id, after) : slice_of(""),
                   PAYMENTS_SCANNED_MAX + 1);
    if (q->seq == UNALLOCATED_OPEN || q->seq == UNALLOCATED_UNRESOLVED) {
        scan_restrict(&scan, &r->state->partial_indexes[QUEUE_PAYMENTS]);
    }
    while ((rc = scan_next(&scan, &key, &value, r->fault)) == 1 && listed < q->limit &&
           scanned++ < PAYMENTS_SCANNED_MAX &&
           (rc = unallocated_decode(value, &payment, r->fault)) == 1 &&
           (rc = state_handover(r->state, payment.gateway, payment.id, &(struct handover){0},
                                r->fault)) >= 0) {
        gateway = id_copy(payment.gateway, last_gateway);
        id = id_copy(payment.id, last_id);
        if (!has_left(rc, &payment) && unallocated_matches(&payment, q->seq)) {
            bytes_append_u8(r->out, 1);
            bytes_append(r->out, value.base, value.len);
            listed++;
        }
    }
    scan_close(&scan);
    bytes_append_u8(r->out, 0);
    text_append(r->out, rc == 1 ? gateway : slice_of(""));
    text_append(r->out, rc == 1 ? id : slice_of(""));
    return rc < 0 ? -1 : 0;
}

/* Converts the amount to its currency's scale, if the currency exists and the amount fits that
 * scale. */
static int rescale(struct reading *r, struct kept_event *k)
{
    struct currency *currency;
    int64_t minor;
    int rc = k->currency.len > 0 ? state_currency(r->state, k->currency, &currency, r->fault) : 0;

    if (rc == 1 && decimal_to_minor(k->amount, currency->scale, &minor) == 0) {
        k->amount = (struct decimal){minor, currency->scale};
    }
    return rc < 0 ? -1 : 0;
}

static int list_kept(struct reading *r)
{
    const struct query *q = r->query;
    struct kept_event k = {.number = q->seq};
    int rc = 0;

    for (unsigned n = 0;
         n < q->limit && (rc = state_next_kept(r->state, q->principal, q->id, &k, r->fault)) == 1;
         n++) {
        if (rescale(r, &k) != 0) {
            return -1;
        }
        kept_event_append(r->out, &k);
    }
    return rc < 0 ? -1 : 0;
}

static int read_dispute(struct reading *r)
{
    struct slice payment;
    int rc = state_dispute(r->state, r->query->principal, r->query->id, &payment, r->fault);

    if (rc == 1) {
        bytes_append(r->out, payment.base, payment.len);
    }
    return rc < 0 ? -1 : 0;
}

int query_for_dialect(struct machine *m, const struct query *q, struct answer *a,
                      struct fault *fault)
{
    struct reading r = {&m->state, q, &a->verdict, &m->records, fault};
    int rc;

    if (q->type == QUERY_DIALECT) {
        rc = read_settings(&r);
    } else if (q->type == QUERY_WALLET) {
        rc = read_wallet(&r);
    } else if (q->type == QUERY_GRANT) {
        rc = read_grant(&r);
    } else if (q->type == QUERY_KEPT) {
        rc = list_kept(&r);
    } else if (q->type == QUERY_DISPUTE) {
        rc = read_dispute(&r);
    } else {
        rc = q->limit == 0 ? read_payment(&r) : list_payments(&r);
    }
    a->payload = (struct slice){(const char *)m->records.base, m->records.len};
    return rc;
}
