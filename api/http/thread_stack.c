/* Replaces libc's pthread_attr_setstacksize; thread_stack.h says why. */
#include "api/http/thread_stack.h"

#include <dlfcn.h>

int pthread_attr_setstacksize(pthread_attr_t *attributes, size_t bytes)
{
    int (*next)(pthread_attr_t *, size_t) = dlsym(RTLD_NEXT, "pthread_attr_setstacksize");

    return next(attributes, bytes < THREAD_STACK_BYTES ? THREAD_STACK_BYTES : bytes);
}

void thread_stack_attributes(pthread_attr_t *attributes)
{
    pthread_attr_init(attributes);
    pthread_attr_setstacksize(attributes, THREAD_STACK_BYTES);
}
