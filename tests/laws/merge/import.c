/* A merge has no rule for imported records, and needs none: duplicate players arise only below
 * level 4, and a stray stays sealed when level 6 brings imports. */
#include "tests/laws/merge/split.h"

void stray_imports_nothing(struct trial *t)
{
    struct split s = {.t = t};

    if (open_alike(&s)) {
        const struct text row = expand(t, "{moved bet i third ann @ 5|moved win i third ann @ 7}");

        merge(&s);
        expect(t, send_to(&s, STRAY, row) == VERDICT_MERGING, "the stray imports nothing");
        expect(t, send_to(&s, OWNER, row) != VERDICT_MERGING, "the owner judges the row");
    }
    close_copies(&s);
}
