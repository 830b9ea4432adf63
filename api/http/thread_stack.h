/* The stack size of the API's threads.
 *
 * Debian's CivetWeb has 100 KiB worker stacks compiled in, which SQLite and the ZIP writer
 * overflow, and has no option for the size. This module therefore replaces libc's
 * pthread_attr_setstacksize for the whole process: no caller gets less than THREAD_STACK_BYTES.
 * Untouched pages use no memory. Any thread. */
#ifndef FLORIN_API_THREAD_STACK_H
#define FLORIN_API_THREAD_STACK_H

#include <pthread.h>

constexpr int THREAD_STACK_BYTES = 1 << 20;

/* Initializes the attributes of a thread with a worker's stack. The caller destroys them. */
void thread_stack_attributes(pthread_attr_t *attributes);

#endif
