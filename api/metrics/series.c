/* Writes lines of Prometheus text; series.h has the contract.
 *
 * series_line escapes nothing: a label's value must have no quotation mark, backslash or line
 * break, which holds for a principal's id. A longer line than the header allows is cut without an
 * error, so callers must pass only values of bounded length. */
#include "api/metrics/series.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>

void series_line(struct bytes *out, const char *format, ...)
{
    char text[768];
    va_list args;
    int len;

    va_start(args, format);
    len = vsnprintf(text, sizeof text, format, args);
    va_end(args);
    bytes_append(out, text, (size_t)len < sizeof text ? (size_t)len : sizeof text - 1);
    bytes_append_u8(out, '\n');
}

void series_header(struct bytes *out, const char *name, const char *type, const char *help)
{
    series_line(out, "# HELP %s %s", name, help);
    series_line(out, "# TYPE %s %s", name, type);
}

struct label_value series_escape(struct slice id)
{
    struct label_value value = {0};
    char *to = value.text;

    assert(id.len <= ID_MAX);
    for (size_t i = 0; i < id.len; i++) {
        const char c = id.base[i];

        if (c == '"' || c == '\\' || c == '\n') {
            *to++ = '\\';
        }
        *to++ = c == '\n' ? 'n' : c;
    }
    return value;
}
