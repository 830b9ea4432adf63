/* The result of `call`, as a pointer to const `type` if `pointer` points to anything const. */
#ifndef KEEP_CONST
#define KEEP_CONST(type, pointer, call)                                                            \
    _Generic(1 ? (pointer) : (void *)1, const void *: (const type *)(call), default: (call))
#endif
