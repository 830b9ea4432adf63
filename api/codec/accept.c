#include "api/codec/accept.h"

#include <string.h>
#include <strings.h>

enum { WEIGHT_MAX = 1000 };

/* How closely a media range names a form. */
enum closeness { NOT_AT_ALL, BY_ANYTHING, BY_FAMILY, BY_NAME };

struct wish {
    enum closeness closeness;
    int weight; /* in thousandths */
};

static bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

/* "0.25"; what is no weight counts as none given. */
static int read_weight(const char *at)
{
    int weight = 0;
    int unit = WEIGHT_MAX / 10;

    if (*at != '0') {
        return WEIGHT_MAX;
    }
    if (at[1] == '.') {
        for (at += 2; is_digit(*at) && unit > 0; at++, unit /= 10) {
            weight += (*at - '0') * unit;
        }
    }
    return weight;
}

/* The weight among the parameters of a range that ends at `end`. */
static int find_weight(const char *at, const char *end)
{
    while ((at = memchr(at, ';', (size_t)(end - at))) != NULL) {
        at += 1 + strspn(at + 1, " \t");
        if (strncasecmp(at, "q=", 2) == 0) {
            return read_weight(at + 2);
        }
    }
    return WEIGHT_MAX;
}

/* The range that names a form most closely decides on it. */
static void note(struct wish *w, enum closeness closeness, int weight)
{
    if (closeness > w->closeness || (closeness == w->closeness && weight > w->weight)) {
        *w = (struct wish){closeness, weight};
    }
}

static bool names(const char *type, size_t len, const char *subtype)
{
    size_t n = strlen(subtype);

    return len > n && strncasecmp(type + len - n, subtype, n) == 0;
}

enum accepted accept_read(const char *header)
{
    struct wish json = {NOT_AT_ALL, 0}, msgpack = {NOT_AT_ALL, 0};

    if (header == NULL) {
        return ACCEPTED_EITHER;
    }
    while (*header != '\0') {
        const char *type = header + strspn(header, " \t,");
        size_t len = strcspn(type, " \t,;");
        const char *end = type + strcspn(type, ",");
        int weight = find_weight(type, end);

        if (names(type, len, "json")) {
            note(&json, BY_NAME, weight);
        } else if (names(type, len, "msgpack")) {
            note(&msgpack, BY_NAME, weight);
        } else if (names(type, len, "/*")) {
            enum closeness closeness = *type == '*' ? BY_ANYTHING : BY_FAMILY;

            if (closeness == BY_ANYTHING || strncasecmp(type, "application/", 12) == 0) {
                note(&json, closeness, weight);
                note(&msgpack, closeness, weight);
            }
        }
        header = end;
    }
    if (msgpack.weight != json.weight || json.weight == 0) {
        return msgpack.weight > json.weight ? ACCEPTED_MSGPACK : ACCEPTED_JSON;
    }
    return msgpack.closeness == BY_NAME ? ACCEPTED_MSGPACK : ACCEPTED_EITHER;
}
