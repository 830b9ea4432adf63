/* Stripe's integer amounts. */
#include <ctype.h>

#include "api/adapters/stripe/stripe.h"

constexpr int CURRENCY_LEN = 3;

/* The decimal places of Stripe's integer amounts. ISK and UGX have no fractions, but Stripe still
 * gives them in hundredths. */
static uint8_t currency_decimals(const char *code)
{
    if (strstr("BIF CLP DJF GNF JPY KMF KRW MGA PYG RWF VND VUV XAF XOF XPF", code) != NULL) {
        return 0;
    }
    return strstr("BHD JOD KWD OMR TND", code) != NULL ? 3 : 2;
}

struct decimal stripe_decimal(int64_t units, const char *code)
{
    struct decimal amount = {units, currency_decimals(code)};

    for (; amount.after_point > 0 && amount.digits % 10 == 0; amount.after_point--) {
        amount.digits /= 10;
    }
    return amount;
}

int64_t stripe_amount(struct call *call, const struct value *object, const char *field)
{
    const struct value *amount = call_field(call, object, field, VALUE_INTEGER, REQUIRED);

    if (amount == NULL || amount->integer < 0) {
        call_expect(call, field, "an amount that is not negative");
        return 0;
    }
    return amount->integer;
}

void stripe_set_money(struct call *call, const struct value *object, int64_t amount)
{
    struct slice currency = call_text(call, object, "currency", REQUIRED);
    char *code = call->storage.currency;

    for (size_t i = 0; currency.len == CURRENCY_LEN && i < CURRENCY_LEN; i++) {
        code[i] = (char)toupper((unsigned char)currency.base[i]);
    }
    if (!id_valid(slice_of(code))) {
        call_expect(call, "currency", "a code of three letters");
    } else if (amount == 0) {
        call->kind = CALL_ACKNOWLEDGE;
    } else {
        call->command.currency = slice_of(code);
        call->command.amount = stripe_decimal(amount, code);
    }
}
