#include "api/files/csv/headers.h"

#include <assert.h>
#include <ctype.h>
#include <regex.h>

enum { WORDS_BYTES_MAX = 128, NAME_BYTES_MAX = 64 };

static const char *const stating[CSV_ROLES] = {
    [CSV_PLAYER] = "^(user|(customer|member|client|account|owner|holder) ?id)$",
    [CSV_UNIT] = "^(units?|scale|decimals|decimal ?places|exponent|divisor)$"};

static const char *const pointing[CSV_ROLES] = {
    [CSV_PLAYER] = "^((fk|ext|external|wallet|account|id) ?)?(uid|user|usr|player|customer|cust|"
                   "member|client|account|owner|holder|patron|inhaber|kunden?|spieler)"
                   "( ?(id|uu?id|guid|no|nr|num|number|nummer|ref|key|fk))?$",
    [CSV_CURRENCY] = "currency|ccy",
    [CSV_UNIT] = "^((currency|ccy|amount|balance|money|minor|rate|unit|scale|scaling) ?)?(units?|"
                 "scale|decimals?|(decimal ?)?(places|digits)|precision|exp|exponent|power|per|"
                 "divis[oe]r|divider|denominat(or|ion)|factor|mult|multiplier|subunits?|minor|"
                 "nominal|einheit|faktor)$"};

/* A header decides what values cannot: 10115 may be a postcode, and 2 the id of a brand. */
static const char personal[] = "phone|mobile|zip|post|date|time| at|birth|first|last|surname|level|"
                               "^(tel|telefon|msisdn|dob|age|created|registered|plz|ip|iban|"
                               "house ?(no|number))$";

static const char row_numbers[] = "^(n[or]|row ?(no|num|number)?|line|index)?$"; /* or # */

bool csv_header_matches(struct slice header, const char *pattern)
{
    char words[WORDS_BYTES_MAX + 2];
    unsigned char before = ' ';
    size_t len = 0;
    regex_t regex;

    for (size_t i = 0; i < header.len && len < WORDS_BYTES_MAX; i++) {
        const unsigned char c = (unsigned char)header.base[i];

        if (c >= 0x80 || isalnum(c)) {
            words[len] = ' ';
            len +=
                len > 0 && ((before < 0x80 && !isalnum(before)) || (islower(before) && isupper(c)));
            words[len++] = (char)tolower(c);
        }
        before = c;
    }
    words[len] = '\0';
    const int error = regcomp(&regex, pattern, REG_EXTENDED | REG_NOSUB);

    assert(error == 0); /* the patterns are constants */
    const bool matches = error == 0 && regexec(&regex, words, 0, NULL, 0) == 0;

    regfree(&regex);
    return matches;
}

struct csv_hint csv_header_hint(struct slice header, enum csv_role role, bool of_rates)
{
    const bool of_ids = csv_header_matches(header, "id$");
    struct csv_hint hint = {.points = csv_header_matches(header, pointing[role]),
                            .numbers_rows =
                                header.len > 0 && csv_header_matches(header, row_numbers)};

    if (role == CSV_CURRENCY) {
        hint.allows_any_value = hint.points && !of_rates;
        return hint;
    }
    hint.states = csv_header_matches(header, stating[role]);
    hint.allows_any_value = of_ids || hint.states;
    if (role == CSV_PLAYER) {
        hint.rules_out = header.len == 0 || (!of_ids && csv_header_matches(header, personal));
    } else { /* a rate's decimals say only how precise the rate is */
        hint.rules_out = of_ids || csv_header_matches(header, personal) ||
                         (of_rates && csv_header_matches(header, "decimals|places|precision"));
    }
    return hint;
}

int csv_check_strict(const struct csv_table *t, size_t list_bytes_max, struct fault *fault)
{
    char list[CSV_STRICT_LIST_BYTES_MAX + sizeof ", " + NAME_BYTES_MAX] = "", rest[32] = "";
    int n_unread = 0, n_left_out = 0;
    size_t len = 0;

    assert(list_bytes_max <= CSV_STRICT_LIST_BYTES_MAX);
    for (int i = 0; t->options.strict && i < t->header.n_cells; i++) {
        const struct slice name = t->header.cells[i];
        const char *comma = n_unread > 0 ? ", " : "";

        if (t->ignored[i]) {
            continue;
        }
        /* `ignore` takes a header such as # or a|b only by its position. */
        const bool is_name = name.len <= NAME_BYTES_MAX && csv_name_in(name, name.base);
        const size_t room = sizeof list - len;
        const int added = is_name ? snprintf(list + len, room, "%s%s", comma, name.base)
                                  : snprintf(list + len, room, "%scolumn %d", comma, i + 1);

        n_unread++;
        if (len + (size_t)added <= list_bytes_max) {
            len += (size_t)added;
        } else {
            snprintf(rest, sizeof rest, " and %d more", ++n_left_out);
        }
    }
    return n_unread == 0
               ? 0
               : fault_set(fault,
                           "strict (--strict) needs --map FIELD=COLUMN or --ignore COLUMN "
                           "for: %.*s%s",
                           (int)len, list, rest);
}
