/* Text folding: reduces text to the form in which a search compares it. Pure; any thread. */
#ifndef FLORIN_FOLD_H
#define FLORIN_FOLD_H

#include "statemachine/base/bytes.h"

/* Appends the text without letter case, accents, apostrophes and character width. Latin letters and
 * punctuation become ASCII where the C library has a spelling for them: "MÜßIG" becomes "mussig",
 * and "Łukasz O’Dea" becomes "lukasz odea". Appends nothing unless the text is UTF-8 without NUL.
 *
 * The result does not depend on the process's locale. It does depend on the versions of GLib and
 * the C library, which can differ between replicas, so no replicated rule may use it. */
void fold_append(struct bytes *out, struct slice text);

/* False if the system lacks the locale C.UTF-8. Letters such as "ł" then stay as they are. */
bool fold_can_transliterate(void);

#endif
