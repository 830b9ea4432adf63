/* The files that a config names, looked at before a node is made of them.
 *
 * A secret that is missing, or that others can read, or another node's key does not get better by
 * trying again: it is a mistake of the config (EXIT_CONFIG), and found by --check as well. */
#ifndef FLORIN_CHECK_H
#define FLORIN_CHECK_H

#include "api/backend/keyring.h"
#include "cluster-config/config/config.h"

/* 0, or -1 with the fault that names the file and what to do. `at_any_time`: a certificate that
 * does not hold now passes, for the clock may be what is wrong, and that does get better. */
int node_check_files(const struct florin_config *config, bool at_any_time, struct fault *fault);

/* Logs a warning for each file that is usable but probably not what the operator meant. */
void node_warn_about_files(const struct florin_config *config);

/* Reads secret_box_file and each secret_box_accept_file. 0, or -1 with the fault. The caller wipes
 * the ring. */
int node_read_keyring(const struct florin_config *config, struct keyring *ring,
                      struct fault *fault);

#endif
