#include "api/throttle/turns.h"

#include "consensus/os/monotonic.h"

void turns_init(struct turns *t, unsigned at_once)
{
    pthread_mutex_init(&t->lock, NULL);
    pthread_cond_init(&t->ended, NULL);
    t->left = at_once;
    t->waiting = 0;
    t->stopping = false;
}

void turns_release(struct turns *t)
{
    pthread_cond_destroy(&t->ended);
    pthread_mutex_destroy(&t->lock);
}

int turns_take(struct turns *t, unsigned timeout_ms)
{
    const struct timespec until = monotonic_in_ms(timeout_ms);
    bool taken;

    pthread_mutex_lock(&t->lock);
    /* A free turn may be meant for a thread that has yet to wake. Whoever ends a turn and asks for
     * the next at once would otherwise win every time. */
    if (t->left <= t->waiting) {
        t->waiting++;
        while (!t->stopping && monotonic_wait(&t->ended, &t->lock, until) && t->left == 0) {
        }
        t->waiting--;
    }
    taken = t->left > 0 && !t->stopping;
    t->left -= taken ? 1 : 0;
    pthread_mutex_unlock(&t->lock);
    return taken ? 0 : -1;
}

void turns_stop(struct turns *t)
{
    pthread_mutex_lock(&t->lock);
    t->stopping = true;
    pthread_cond_broadcast(&t->ended);
    pthread_mutex_unlock(&t->lock);
}

void turns_end(struct turns *t)
{
    pthread_mutex_lock(&t->lock);
    t->left++;
    pthread_cond_signal(&t->ended);
    pthread_mutex_unlock(&t->lock);
}
