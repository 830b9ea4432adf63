/* Where `florinctl publish` delivers events. One thread. */
#ifndef FLORIN_CTL_PUBLISH_SINK_H
#define FLORIN_CTL_PUBLISH_SINK_H

#include "cluster-config/ctl/cli/command.h"
#include "cluster-config/publisher/page.h"

constexpr int SINK_TIMEOUT_S = 15;

/* Why a delivery has stopped. The text never contains the address, which may hold a secret. */
struct sink_failure {
    struct fault fault;
    uint64_t retry_after_ms; /* 0: the receiver named no time */
    bool gone;               /* the receiver wants no more events */
};

struct sink {
    /* Sends the events of the page from *done on, in order, and advances *done past those that are
     * acknowledged. False with the failure if some are left; the next call must then have the same
     * page and *done. A call without events keeps a connection alive. */
    bool (*deliver)(struct sink *sink, const struct event_page *page, size_t *done,
                    struct sink_failure *failure);
    void (*close)(struct sink *sink); /* frees it */
    unsigned page_events;             /* a crash repeats at most this many */
};

/* Each function checks the options and returns a new sink, which borrows `ctl` and connects only
 * when it first delivers. Returns NULL after printing the error. */
struct sink *sink_webhook(const struct ctl *ctl);
struct sink *sink_amqp(const struct ctl *ctl);

#endif
