/* Previews, maximum write-offs, and the reversal of a refund by staff. */
#include "tests/model/generate.h"

#include "statemachine/types/command_spec.h"

void generator_preview(struct generator *g, struct command *c)
{
    if (!g->model.level_7 || !command_spec(c->type)->has_preview) { /* level 7 must refuse them */
        return;
    }
    c->dry_run |= generator_percent(g, 15);
    if ((c->type == COMMAND_VOID || c->type == COMMAND_ROUND_VOID || c->type == COMMAND_APPROVE) &&
        generator_percent(g, 30)) {
        c->max_write_off =
            (struct decimal){generator_percent(g, 50) ? 0 : chance_below(&g->chance, 300), 1};
    }
}

bool generator_reopen(struct generator *g, struct command *c)
{
    enum { RECENT = 10 };
    const struct model *m = &g->model;

    for (uint64_t seq = m->seq; m->level_7 && seq > 0 && seq + RECENT > m->seq; seq--) {
        const struct record *r = &m->records[seq - 1];

        if (r->type == COMMAND_UNALLOCATED && r->key.len > 0 && generator_percent(g, 8)) {
            command_init(c);
            c->type = COMMAND_REVERSAL;
            c->gateway = generator_bytes(g, r->gateway.base, r->gateway.len);
            c->principal = generator_reporter(g, c->gateway);
            c->original = generator_bytes(g, r->id.base, r->id.len);
            return true;
        }
    }
    return false;
}
