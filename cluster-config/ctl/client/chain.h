/* Reads the two hash chains, the ledger and the audit log, in pages from the oldest item on.
 *
 *     struct ctl_chain c = ctl_chain_of(ctl, CHAIN_LEDGER, 1);
 *     while (ctl_chain_next(ctl, &c)) { ... c.page.first ... }
 *     return ctl_chain_end(&c);
 *
 * A chain can have billions of items, so a page is parsed with the node's own parser, which takes a
 * fraction of jansson's time. Other lists are read with pager.h. Functions that return int return
 * an exit code, and have printed any error. One thread. */
#ifndef FLORIN_CTL_CHAIN_H
#define FLORIN_CTL_CHAIN_H

#include "api/codec/value.h"
#include "cluster-config/ctl/client/client.h"

constexpr int CHAIN_PAGE_ITEMS = 1000;

enum chain_kind { CHAIN_LEDGER, CHAIN_AUDIT };

struct chain_range {
    enum chain_kind kind;
    uint64_t from; /* a seq, or an action's number */
    uint32_t limit;
    bool stale;
};

/* All zeros is an empty page. */
struct chain_page {
    struct bytes body;
    struct tree tree;          /* borrows from the body */
    const struct value *first; /* item, or NULL */
    size_t n;
    bool is_answered; /* the request has succeeded, even if the response lacks the list */
};

/* Replaces the page, which is empty after an error. Other requests leave the page valid. */
[[nodiscard]] int chain_page_read(struct chain_page *page, struct ctl *ctl,
                                  struct chain_range range);
void chain_page_release(struct chain_page *page);

struct ctl_chain {
    struct chain_range next; /* `from` is 0 at the end */
    struct chain_page page;
    int rc; /* a caller that sets an exit code ends the loop */
};

/* Follows --stale. */
struct ctl_chain ctl_chain_of(const struct ctl *ctl, enum chain_kind kind, uint64_t from);
/* Fetches a page with at least one item. False at the end, and after an error. */
bool ctl_chain_next(struct ctl *ctl, struct ctl_chain *c);
/* Releases the reader and returns its exit code. */
int ctl_chain_end(struct ctl_chain *c);

#endif
