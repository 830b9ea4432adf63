/* The commands that florind runs offline. */
#ifndef FLORIN_CTL_OFFLINE_H
#define FLORIN_CTL_OFFLINE_H

#include <stdbool.h>

/* `restore FILE ...` and `recover ...` are florind's work, for they make a node's data: it is
 * called with what stands behind the command's name. Returns, with an exit code, only when it can't
 * be. */
int ctl_offline(int argc, char **argv);
bool ctl_is_offline(int argc, char **argv);

#endif
