/* GET /v1/losing: the providers that any node finds losing (api/metrics/losing.h), for staff, who
 * usually cannot reach /metrics. */
#include "api/metrics/losing.h"

#include "api/request/parameters.h"
#include "api/v1/lookups/handlers.h"
#include "api/v1/lookups/broadcast.h"
#include "api/v1/render.h"
#include "statemachine/types/texts.h"

struct found {
    unsigned shard;
    struct losing losing;
};

static struct found *found_begin(const struct bytes *list)
{
    return (struct found *)(void *)list->base;
}

static size_t found_count(const struct bytes *list)
{
    return list->len / sizeof(struct found);
}

/* The nodes of a shard index the same entries, some seconds apart. The highest loss stands. */
static void keep(struct bytes *list, const struct found *found)
{
    for (size_t i = 0; i < found_count(list); i++) {
        struct found *old = &found_begin(list)[i];

        if (old->shard == found->shard &&
            strcmp(old->losing.provider, found->losing.provider) == 0 &&
            strcmp(old->losing.currency, found->losing.currency) == 0) {
            if (found->losing.loss_minor > old->losing.loss_minor) {
                *old = *found;
            }
            return;
        }
    }
    bytes_append(list, found, sizeof *found);
}

static bool take_answer(void *list, unsigned shard, uint64_t, struct cursor answer)
{
    struct found found = {.shard = shard};

    if (!slice_is(text_take(&answer), LOSING_QUESTION)) {
        return false;
    }
    while (losing_take(&answer, &found.losing)) {
        keep(list, &found);
    }
    return true;
}

static void write_found(struct exchange *x, const struct found *found)
{
    const struct losing *l = &found->losing;

    writer_open_map(&x->w);
    writer_put_string(&x->w, "provider", l->provider);
    writer_put_string(&x->w, "currency", l->currency);
    writer_put_given(&x->w, "game", slice_of(l->game));
    broadcast_write_place(x, found->shard, 0);
    render_put_money(&x->w, "loss", l->loss_minor, l->scale);
    writer_close_map(&x->w);
}

int handle_losing(struct exchange *x)
{
    struct bytes list = {0};
    struct broadcast broadcast = {slice_of(LOSING_QUESTION), take_answer, .context = &list};

    if (parameters_read(x, NULL, 0) != 0) {
        return -1;
    }
    writer_open_map(&x->w);
    broadcast_run(x, &broadcast);
    broadcast_release(&broadcast);
    writer_key(&x->w, "losing");
    writer_open_list(&x->w);
    for (size_t i = 0; i < found_count(&list); i++) {
        write_found(x, &found_begin(&list)[i]);
    }
    writer_close_list(&x->w);
    writer_close_map(&x->w);
    bytes_release(&list);
    return 0;
}
