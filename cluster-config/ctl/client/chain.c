/* Reads the ledger and the audit log in pages; chain.h has the contract. */
#include "cluster-config/ctl/client/chain.h"

#include <inttypes.h>
#include <malloc.h>

#include "api/codec/body.h"

/* An entry with eight postings and the most metadata has about 200 values. */
enum { PAGE_VALUES_MAX = 1000 * CHAIN_PAGE_ITEMS, KEPT_BYTES = 8 << 20 };

static const struct {
    const char *path, *member;
} chains[] = {
    [CHAIN_LEDGER] = {"/v1/ledger", "entries"},
    [CHAIN_AUDIT] = {"/v1/audit", "actions"},
};

void chain_page_release(struct chain_page *page)
{
    tree_release(&page->tree);
    bytes_release(&page->body);
    *page = (struct chain_page){0};
}

static int fetch(struct ctl *ctl, struct chain_range range, struct bytes *body)
{
    struct ctl_reply reply = {0};
    char path[128];

    snprintf(path, sizeof path, "%s?from=%" PRIu64 "&limit=%" PRIu32 "%s", chains[range.kind].path,
             range.from, range.limit, range.stale ? "&consistency=stale" : "");
    ctl->unparsed = true;
    const int rc = ctl_call(ctl, path, NULL, &reply);

    ctl->unparsed = false;
    ctl_reply_release(&reply);
    bytes_append(body, ctl_http_answer(ctl).base, ctl_http_answer(ctl).len);
    return rc;
}

int chain_page_read(struct chain_page *page, struct ctl *ctl, struct chain_range range)
{
    const char *member = chains[range.kind].member;
    struct problem problem;

    /* glibc would return each tree's memory to the kernel, and fault it in again for the next. */
    mallopt(M_TRIM_THRESHOLD, KEPT_BYTES);
    tree_release(&page->tree);
    bytes_clear(&page->body);
    page->first = NULL;
    page->n = 0;
    const int rc = fetch(ctl, range, &page->body);

    page->is_answered = rc == CTL_OK;
    if (rc != CTL_OK) {
        return rc;
    }
    if (body_parse_response(slice_of_bytes(&page->body), PAGE_VALUES_MAX, &page->tree, &problem) !=
        0) {
        return ctl_fail(CTL_UNAVAILABLE, "the response has no list \"%s\". %s", member,
                        problem.detail);
    }
    const struct value *list = value_get(page->tree.root, member);

    if (!value_is(list, VALUE_LIST)) {
        return ctl_fail(CTL_UNAVAILABLE, "the response has no list \"%s\"", member);
    }
    page->first = list->first;
    page->n = list->n;
    return CTL_OK;
}

struct ctl_chain ctl_chain_of(const struct ctl *ctl, enum chain_kind kind, uint64_t from)
{
    return (struct ctl_chain){.next = {kind, from, CHAIN_PAGE_ITEMS, ctl->options.stale}};
}

/* Moves on by the current page's `next`. */
static int advance(struct ctl_chain *c)
{
    const struct value *next = value_get(c->page.tree.root, "next");

    if (next == NULL) {
        c->next.from = 0;
        return CTL_OK;
    }
    if (next->kind != VALUE_INTEGER || next->integer <= (int64_t)c->next.from) {
        return ctl_fail(CTL_UNAVAILABLE, "the response does not continue the list \"%s\"",
                        chains[c->next.kind].member);
    }
    c->next.from = (uint64_t)next->integer;
    return CTL_OK;
}

bool ctl_chain_next(struct ctl *ctl, struct ctl_chain *c)
{
    if (c->rc == CTL_OK && c->page.n > 0) {
        c->rc = advance(c);
    }
    if (c->rc != CTL_OK || c->next.from == 0) {
        c->page.n = 0;
        return false;
    }
    c->rc = chain_page_read(&c->page, ctl, c->next);
    if (c->page.n == 0) {
        c->next.from = 0;
    }
    return c->page.n > 0;
}

int ctl_chain_end(struct ctl_chain *c)
{
    chain_page_release(&c->page);
    return c->rc;
}
