/* Reads amounts that a table gives in minor units; units.h has the contract.
 *
 * A file may give 35.50 EUR as 3550. Read in the wrong unit, that amount is a hundred times too
 * large, so an amount is converted only by a unit that the user has named. A header such as
 * amount_cents never chooses the unit; it can only cause a refusal.
 *
 * The conversion never rounds. If csv_amount_in_unit is given cents as the unit, it refuses an
 * amount such as 35.50, because its fraction suggests that the unit is wrong.
 *
 * These checks cannot catch every wrong unit. Without a named unit, 3550 under the header `amount`
 * is read as 3550.00. In a column of cents, 35.00 counts as 35 cents, and is read as 0.35. */
#define _GNU_SOURCE /* strcasestr */
#include "statemachine/files/csv/units.h"

#include <ctype.h>

#include "statemachine/files/csv/causes.h"
#include "statemachine/files/csv/headers.h"

constexpr int PLACES_MAX = 18;

static const char minor_units[] = CSV_WORD(
    "cents?|cts?|centimes|centavos|minor(units?)?|subunits?|pence|penn(y|ies)|kopecks?|"
    "paise|kobo|grosze?|rappen|micros?|millis?|nanos?|sats|satoshis?|g?wei|x 100+|e [2-9]");

/* Removes a final ".0", because some programs write every whole number as 2.0. */
static struct slice without_point_zero(struct slice text)
{
    text.len -= text.len > 2 && strcmp(text.base + text.len - 2, ".0") == 0 ? 2 : 0;
    return text;
}

/* The decimal places that a unit implies, or CSV_NO_UNIT. 2, 100, 0.01 and "cents" all imply two
 * places. 1 is read as a divisor, and so implies none. */
static int implied_places(struct slice text)
{
    const char *s = text.base;
    uint64_t n;

    if (csv_name_in(text, "cent|cents")) {
        return 2;
    }
    if (text.len > 3 && text.len <= PLACES_MAX + 2 && s[0] == '0' && (s[1] == '.' || s[1] == ',')) {
        return strcmp(s + 2 + strspn(s + 2, "0"), "1") == 0 ? (int)text.len - 2 : CSV_NO_UNIT;
    }
    text = without_point_zero(text);
    if (slice_number(text, &n) != 0 || text.len > PLACES_MAX + 1) {
        return CSV_NO_UNIT;
    }
    if (s[0] == '1' && strspn(s + 1, "0") == text.len - 1) {
        return (int)text.len - 1;
    }
    return n <= NANOS_SCALE || n == PLACES_MAX ? (int)n : CSV_NO_UNIT;
}

bool csv_is_currency_code(struct slice text)
{
    static const char codes[] =
        " AED AFN ALL AMD ANG AOA ARS AUD AWG AZN BAM BBD BDT BGN BHD BIF BMD BND BOB BRL BSD BTN"
        " BWP BYN BZD CAD CDF CHF CLP CNH CNY COP CRC CUP CVE CZK DJF DKK DOP DZD EGP ERN ETB EUR"
        " FJD FKP GBP GEL GHS GIP GMD GNF GTQ GYD HKD HNL HRK HTG HUF IDR ILS INR IQD IRR ISK JMD"
        " JOD JPY KES KGS KHR KMF KPW KRW KWD KYD KZT LAK LBP LKR LRD LSL LYD MAD MDL MGA MKD MMK"
        " MNT MOP MRU MUR MVR MWK MXN MYR MZN NAD NGN NIO NOK NPR NZD OMR PAB PEN PGK PHP PKR PLN"
        " PYG QAR RON RSD RUB RWF SAR SBD SCR SDG SEK SGD SHP SLE SOS SRD SSP STN SYP SZL THB TJS"
        " TMT TND TOP TRY TTD TWD TZS UAH UGX USD UYU UZS VES VND VUV WST XAF XAG XAU XCD XCG XDR"
        " XOF XPF YER ZAR ZMW ZWG SDR BTC BCH ETH LTC XRP TRX BNB DOGE USDT USDC"
        /* Former currencies, which the European Central Bank's history still has. */
        " CYP EEK LTL LVL MTL ROL SIT SKK TRL ";
    char word[8];

    if (text.len < 3 || text.len > 4 || !isalpha((unsigned char)text.base[0]) ||
        !isupper((unsigned char)text.base[0]) != !isupper((unsigned char)text.base[1])) {
        return false; /* Bob and Ron are names */
    }
    snprintf(word, sizeof word, " %.*s ", (int)text.len, text.base);
    return strcasestr(codes, word) != NULL;
}

int csv_minor_places(struct slice currency, int scale)
{
    if (scale == 0 ||
        csv_name_in(currency, "BIF|CLP|DJF|GNF|ISK|JPY|KMF|KRW|PYG|RWF|UGX|VND|VUV|XAF|XOF|XPF")) {
        return 0;
    }
    if (csv_name_in(currency, "BTC|BCH|ETH|LTC|XRP|TRX|BNB|DOGE")) {
        return scale;
    }
    return csv_name_in(currency, "BHD|IQD|JOD|KWD|LYD|OMR|TND") ? 3 : 2;
}

bool csv_has_fraction(struct slice text)
{
    const char *mark = strpbrk(text.base, ".,");

    while (mark != NULL && strspn(mark + 1, "0123456789") == 3) {
        mark = strpbrk(mark + 1, ".,");
    }
    return mark != NULL && without_point_zero(text).len == text.len;
}

bool csv_names_minor_unit(struct slice header)
{
    return csv_header_matches(header, minor_units);
}

int csv_amount_in_unit(struct csv_table *t, int column, struct csv_unit unit, struct slice currency,
                       int scale, nanos *out, struct fault *fault)
{
    int places =
        unit.column == CSV_NO_COLUMN ? unit.places : implied_places(csv_text(t, unit.column));

    if (places == CSV_NO_UNIT && unit.column != CSV_NO_COLUMN) {
        return csv_cell_error(t, unit.column, fault,
                              "is not a unit; expected decimal places such as 2, or a divisor "
                              "such as 100");
    }
    if (csv_amount(t, column, currency, scale, out, fault) != 0) {
        return -1;
    }
    if (places == CSV_NO_UNIT && *out != 0 && scale > 0 && !t->in_major_units[column]) {
        if (csv_names_minor_unit(t->header.cells[column])) {
            csv_cell_error(
                t, column, fault,
                "may be in minor units; set amount_scale (--amount-scale) to 2 for cents, or to 0 "
                "for "
                "whole units. For currencies with different minor units, name a column of "
                "decimal places in unit_column (--map unit=COLUMN)");
            return csv_ask(t, fault, CSV_UNIT_OPTION);
        }
        t->in_major_units[column] = true;
    }
    if (places > 0 && *out % nanos_unit(0) != 0) {
        return csv_cell_error(t, column, fault, "has a fraction, so it is not in minor units");
    }
    for (; places > 0; places--, *out /= 10) {
        if (*out % 10 != 0) {
            return csv_cell_error(t, column, fault, "has more than 9 decimal places in its unit");
        }
    }
    return 0;
}
