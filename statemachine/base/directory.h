/* Syncs a directory, so that files which were created or renamed in it survive a crash.
 * directory_sync_parent syncs the directory that contains `path`. Each function returns 0, or -1
 * with errno set. Any thread. */
#ifndef FLORIN_DIRECTORY_H
#define FLORIN_DIRECTORY_H

int directory_sync(const char *path);
int directory_sync_parent(const char *path);

#endif
