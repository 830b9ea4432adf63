/* One request on a CivetWeb connection: its bytes in, its answer out. Private to server.c. */
#ifndef FLORIN_CONNECTION_H
#define FLORIN_CONNECTION_H

#include <civetweb.h>

#include "api/request/exchange.h"
#include "api/seats.h"
#include "api/throttle/under_way.h"
#include "api/tls/https_clients.h"

/* What all workers borrow from the server. */
struct worker_shared {
    const struct api *api;
    struct seats *seats;
    struct delays *delays;
    struct under_way *under_way;
    struct https_clients *https_clients;
};

/* The state of one CivetWeb worker thread. Only that thread calls the functions below. */
struct worker;

struct worker *worker_new(const struct worker_shared *shared);
void worker_free(struct worker *w); /* accepts NULL */

void connection_begin(const struct mg_connection *conn, struct worker *w);
void connection_end(struct mg_connection *conn, struct worker *w);

/* Serves the request that CivetWeb has parsed. Returns the response's status. */
int connection_serve(struct mg_connection *conn, struct worker *w);

/* Responds to bytes that CivetWeb could not parse. */
void connection_refuse(struct mg_connection *conn, struct worker *w, int status);

#endif
