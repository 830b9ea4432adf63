/* Lets an operator rotate the secret box key, under which the ledger stores secrets such as a
 * dialect's credentials. A response names a key only by its id.
 *
 * A node encrypts with the first key of its secret_box_file, and decrypts with any of them. GET
 * /v1/secret-box tells which keys are still needed. POST /v1/secret-box/reencrypt encrypts the
 * stored secrets again with the first key. It changes nothing unless every node has reported that
 * it encrypts with that key, because another node might be unable to read the result, or might
 * store new secrets under an old key.
 *
 * A successful response does not mean that the rotation is complete. The request stops encrypting
 * after about half of its time, and skips any secret that this node cannot decrypt. It also skips
 * the secrets that already use the first key, so it can be repeated until the old key is no longer
 * `needed`. Earlier backups and archives still need the old key. docs/operating/secret-box.md has
 * the procedure. */
#include "api/v1/secret_box/handlers.h"

#include "api/auth/signature.h"
#include "api/dialect/endpoints.h"
#include "api/request/parameters.h"
#include "api/request/submit.h"
#include "api/v1/secret_box/survey.h"

static int begin(struct exchange *x, struct survey *survey)
{
    return x->api->shards == NULL
               ? problem_set(&x->problem, PROBLEM_UNAVAILABLE, "This server has no cluster_id.")
               : survey_nodes(x, survey);
}

int handle_secret_box(struct exchange *x)
{
    struct survey survey = {0};

    if (parameters_read(x, NULL, 0) != 0 || begin(x, &survey) != 0 ||
        survey_secrets(x, &survey) != 0) {
        return -1;
    }
    writer_open_map(&x->w);
    survey_put(x, &survey);
    writer_close_map(&x->w);
    return 0;
}

/* Requires that every node encrypts with this node's first key. A node without that key could not
 * decrypt the new ciphertexts. A node that encrypts with another key could store new secrets under
 * that key during or after the run. */
static int check_nodes(struct exchange *x, const struct survey *survey)
{
    char id[KEY_ID_LEN + 1];

    if (x->api->keyring->count == 0) {
        return problem_set(&x->problem, PROBLEM_SECRET_BOX_MISMATCH,
                           "This node has no secret_box_file.");
    }
    keyring_key_id(x->api->keyring, 0, id);
    for (const struct surveyed_node *n = survey->nodes; n < survey->nodes + survey->n_nodes; n++) {
        struct slice shard = routing_shard_name(x, n->shard);

        if (strncmp(n->keys, id, KEY_ID_LEN) != 0) {
            return problem_set(
                &x->problem, PROBLEM_SECRET_BOX_MISMATCH,
                "Node %llu%s%.*s %s %s. Restart it with the same secret_box_file as "
                "the others; see: florinctl secret-box status",
                (unsigned long long)n->id, shard.len > 0 ? " of shard " : "", (int)shard.len,
                shard.base, n->reported ? "does not encrypt with key" : "has not reported key", id);
        }
    }
    return 0;
}

struct run {
    struct exchange *x;
    struct shard_call call;
    uint64_t reencrypted;
};

/* Encrypts one secret again. Stops the visit after half of the request's time, which leaves the
 * rest for pushing the changes to the other shards. */
static int reencrypt(const struct opened_secret *secret, void *context)
{
    struct run *run = context;
    struct exchange *x = run->x;
    uint8_t sealed[DIALECT_KEY_MAX + BOX_OVERHEAD];
    struct bytes payload = {0};

    if (!secret->decrypted || secret->key_index == 0) {
        return 0;
    }
    size_t len = secret_encrypt(x->api->keyring->keys[0], secret->plain, sealed);

    reencryption_encode(
        &(struct reencryption){secret->kind, secret->stored.value, {(const char *)sealed, len}},
        &payload);
    struct command c = {COMMAND_REENCRYPT, .name = secret->stored.owner,
                        .payload = slice_of_bytes(&payload), .n_by = 1, .by = {audit_actor(x)}};
    int rc = shard_command(&run->call, SHARD_HOME, &c, NULL);

    bytes_release(&payload);
    run->reencrypted += rc == 0;
    x->changed |= rc == 0;
    return rc != 0 ? -1 : shard_call_left_ms(&run->call) < x->timeout_ms / 2;
}

int handle_secret_box_reencrypt(struct exchange *x)
{
    struct survey survey = {0};

    if (begin(x, &survey) != 0 || check_nodes(x, &survey) != 0) {
        return -1;
    }
    struct run run = {x, .call = routing_call(x)};

    run.call.authoritative = true;
    if (secrets_visit(x->api, &run.call, SHARD_HOME, TICKET_QUERY, reencrypt, &run) != 0) {
        return -1;
    }
    x->timeout_ms = shard_call_left_ms(&run.call);
    routing_publish(x);
    if (survey_secrets(x, &survey) != 0) {
        return -1;
    }
    writer_open_map(&x->w);
    writer_put_u64(&x->w, "reencrypted", run.reencrypted);
    survey_put(x, &survey);
    writer_close_map(&x->w);
    return 0;
}
