/* The queue of TLS handshakes that can continue, oldest first.
 *
 * A step of a handshake costs a signature, so a thousand steps in one turn of the loop would hold
 * up every open connection for seconds. Each turn therefore runs steps only for SLICE_NS. */
#include <assert.h>

#include "api/tls/https_private.h"

enum {
    SLICE_NS = 2000000, /* a slice ends with the step that exceeds it */
    DELAYED_MS = 250,
    LOG_EVERY_MS = 10000,
};

static void note_delay(struct https *h, uint64_t waited_ms)
{
    uint64_t now_ms = uv_now(&h->loop);

    if (h->flood_logged_ms == 0 || now_ms - h->flood_logged_ms >= LOG_EVERY_MS) {
        h->flood_logged_ms = now_ms;
        report(h->options.reporter, LEVEL_WARN, "api",
               "TLS handshakes arrive faster than this node completes them: new connections wait",
               "waiting=%u waited_ms=%llu remedy=\"%s\"", h->n_queued,
               (unsigned long long)waited_ms,
               "have clients keep their connections open; see docs/operating/tls.md");
    }
    metrics_count_https_delayed(h->options.metrics);
}

static void on_slice(uv_idle_t *slice)
{
    struct https *h = slice->data;
    uint64_t end_ns = uv_hrtime() + SLICE_NS;

    do {
        struct link *l = TAILQ_FIRST(&h->handshakes);
        uint64_t waited_ms = uv_now(&h->loop) - l->queued_ms;

        if (waited_ms >= DELAYED_MS) {
            note_delay(h, waited_ms);
        }
        l->since_ms += waited_ms; /* only the client's own delay can get the link evicted */
        https_queue_remove(h, l);
        link_shake(l);
    } while (h->n_queued > 0 && uv_hrtime() < end_ns);
}

void https_queue_add(struct https *h, struct link *l)
{
    assert(l->stage == LINK_SHAKING && !l->queued);
    l->queued = true;
    l->queued_ms = uv_now(&h->loop);
    TAILQ_INSERT_TAIL(&h->handshakes, l, in_queue);
    h->n_queued++;
    uv_idle_start(&h->slice, on_slice);
}

void https_queue_remove(struct https *h, struct link *l)
{
    if (!l->queued) {
        return;
    }
    l->queued = false;
    TAILQ_REMOVE(&h->handshakes, l, in_queue);
    if (--h->n_queued == 0) {
        uv_idle_stop(&h->slice);
    }
}
