/* Ids and metadata that the rules make up. They live as long as the model. */
#include <inttypes.h>
#include <stdio.h>

#include "statemachine/types/dialect/foreign_id.h"
#include "tests/model/dialect/rules.h"

struct slice model_keep_text(struct model *m, struct slice text)
{
    struct table_key key = table_key1(text);

    return (struct slice){memcpy(table_at(&m->texts, &key), text.base, text.len), text.len};
}

struct slice model_derived_id(struct model *m, struct slice id, const char *word)
{
    char derived[ID_MAX + 1];

    return model_keep_text(m, foreign_id_derive(id, slice_of(word), derived));
}

struct slice model_numbered_id(struct model *m, struct slice id, const char *word)
{
    char suffix[SHORT_ID_MAX];

    snprintf(suffix, sizeof suffix, "%s:%" PRIu64, word, m->seq + 1);
    return model_derived_id(m, id, suffix);
}

struct slice model_with_pair(struct model *m, struct slice metadata, const char *key,
                             struct slice value)
{
    struct metadata_builder builder = {.len = metadata.len};

    if (metadata.len > 0) {
        memcpy(builder.packed, metadata.base, metadata.len);
    }
    metadata_add(&builder, slice_of(key), value);
    return model_keep_text(m, metadata_packed(&builder));
}
