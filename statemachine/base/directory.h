/* Makes and syncs directories, so that what was created or renamed in them survives a crash. Any
 * thread. */
#ifndef FLORIN_DIRECTORY_H
#define FLORIN_DIRECTORY_H

#include "statemachine/base/report.h"

/* As mkdir -p, with the mode 700. Returns 0, or -1 with a fault that names the path. */
[[nodiscard]] int folder_make(const char *path, struct fault *fault);

/* directory_sync_parent syncs the directory that contains `path`. Each returns 0, or -1 with errno
 * set. */
int directory_sync(const char *path);
int directory_sync_parent(const char *path);

#endif
