/* Writes and reads the list of losing providers; losing.h has the contract. */
#include "api/metrics/losing.h"

#include <stdio.h>

#include "api/metrics/series.h"
#include "statemachine/types/texts.h"

void losing_write_metrics(const struct losing_list *list, struct bytes *out)
{
    char loss[AMOUNT_TEXT_MAX];

    series_header(out, "florin_provider_losing", "gauge",
                  "Only while a provider pays far more than usual: its wins less its stakes in the "
                  "last 15 to 30 minutes. The game is the one that has lost most.");
    for (const struct losing *l = list->items; l < list->items + list->n; l++) {
        money_format(l->loss_minor, l->scale, loss);
        series_line(out, "florin_provider_losing{provider=\"%s\",currency=\"%s\",game=\"%s\"} %s",
                    l->provider, l->currency, series_escape(slice_of(l->game)).text, loss);
    }
}

void losing_append(const struct losing_list *list, struct bytes *out)
{
    uint8_t loss[sizeof(wide_sum)];

    for (const struct losing *l = list->items; l < list->items + list->n; l++) {
        text_append(out, slice_of(l->provider));
        text_append(out, slice_of(l->currency));
        text_append(out, slice_of(l->game));
        bytes_append_u8(out, l->scale);
        store_wide(loss, l->loss_minor);
        bytes_append(out, loss, sizeof loss);
    }
}

static void take_id(struct cursor *in, char to[static ID_MAX + 1])
{
    const struct slice id = text_take_long_id(in);

    snprintf(to, ID_MAX + 1, "%.*s", (int)id.len, id.len > 0 && !in->failed ? id.base : "");
}

bool losing_take(struct cursor *in, struct losing *l)
{
    take_id(in, l->provider);
    take_id(in, l->currency);
    take_id(in, l->game);
    l->scale = cursor_u8(in);
    l->loss_minor = cursor_wide(in);
    return !in->failed && l->scale <= SCALE_MAX;
}
