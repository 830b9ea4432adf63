/* Single values of a configuration file: text in, checked value out. Pure; any thread.
 *
 * Each returns 0 with *out set, or -1 and leaves *out alone. What was expected is for the caller to
 * say: it knows the key. */
#ifndef FLORIN_CONFIG_VALUE_H
#define FLORIN_CONFIG_VALUE_H

#include "statemachine/base/bytes.h"

/* "64MiB", "256KiB", "4096B", "2GiB": bytes. A number without a unit is refused (but 0), because
 * half of those who write one mean something else. */
int value_size(struct slice text, uint64_t *out);

/* "200ms", "5s", "1min": milliseconds. */
int value_duration(struct slice text, uint64_t *out_ms);

/* A longer time, in seconds: a number with s, min, h or d. */
int value_period(struct slice text, uint64_t *out_s);

/* "host:port" or "[ipv6]:port" with a port from 1 to 65535, that fits `len` with its NUL. */
int value_address(struct slice text, char *out, size_t len);

/* A numeric IPv4 or IPv6 address without a port, as text that fits 64 bytes. */
int value_host_address(struct slice text, char out[static 64]);

/* Whether an address that value_address took is reached from this machine only: 127.0.0.0/8, [::1]
 * and the name localhost. */
bool value_address_loopback(const char *address);

/* The same for a host without a port. An IPv6 address may be in brackets. */
bool value_host_loopback(struct slice host);

/* How a size or duration reads in a message: the largest unit that divides it. Returns `text`. */
const char *value_size_text(uint64_t bytes, char text[static 32]);
const char *value_duration_text(uint64_t ms, char text[static 32]);

/* Removes a leading UTF-8 byte order mark. */
struct slice value_without_bom(struct slice text);

/* Without what editors add: a byte order mark, blank lines and spaces. */
struct slice value_content(struct slice text);

/* Whether the text starts with a UTF-16 byte order mark. */
bool value_is_utf16(struct slice text);

/* Removes a matching pair of single or double quotes. */
struct slice value_unquoted(struct slice text);

#endif
