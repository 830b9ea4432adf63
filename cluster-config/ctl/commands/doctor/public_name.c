/* Finds out where the public name leads.
 *
 * The doctor asks the public endpoints at their own addresses. Those checks therefore pass even
 * while DNS still sends providers to the site from before a restore or failover. This file looks
 * the name up, and probes each address that is no public endpoint's. Such an address may rightly be
 * a balancer's, so checks_name.c judges by the node that answers there. No key is sent. */
#include "cluster-config/ctl/commands/doctor/doctor.h"

#include <arpa/inet.h>
#include <curl/curl.h>

#include "api/http/resolve.h"
#include "cluster-config/ctl/client/probe.h"

#define BALANCER_PORT "443"

/* Adds the host's addresses to the object `set`, as keys in the form that a URL has. */
static bool add_addresses(struct resolver *resolver, const char *host, json_t *set,
                          struct fault *fault)
{
    struct resolved found;

    if (resolver_get(resolver, host, RESOLVER_DEADLINE_MS, &found, fault) != RESOLVER_FOUND) {
        return false;
    }
    for (const union resolved_address *a = found.addresses; a < found.addresses + found.n; a++) {
        char text[INET6_ADDRSTRLEN], in_url[INET6_ADDRSTRLEN + 2];

        if (a->any.sa_family == AF_INET6) {
            inet_ntop(AF_INET6, &a->v6.sin6_addr, text, sizeof text);
            snprintf(in_url, sizeof in_url, "[%s]", text);
        } else {
            inet_ntop(AF_INET, &a->v4.sin_addr, in_url, sizeof in_url);
        }
        json_object_set_new(set, in_url, json_true());
    }
    return true;
}

/* Adds the addresses of the URL's host to `hosts`, and its port to `ports`. */
static void add_endpoint(struct resolver *resolver, const char *url, json_t *hosts, json_t *ports)
{
    CURLU *parsed = curl_url();
    char *host = NULL, *port = NULL;

    if (curl_url_set(parsed, CURLUPART_URL, url, 0) == CURLUE_OK &&
        curl_url_get(parsed, CURLUPART_HOST, &host, 0) == CURLUE_OK &&
        curl_url_get(parsed, CURLUPART_PORT, &port, CURLU_DEFAULT_PORT) == CURLUE_OK) {
        json_object_set_new(hosts, host, json_true());
        json_object_set_new(ports, port, json_true());
        add_addresses(resolver, host, hosts, &(struct fault){""});
    }
    curl_free(host);
    curl_free(port);
    curl_url_cleanup(parsed);
}

/* Tries each port until a node answers. */
static json_t *ask_address(const struct ctl *ctl, const char *address, const char *name,
                           json_t *ports)
{
    json_t *found = json_pack("{ss}", "address", address), *unused;
    const char *port;

    json_object_foreach(ports, port, unused)
    {
        char url[CTL_ENDPOINT_LENGTH_MAX];
        struct ctl_responder responder;

        snprintf(url, sizeof url, "https://%s:%s", address, port);
        if (ctl_probe_port(ctl, url) &&
            ctl_probe_public(ctl, url, name, &responder, &(struct fault){""}) == PROBE_READY) {
            json_object_set_new(found, "ready", json_true());
            json_object_set_new(found, "node", json_integer(responder.node));
            json_object_set_new(found, "generation", json_integer(responder.generation));
            break;
        }
    }
    return found;
}

json_t *doctor_follow_name(const struct ctl *ctl, const char *name, const json_t *public_endpoints)
{
    struct resolver *resolver = resolver_new(RESOLVER_DEADLINE_MS, NULL);
    json_t *own = json_object(), *ports = json_object(), *addresses = json_object();
    json_t *elsewhere = json_array(), *item;
    const char *address;
    struct fault fault;
    size_t i;
    bool resolves = add_addresses(resolver, name, addresses, &fault);

    json_array_foreach(public_endpoints, i, item)
    {
        add_endpoint(resolver, ctl_text(item, "url"), own, ports);
    }
    json_object_set_new(ports, BALANCER_PORT, json_true());
    json_object_foreach(addresses, address, item)
    {
        if (json_object_get(own, address) == NULL) {
            json_array_append_new(elsewhere, ask_address(ctl, address, name, ports));
        }
    }
    json_decref(own);
    json_decref(ports);
    json_decref(addresses);
    resolver_free(resolver);
    return json_pack("{ss? sb so}", "name", name, "resolves", resolves, "elsewhere", elsewhere);
}
