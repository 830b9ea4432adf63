/* Turns at work that takes much memory: only so many at once, the others wait. Any thread. */
#ifndef FLORIN_TURNS_H
#define FLORIN_TURNS_H

#include <pthread.h>

struct turns {
    pthread_mutex_t lock; /* guards what follows */
    pthread_cond_t ended;
    unsigned left, waiting;
    bool stopping;
};

void turns_init(struct turns *t, unsigned at_once);
void turns_release(struct turns *t);

/* 0, or -1 when none came within timeout_ms, or will. Those who wait already go first. */
int turns_take(struct turns *t, unsigned timeout_ms);
void turns_end(struct turns *t);

/* From now on nobody gets one, and nobody waits. */
void turns_stop(struct turns *t);

#endif
