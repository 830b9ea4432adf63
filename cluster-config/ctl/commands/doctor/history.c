/* Proposes a max_loss from the history of play; history.h has the contract. */
#include "cluster-config/ctl/commands/doctor/history.h"

#include <sys/param.h>

#include "cluster-config/ctl/base/ctl.h"
#include "statemachine/types/money.h"

/* At the largest scale, so that the figures of any currency can be added. */
static wide_sum amount_of(const json_t *row, const char *column)
{
    wide_sum amount;
    uint8_t scale;

    if (money_parse(slice_of(ctl_text(row, column)), &amount, &scale) != 0) {
        return 0;
    }
    for (unsigned places = scale; places < SCALE_MAX; places++) {
        amount *= 10;
    }
    return amount;
}

static wide_sum daily_stakes(const json_t *rows_by_provider)
{
    json_t *days = json_object(), *rows, *row;
    const char *provider;
    wide_sum stakes = 0;
    size_t i;

    json_object_foreach((json_t *)rows_by_provider, provider, rows)
    {
        json_array_foreach(rows, i, row)
        {
            stakes += amount_of(row, "bets");
            json_object_set_new(days, ctl_text(row, "day"), json_true());
        }
    }
    stakes /= (wide_sum)MAX(json_object_size(days), 1);
    json_decref(days);
    return stakes;
}

static wide_sum highest_loss(const json_t *rows)
{
    wide_sum highest = 0;
    json_t *row;
    size_t i;

    json_array_foreach(rows, i, row)
    {
        const wide_sum loss = amount_of(row, "wins") + amount_of(row, "promo_wins") +
                              amount_of(row, "adjustments") - amount_of(row, "bets");

        highest = MAX(highest, loss);
    }
    return highest;
}

/* Rounds up to two digits that the currency can hold, and writes no zeros after the point. */
static json_t *rounded_up(wide_sum amount, const json_t *any_row)
{
    char text[AMOUNT_TEXT_MAX];
    uint8_t scale = SCALE_MAX, currency_scale = SCALE_MAX;
    wide_sum unit = 1, ignored;

    money_parse(slice_of(ctl_text(any_row, "bets")), &ignored, &currency_scale);
    for (unsigned places = SCALE_MAX; places > currency_scale; places--) {
        unit *= 10;
    }
    while (amount / unit >= 100) {
        unit *= 10;
    }
    for (amount = (amount + unit - 1) / unit * unit; scale > 0 && amount % 10 == 0; scale--) {
        amount /= 10;
    }
    money_format(amount, scale, text);
    return json_string(text);
}

/* The member of that name, which is added as `empty` if there is none. Takes over `empty`. */
static json_t *member_or(json_t *object, const char *name, json_t *empty)
{
    if (json_object_get(object, name) == NULL) {
        json_object_set(object, name, empty);
    }
    json_decref(empty);
    return json_object_get(object, name);
}

json_t *history_propose(const json_t *rows)
{
    json_t *currencies = json_object(), *proposals = json_array(), *providers, *own, *row;
    const char *currency, *provider;
    size_t i;

    json_array_foreach(rows, i, row)
    {
        providers = member_or(currencies, ctl_text(row, "currency"), json_object());
        json_array_append(member_or(providers, ctl_text(row, "provider"), json_array()), row);
    }
    json_object_foreach(currencies, currency, providers)
    {
        const wide_sum least = daily_stakes(providers) / 100;

        json_object_foreach(providers, provider, own)
        {
            const wide_sum twice = 2 * highest_loss(own), amount = MAX(twice, least);

            if (amount > 0) {
                json_array_append_new(
                    proposals, json_pack("{ss ss so}", "currency", currency, "provider", provider,
                                         "max_loss", rounded_up(amount, json_array_get(own, 0))));
            }
        }
    }
    json_decref(currencies);
    return proposals;
}
