/* Stores each provider's loss of the day, and lists the losses with their ceilings.
 *
 * The provider's account already has its stakes less its wins, so a bet or a paid win writes
 * nothing here. The loss is a base less that account's balance. A day begins by setting each base
 * to that balance, and count.c moves the base for the records that count otherwise.
 *
 * TABLE_LOSS has these rows. A provider without a row had no balance when the day began.
 *   "day"                             u64 the counted day, in days since 1970
 *   the key of a provider's balance   i128 base, i128 excess */
#include "statemachine/features/stops/private.h"
#include "statemachine/features/stops/stops.h"
#include "statemachine/state/state_private.h"

static struct slice loss_key(struct slice provider, struct slice currency,
                             char out[static STORE_KEY_MAX])
{
    return balance_key((struct account){ACCOUNT_PROVIDER, provider}, currency, out);
}

static int get_row(const struct state *s, struct slice key, struct loss_row *row,
                   struct fault *fault)
{
    struct slice value;
    const int rc = layers_get(&s->layers, TABLE_LOSS, key, &value, fault);

    *row = (struct loss_row){0};
    if (rc != 1) {
        return rc;
    }
    struct cursor in = cursor_over(value);

    row->base_minor = cursor_wide(&in);
    row->excess_minor = cursor_wide(&in);
    return in.failed || in.left > 0 ? state_damaged(fault, "loss of", key) : 1;
}

static void put_row(struct state *s, struct slice key, struct loss_row row)
{
    uint8_t value[2 * sizeof(wide_sum)];

    store_wide(value, row.base_minor);
    store_wide(value + sizeof(wide_sum), row.excess_minor);
    layers_put(&s->layers, TABLE_LOSS, key, (struct slice){(const char *)value, sizeof value});
}

struct loss_row loss_row_get(const struct state *s, struct slice provider, struct slice currency)
{
    char key[STORE_KEY_MAX];
    struct loss_row row;

    TRY(get_row, s, loss_key(provider, currency, key), &row);
    return row;
}

void loss_row_put(struct state *s, struct slice provider, struct slice currency,
                  struct loss_row row)
{
    char key[STORE_KEY_MAX];

    put_row(s, loss_key(provider, currency, key), row);
}

wide_sum loss_today(const struct state *s, struct slice provider, struct slice currency)
{
    wide_sum balance_minor;

    TRY(state_balance, s, (struct account){ACCOUNT_PROVIDER, provider}, currency, &balance_minor);
    return loss_row_get(s, provider, currency).base_minor - balance_minor;
}

static int64_t own_or(const struct max_win *own, uint8_t n, struct slice code, int64_t other_minor)
{
    for (const struct max_win *max = own; max < own + n; max++) {
        if (slice_equal(max->currency, code)) {
            return max->amount_minor;
        }
    }
    return other_minor;
}

struct ceilings ceilings_of(const struct policy *policy, const struct currency *currency)
{
    const struct slice code = {currency->code, currency->code_len};
    struct max_win max_losses[MAX_WINS_MAX];
    const uint8_t n = policy->n_max_losses > 0 ? policy_max_losses(policy, max_losses) : 0;

    return (struct ceilings){
        own_or(policy->max_wins, policy->n_max_wins, code, currency->ceilings.max_win_minor),
        own_or(max_losses, n, code, currency->ceilings.max_loss_minor),
    };
}

/* ---- All providers ---- */

static bool is_of_provider(const void *, struct slice key)
{
    return key.base[0] == ACCOUNT_PROVIDER;
}

/* Adjustments post to the house, so a provider that has sent nothing else has only a row here. */
static int list_adjusters(const struct state *s, struct bytes *out, struct fault *fault)
{
    static const char zero[sizeof(int64_t)];
    struct slice key, value;
    struct scan scan;
    int rc;

    scan_open(&scan, &s->layers, TABLE_LOSS);
    while ((rc = scan_next(&scan, &key, &value, fault)) == 1 &&
           (rc = layers_get(&s->layers, TABLE_BALANCE, key, &value, fault)) >= 0) {
        if (rc == 0 && is_of_provider(NULL, key)) {
            text_append(out, key);
            text_append(out, (struct slice){zero, sizeof zero});
        }
    }
    scan_close(&scan);
    return rc;
}

