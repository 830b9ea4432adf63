/* The commands that florind runs offline. */
#ifndef FLORIN_CTL_OFFLINE_H
#define FLORIN_CTL_OFFLINE_H

/* Replaces this process with florind, which implements `restore` and `recover` because they write a
 * node's data. florind gets the arguments that follow the command's name. Returns, with an exit
 * code, only if florind is not started. */
int ctl_offline(int argc, char **argv);

#endif
