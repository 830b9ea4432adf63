/* The number of elements of an array. The compiler warns if it is given a pointer. */
#ifndef FLORIN_COUNT_H
#define FLORIN_COUNT_H

#define COUNT(array) (sizeof(array) / sizeof *(array))

#endif
