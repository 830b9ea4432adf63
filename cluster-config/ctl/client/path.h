/* Request paths that contain users' ids. */
#ifndef FLORIN_CTL_PATH_H
#define FLORIN_CTL_PATH_H

#include "cluster-config/ctl/base/ctl.h"

/* Appends percent-encoded text to the string in `path`, as much as fits in `cap` bytes. */
void ctl_path_escape(char *path, size_t cap, const char *text);

/* Appends "?key=value" to a path of `cap` bytes, or "&key=value" if the path has a query already.
 * The key and the value are percent-encoded. A NULL value adds nothing. */
void ctl_path_add(char *path, size_t cap, const char *key, const char *value);
void ctl_path_add_number(char *path, size_t cap, const char *key, uint64_t value);
/* With --stale, lets a node answer from its own state, even without a majority. */
void ctl_path_add_consistency(const struct ctl *ctl, char *path, size_t cap);

/* Writes `before`, the encoded id of a transaction, player or round, and `after`. Returns false
 * after printing an error if the id is invalid. */
bool ctl_path_of(char path[static CTL_PATH_MAX], const char *before, const char *id,
                 const char *after);

/* The same for a provider's or gateway's own id, which a dialect may have mapped to a ledger id. */
bool ctl_path_of_foreign(char path[static CTL_PATH_MAX], const char *before, const char *id,
                         const char *after);

#endif