/* Appends the key and the row of each provider's balance, as two texts. */
static int list_accounts(const struct state *s, struct bytes *out, struct fault *fault)
{
    static const char prefix = ACCOUNT_PROVIDER;
    struct slice key, value;
    struct scan scan;
    int rc;

    scan_open_filtered(&scan, &s->layers, TABLE_BALANCE,
                       (struct scan_filter){.keeps = is_of_provider});
    scan_seek(&scan, (struct slice){&prefix, 1});
    while ((rc = scan_next(&scan, &key, &value, fault)) == 1) {
        text_append(out, key);
        text_append(out, value);
    }
    scan_close(&scan);
    return rc != 0 ? rc : list_adjusters(s, out, fault);
}

struct provider_account {
    struct slice key, currency;
    struct account account;
    wide_sum balance_minor;
};

static int take_account(struct cursor *in, struct provider_account *a, struct fault *fault)
{
    a->key = text_take(in);
    return balance_decode(a->key, text_take(in), &a->account, &a->currency, &a->balance_minor,
                          fault);
}

/* Returns 1 if the rows are those of the clock's day, 0 if not, or -1. */
static int is_day_begun(const struct state *s, struct fault *fault)
{
    struct slice value;
    const int rc = layers_get(&s->layers, TABLE_LOSS, slice_of("day"), &value, fault);

    if (rc != 1) {
        return rc;
    }
    return value.len == sizeof(uint64_t)
               ? load_le64((const uint8_t *)value.base) == s->clock_ms / MS_PER_DAY
               : state_damaged(fault, "loss of", slice_of("day"));
}

void losses_begin_day(struct state *s)
{
    assert(s->layers.drafting == 0);
    if (!TRY(is_day_begun, s)) {
        struct bytes *accounts = exit_buffer(s);
        struct provider_account a;

        TRY(list_accounts, s, accounts);
        for (struct cursor in = cursor_over(slice_of_bytes(accounts)); in.left > 0;) {
            exit_check(s, take_account(&in, &a, s->exit->fault));
            put_row(s, a.key, (struct loss_row){.base_minor = a.balance_minor});
        }
        bytes_clear(&s->value);
        bytes_append_u64(&s->value, s->clock_ms / MS_PER_DAY);
        state_put(s, TABLE_LOSS, slice_of("day"));
    }
    s->loss_day = 1 + s->clock_ms / MS_PER_DAY;
}

static int append_loss(struct state *s, const struct provider_account *a, bool has_begun,
                       struct bytes *out, struct fault *fault)
{
    struct currency *currency;
    struct principal p;
    struct loss_row row;

    if (get_row(s, a->key, &row, fault) < 0) {
        return -1;
    }
    int rc = state_currency(s, a->currency, &currency, fault);

    if (rc == 1 && (rc = state_principal(s, a->account.name, &p, fault)) == 1) {
        loss_append(out, &(struct provider_loss){a->account.name, a->currency, currency->scale,
                                                 has_begun ? row.base_minor - a->balance_minor : 0,
                                                 ceilings_of(&p.policy, currency)});
    }
    return rc < 0 ? -1 : 0;
}

int query_losses(struct state *s, struct bytes *out, struct answer *a, struct fault *fault)
{
    const int has_begun = is_day_begun(s, fault);
    struct bytes accounts = {0};
    struct provider_account account;
    int rc = has_begun < 0 ? -1 : list_accounts(s, &accounts, fault);

    bytes_clear(out);
    for (struct cursor in = cursor_over(slice_of_bytes(&accounts)); rc == 0 && in.left > 0;) {
        rc = take_account(&in, &account, fault) != 0
                 ? -1
                 : append_loss(s, &account, has_begun, out, fault);
    }
    bytes_release(&accounts);
    a->payload = slice_of_bytes(out);
    return rc;
}
