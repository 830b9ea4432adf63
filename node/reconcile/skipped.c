/* Counts and sums the rows that are not compared, so that none disappears unseen. */
#include "node/reconcile/run.h"

#include "statemachine/base/utf8.h"

static struct skipped *group_of(struct run *run, const char *category, const char *currency)
{
    for (struct skipped *g = run->skipped_groups; g < run->skipped_groups + run->n_skipped_groups;
         g++) {
        if (strcmp(g->category, category) == 0 && strcmp(g->currency, currency) == 0) {
            return g;
        }
    }
    if (run->n_skipped_groups == RUN_SKIPPED_MAX) {
        return &run->skipped_groups[RUN_SKIPPED_MAX - 1];
    }
    struct skipped *g = &run->skipped_groups[run->n_skipped_groups++];
    bool last = run->n_skipped_groups == RUN_SKIPPED_MAX;

    snprintf(g->category, sizeof g->category, "%s", last ? "(other)" : category);
    snprintf(g->currency, sizeof g->currency, "%s", last ? "" : currency);
    return g;
}

void skipped_add(struct run *run, struct slice category, const struct item *row)
{
    char name[TYPE_ALIAS_MAX + 1];

    category.len = (size_t)csv_excerpt(category, TYPE_ALIAS_MAX);
    if (!utf8_printable(category)) {
        category = slice_of("(unreadable)");
    }
    snprintf(name, sizeof name, "%.*s", (int)category.len, category.base);
    struct skipped *g = group_of(run, name, row->no_amount ? "" : row->currency);

    run->skipped++;
    g->rows++;
    g->amount += g->currency[0] != '\0' ? row->amounts.net : 0;
}

int skipped_write(struct run *run, struct writer *w)
{
    struct ledger_source *ledger = run->request->ledger;
    char text[NANOS_TEXT_MAX];

    writer_key(w, "skipped_categories");
    writer_open_list(w);
    for (struct skipped *g = run->skipped_groups; g < run->skipped_groups + run->n_skipped_groups;
         g++) {
        writer_open_map(w);
        writer_put_string(w, "category", g->category);
        writer_put_u64(w, "rows", g->rows);
        if (g->currency[0] != '\0') {
            int scale = ledger->scale(ledger, slice_of(g->currency));

            if (scale < 0) {
                return -1;
            }
            writer_put_string(w, "currency", g->currency);
            writer_put_string(w, "amount", nanos_format(g->amount, (unsigned)scale, text));
        }
        writer_close_map(w);
    }
    writer_close_list(w);
    return 0;
}
