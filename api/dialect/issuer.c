/* The parts that all issuers share: the list of a game's stakes, and the name of a set of rounds.
 *
 * A stake is never rounded, because the player would then get other rounds than the operator has
 * ordered. In a currency of scale 2, a stake of 0.100 is offered as 0.10, but 0.005 is left out.
 * One unusable stake does not fail the list. It is counted instead, so that an error can say that
 * the provider's list has more stakes than Florin shows.
 *
 * A set's name is computed and not drawn at random, so every node and every retry uses the same
 * name at the provider. is_rounds_reference checks only the form of a name, and does not show that
 * such a set exists. */
#include "api/dialect/issuer.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "statemachine/base/alloc.h"
#include "statemachine/types/texts.h"

static const char prefix[] = "fr-";

enum { PREFIX_LEN = sizeof prefix - 1, OFFERS_STEP = 256 };

static struct slice scalar_text(const struct value *value, char digits[static 24])
{
    return value_is(value, VALUE_REAL) ? (struct slice){value->text, value->n}
                                       : value_as_text(value, digits);
}

static struct decimal trimmed(struct decimal amount)
{
    while (amount.after_point > 0 && amount.digits % 10 == 0) {
        amount = (struct decimal){amount.digits / 10, (uint8_t)(amount.after_point - 1)};
    }
    return amount;
}

bool offer_read_amount(const struct value *value, struct decimal *amount)
{
    char digits[24];

    if (decimal_parse(scalar_text(value, digits), amount) != 0) {
        return false;
    }
    *amount = trimmed(*amount);
    return amount->digits > 0;
}

static bool copy_key(const struct value *value, char out[static OFFER_KEY_MAX + 1])
{
    char digits[24];
    struct slice text = scalar_text(value, digits);

    if (text.len == 0 || text.len > OFFER_KEY_MAX) {
        return false;
    }
    snprintf(out, OFFER_KEY_MAX + 1, "%.*s", (int)text.len, text.base);
    return true;
}

void offers_add(struct offers *offers, struct offer offer, const struct value *key,
                const struct value *denomination)
{
    if (offers->count == OFFERS_MAX || !copy_key(key, offer.key) ||
        (denomination != NULL && !copy_key(denomination, offer.denomination)) ||
        decimal_to_minor(trimmed(offer.bet), offers->scale, &offer.bet.digits) != 0) {
        offers->left_out++;
        return;
    }
    if (offers->count % OFFERS_STEP == 0) {
        offers->items = xreallocarray(offers->items, offers->count + OFFERS_STEP, sizeof offer);
    }
    offer.bet.after_point = offers->scale;
    offers->items[offers->count++] = offer;
}

void offers_release(struct offers *offers)
{
    free(offers->items);
    *offers = (struct offers){0};
}

struct slice rounds_reference(struct slice id, struct slice player,
                              char out[static ROUNDS_REFERENCE_LEN + 1])
{
    uint8_t hash[(ROUNDS_REFERENCE_LEN - PREFIX_LEN) / 2];
    struct bytes names = {0};

    text_append(&names, id);
    text_append(&names, player);
    crypto_generichash(hash, sizeof hash, names.base, names.len, NULL, 0);
    bytes_release(&names);
    memcpy(out, prefix, PREFIX_LEN);
    sodium_bin2hex(out + PREFIX_LEN, 2 * sizeof hash + 1, hash, sizeof hash);
    return slice_of(out);
}

bool is_rounds_reference(struct slice text)
{
    uint8_t hash[(ROUNDS_REFERENCE_LEN - PREFIX_LEN) / 2];

    return text.len == ROUNDS_REFERENCE_LEN && memcmp(text.base, prefix, PREFIX_LEN) == 0 &&
           sodium_hex2bin(hash, sizeof hash, text.base + PREFIX_LEN, 2 * sizeof hash, NULL, NULL,
                          NULL) == 0;
}
