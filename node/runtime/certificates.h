/* The node's certificates while it runs: reloaded on a change or SIGHUP, and their end announced.
 *
 * The links between nodes take no certificate that has ended, and links that are up go on: a
 * cluster whose certificates have ended works until its first lost connection, and then stands
 * still. So the log says it in time, once a day from 30 days before. Loop thread. */
#ifndef FLORIN_CERTIFICATES_H
#define FLORIN_CERTIFICATES_H

#include <stdint.h>

struct node;

/* Times are those of node_now_ms. A stamp is a hash of the files' inodes, sizes and change times.
 */
struct certificates {
    uint64_t expiry_at_ms, poll_at_ms;
    uint64_t retry_at_ms; /* 0 unless the last reload failed */
    uint64_t loaded_stamp, polled_stamp;
};

/* Call it before the files are first read, so that no change is missed. */
void certificates_init(struct node *n);

/* In each pump; looks when it is time to. */
void certificates_look(struct node *n);

/* Reads those of the links and of HTTPS again. What does not fit is said, and the old ones stay. */
void certificates_reload(struct node *n);

#endif
