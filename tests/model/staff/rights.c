/* What the scopes of the sender's key allow. */
#include "tests/model/staff/rules.h"

static struct rights rights_of(struct model *m, const struct command *c)
{
    if (c->n_by == 0) {
        return (struct rights){0};
    }
    const struct table_key name = table_key1(c->by[0].key);
    const struct m_key *key = table_at(&m->keys, &name);

    return key->rights;
}

bool model_has_compliance(struct model *m, const struct command *c)
{
    return (rights_of(m, c).scopes & SCOPE_COMPLIANCE) != 0;
}

bool model_lacks_compliance(struct model *m, const struct command *c)
{
    return rights_of(m, c).scoped && !model_has_compliance(m, c);
}

bool model_is_service(struct model *m, const struct command *c)
{
    return rights_of(m, c).service;
}
