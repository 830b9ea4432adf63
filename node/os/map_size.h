/* Chooses the size of the store's memory map for `store_map_bytes = auto`. Any thread. */
#ifndef FLORIN_MAP_SIZE_H
#define FLORIN_MAP_SIZE_H

#include <stdint.h>

/* Returns twice the size of the file system that holds `directory`, within 1 TiB to 16 TiB, so that
 * a disk of up to 8 TiB can be doubled and still fills before the map. Where address space is
 * limited, returns less, but at least 64 GiB. */
uint64_t map_size_auto_bytes(const char *directory);

#endif
