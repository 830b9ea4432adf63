/* A file of exchange rates, on any bytes. What is accepted must be rates that the API can take. */
#include <assert.h>

#include "cluster-config/ctl/files/rates_file.h"
#include "statemachine/types/rate.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_rate(const char *base, json_t *rate)
{
    const char *date, *currency, *text;
    struct decimal value;

    assert(json_unpack(rate, "{ss ss ss !}", "date", &date, "currency", &currency, "rate", &text) ==
           0);
    assert(strlen(date) == RATE_DATE_LEN && strcmp(date, "2027-03-01") < 0);
    assert(strcmp(currency, base) != 0 && id_valid(slice_of(currency)));
    assert(decimal_parse(slice_of(text), &value) == 0 && rate_value_valid(value));
}

static void check(FILE *file, struct rates_options options)
{
    json_t *currencies = json_pack("[{ss}{ss}{ss}{ss}]", "code", "EUR", "code", "GBP", "code",
                                   "SEK", "code", "mBTC");
    struct file_rates out = {json_object(), json_object(), .n_blank_rows = 0};
    struct fault fault;

    options.currencies = currencies;
    options.csv.now_ms = INT64_C(1798761600000); /* 2027-01-01 */
    if (rates_file_read(file, options, &out, &fault) == 0) {
        const char *base;
        json_t *rates;

        assert(json_object_size(out.by_base) > 0);
        json_object_foreach(out.by_base, base, rates)
        {
            for (size_t i = 0; i < json_array_size(rates); i++) {
                check_rate(base, json_array_get(rates, i));
            }
        }
    }
    json_decref(currencies);
    json_decref(out.by_base);
    json_decref(out.skipped);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    FILE *file = fmemopen((void *)data, size, "r");

    if (file != NULL) {
        check(file, (struct rates_options){0});
        check(file, (struct rates_options){.base = "gbp", .from_day = 20000});
        check(file, (struct rates_options){.csv = {.decimal = "comma", .spreadsheet = true}});
        check(file, (struct rates_options){.base = "SEK", .invert = true});
        fclose(file);
    }
    return 0;
}
