/* The process's clocks. Any thread. The argument is ignored; it lets the functions serve as
 * callbacks. */
#ifndef FLORIN_CLOCKS_H
#define FLORIN_CLOCKS_H

#include <stdint.h>

uint64_t node_now_ms(void *node);  /* monotonic */
uint64_t node_wall_ms(void *node); /* Unix time */

#endif
