/* Gives every request of a sign-on the same limits: those of api/http/outbound.h, the deadline, and
 * a response of at most 256 KiB. Each request has a new connection, and uses the environment's
 * proxy, except on loopback.
 *
 * The caller must have checked the URL, and judges the status. A request without a response gives a
 * problem that names the endpoint and quotes no credential. It adds that API keys still work, so
 * that staff know a way in while the identity provider is down. */
#include "api/v1/sso/fetch.h"

int fetch_run(const struct fetch *f, struct bytes *body, struct problem *problem)
{
    const struct outbound_request request = {
        .url = f->url,
        .proxy = url_classify(f->url) == URL_LOOPBACK ? "" : NULL,
        .resolver = f->resolver,
        .ca_file = f->ca_file,
        .user = f->user,
        .password = f->password,
        .headers = f->headers,
        .body = f->form,
        .deadline_us = f->deadline_us,
        .response_max = FETCH_BYTES_MAX,
    };
    struct outbound_client *client = outbound_client_new();
    struct fault fault;
    int status = outbound_send(client, &request, body, &fault);

    outbound_client_free(client);
    return status >= 0
               ? status
               : problem_set(problem, PROBLEM_IDENTITY_PROVIDER,
                             "Its %s failed: %s. API keys still work.", f->what, fault.text);
}
