/* The payload of a preview's outcome; effects.h has the contract.
 *
 * The result of a staff command can differ from the amount that it names, so staff are shown the
 * result before they confirm. The void of a win of 500 may take 50 from the player and write off
 * 450. An effect has the funds before and after, and the write-off separately, because the house's
 * loss does not show in the player's funds.
 *
 * An effect is measured by a dry run of the real rule (statemachine/preview.h). It reserves
 * nothing, so the real command may do otherwise if the player's funds change first. */
#include "statemachine/types/staff/effects.h"

#include "statemachine/types/texts.h"

void effect_append(struct bytes *out, const struct effect_on_funds *effect)
{
    uint8_t wide[sizeof(wide_sum)];

    text_append(out, slice_of(effect->currency));
    bytes_append_u8(out, effect->scale);
    store_wide(wide, effect->written_off_minor);
    bytes_append(out, wide, sizeof wide);
    for (enum fund fund = 0; fund < FUND_KINDS; fund++) {
        bytes_append_u64(out, (uint64_t)effect->before_minor[fund]);
        bytes_append_u64(out, (uint64_t)effect->after_minor[fund]);
    }
}

bool effect_next(struct cursor *in, struct effect_on_funds *effect)
{
    if (in->left == 0) {
        return false;
    }
    const struct slice currency = text_take(in);

    *effect = (struct effect_on_funds){.scale = cursor_u8(in)};
    effect->written_off_minor = cursor_wide(in);
    for (enum fund fund = 0; fund < FUND_KINDS; fund++) {
        effect->before_minor[fund] = (int64_t)cursor_u64(in);
        effect->after_minor[fund] = (int64_t)cursor_u64(in);
    }
    in->failed |=
        !id_valid(currency) || currency.len > CURRENCY_CODE_MAX || effect->scale > SCALE_MAX;
    if (!in->failed) {
        memcpy(effect->currency, currency.base, currency.len);
    }
    return !in->failed;
}

wide_sum record_credit_to(const struct record *r, enum account_kind kind, const char *name)
{
    wide_sum minor = 0;

    for (const struct posting *p = r->postings; p < r->postings + r->n_postings; p++) {
        bool credits = p->credit.kind == kind && (name == NULL || slice_is(p->credit.name, name));
        bool debits = p->debit.kind == kind && (name == NULL || slice_is(p->debit.name, name));

        minor += (wide_sum)p->amount_minor * (credits - debits);
    }
    return minor;
}
