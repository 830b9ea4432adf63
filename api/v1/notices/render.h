/* Writes the notices of a request as members of a response. Any thread. */
#ifndef FLORIN_NOTICES_RENDER_H
#define FLORIN_NOTICES_RENDER_H

#include "api/v1/notices/facts.h"

/* `notices`, and `notices_omitted` if there are more. */
void notices_write(struct writer *w, const struct facts *f);

/* An approval's `duplicates`, which are its notices of an equal amount, and
 * `duplicates_incomplete`. */
void notices_write_duplicates(struct writer *w, const struct facts *f);

#endif
