/* Makes new names in a directory durable. Each returns 0, or -1 with errno. Any thread. */
#ifndef FLORIN_DIRECTORY_H
#define FLORIN_DIRECTORY_H

int directory_sync(const char *path);
int directory_sync_parent(const char *path);

#endif
