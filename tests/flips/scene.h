/* Three nodes with 1,400 wins and some withdrawals, saved while stopped, so that each trial starts
 * from the same files. The first node is the one to damage. It has the shortest election timeout.
 */
#ifndef FLORIN_FLIPS_SCENE_H
#define FLORIN_FLIPS_SCENE_H

#include "tests/cluster/cluster.h"
#include "tests/cluster/flips.h"

enum { SCENE_NODES = 3, DAMAGED = 0, SCENE_STEPS_MAX = 64, EXIT_FATAL = 70 };

enum ending {
    ENDING_RIGHT,   /* every answer was right, and the node runs */
    ENDING_CHECK,   /* a check stopped the node, with a message */
    ENDING_HANDLED, /* it met a signal, and its handler named the file */
    ENDING_SIGNAL,  /* a signal ended it without a message */
    ENDINGS,
};

struct scene {
    struct cluster cluster;
    struct http http;
    char store[400]; /* of the first node */
    struct flip_map map;
    const char *trial; /* for messages */
    enum ending ending;
    char *expected[SCENE_STEPS_MAX]; /* what the intact cluster answered to each step */
    unsigned step;
};

/* Leaves the nodes stopped. */
void scene_make(struct scene *s, const char *florind);
void scene_destroy(struct scene *s);

/* Stops the nodes, and puts the saved files back. */
void scene_reset(struct scene *s);

/* Adds a line to the first node's config. */
void scene_configure(struct scene *s, const char *line);

/* Starts from the saved files with this bit flipped, makes the first node the leader, repeats every
 * transaction and books new ones. Ends the test at a wrong answer, a hang, or the end of another
 * node. */
enum ending scene_try(struct scene *s, const struct flip *flip);

#endif
