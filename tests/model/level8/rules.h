/* The model's previews, and the rules of level 8. One thread. */
#ifndef FLORIN_MODEL_LEVEL8_RULES_H
#define FLORIN_MODEL_LEVEL8_RULES_H

#include "tests/model/staff/rules.h"

/* Returns true if it has answered: a dry run, or a command that exceeds its max_write_off. `decide`
 * includes allowances and approvals, and `execute` does not. */
bool model_preview(m_rule *decide, m_rule *execute, struct model *m, const struct command *c,
                   struct m_outcome *out);

/* Whether the win may correct a result that staff have voided and not released since. */
bool model_corrects_void(struct model *m, const struct command *win);

/* Returns true if the reversal names a refund of an unallocated payment by staff. */
bool model_reopen(struct model *m, const struct command *c, struct outcome *o);

#endif
