/* Text in the form in which a search compares it. Pure; any thread. */
#ifndef FLORIN_FOLD_H
#define FLORIN_FOLD_H

#include "statemachine/base/bytes.h"

/* Appends the text without letter case, accents and character width: "MÜßIG" becomes "mussig".
 * Appends nothing unless it is UTF-8 without NUL. The result depends on GLib's Unicode version, so
 * no rule may use it. */
void fold_append(struct bytes *out, struct slice text);

#endif
