/* In two thirds of the tight episodes, a clerk with two keys sends much of the staff's work, and
 * colleagues decide what is above the allowance. These episodes have no restore. */
#include "tests/model/generate.h"

#include <sys/param.h>

#include "statemachine/types/command_spec.h"
#include "tests/model/staff/rules.h"

static const char *const keys[] = {"clerk", "clerk2", "chief", "chief2"};

static bool has_staff(const struct generator *g)
{
    return g->model.level_3 && g->script->seed % 3 != 0;
}

static bool hire(struct generator *g, struct command *c)
{
    static const uint8_t secret_hash[SECRET_HASH_BYTES] = {1};
    struct rights rights = {.limited = true};
    struct slice currency = generator_currency(g);
    struct bytes encoded = {0};

    if (!model_currency(&g->model, currency)->exists) {
        return false;
    }
    rights_allow(&rights, currency, (struct decimal){chance_below(&g->chance, 60), 0});
    rights_append(&rights, &encoded);
    c->type = COMMAND_KEY_CREATE;
    c->name = slice_of(keys[g->n_staff]);
    c->principal = slice_of(keys[g->n_staff == 1 ? 0 : g->n_staff]);
    c->role = ROLE_PLATFORM;
    c->secret_hash = secret_hash;
    c->rights = generator_bytes(g, encoded.base, encoded.len);
    bytes_release(&encoded);
    g->n_staff++;
    return true;
}

bool generator_approval(struct generator *g, struct command *c)
{
    uint64_t n = g->model.approvals.n;

    if (!has_staff(g)) {
        return false;
    }
    command_init(c);
    if (g->n_staff < sizeof keys / sizeof *keys) {
        return hire(g, c);
    }
    if (n == 0 ||
        !generator_percent(g, model_approval(&g->model, n)->status == APPROVAL_PENDING ? 10 : 1)) {
        return false;
    }
    if (generator_percent(g, 5)) {
        c->type = COMMAND_KEY_UPDATE;
        c->name = slice_of("clerk2");
        c->disabled = generator_percent(g, 30);
        return true;
    }
    uint64_t back = chance_below(&g->chance, generator_percent(g, 80) && n > 3 ? 3 : (unsigned)n);
    struct slice who = slice_of(keys[generator_percent(g, 5) ? 0 : 2 + generator_percent(g, 30)]);

    c->type = generator_percent(g, 85) ? COMMAND_APPROVE : COMMAND_REJECT;
    c->name = generator_text(g, "%s", model_approval(&g->model, n - back)->id);
    c->reason = slice_of("checked");
    c->claim_epoch = c->type == COMMAND_APPROVE && generator_percent(g, 70) ? g->model.epoch : 0;
    c->by[c->n_by++] = (struct actor){who, who, who, who, .role = ROLE_PLATFORM};
    if (command_has_preview(model_approval(&g->model, n - back)->command,
                            MAX(g->model.level, FEATURE_LEVEL_8))) {
        generator_preview(g, c);
    }
    return true;
}

void generator_allowance(struct generator *g, struct command *c)
{
    bool by_platform = c->type == COMMAND_PAYMENT
                           ? c->payload.base[0] == PAYMENT_STAFF_ASSIGN ||
                                 c->payload.base[0] == PAYMENT_STAFF_REFUND
                           : c->type == COMMAND_GRANT ||
                                 model_principal(&g->model, c->principal)->role == ROLE_PLATFORM;

    /* The model adds up an allowance from records, and free rounds may have none. */
    if (has_staff(g) && c->type != COMMAND_FREE_ROUNDS && g->n_staff > 1 &&
        command_spec(c->type)->charge > CHARGE_NOTHING && by_platform && generator_percent(g, 60)) {
        c->key = slice_of(keys[generator_percent(g, 30)]);
    }
}
