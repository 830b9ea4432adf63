/* A provider's response, read by every launcher as a launch, an error, a game list, tables and free
 * rounds; the body of POST /v1/launches; another node's game list; and the encodings of free
 * rounds. Each input is tried as all of them. */
#include <assert.h>

#include "api/adapters/registry.h"
#include "api/codec/body.h"
#include "api/dialect/issuer.h"
#include "api/launch/response.h"
#include "api/v1/launch/request.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

constexpr int VALUES = 4096;

/* Clears *out, which must hold JSON. */
static void check_json(struct bytes *out)
{
    struct problem problem;
    struct tree tree = {0};
    int rc = body_parse_response(slice_of_bytes(out), VALUES_MAX, &tree, &problem);

    assert(rc == 0);
    tree_release(&tree);
    bytes_clear(out);
}

static void read_success(const struct launcher *launcher, const struct provider_response *r)
{
    struct game_list games = {0};
    struct bytes out = {0};
    struct fault fault;
    struct writer w;
    struct list_position position = {0};
    char token[ACCESS_TOKEN_MAX + 1];

    if (response_game_url(launcher, r, slice_of("https://127.0.0.1"), &out, &fault) == 0) {
        assert(web_url_is_https(slice_of_bytes(&out)));
        for (size_t i = 0; i < out.len; i++) {
            assert(out.base[i] > ' ' && out.base[i] <= '~' && strchr("\"'<>", out.base[i]) == NULL);
        }
    }
    bytes_clear(&out);
    if (launcher->log_in != NULL && response_access_token(launcher, r, token, &fault) == 0) {
        assert(token[0] != '\0' && strpbrk(token, " \r\n") == NULL);
    }
    if (response_games(launcher, r, &games, &position, &fault) == 0) {
        game_list_finish(&games);
        writer_init(&w, &out, FORM_JSON);
        writer_open_map(&w);
        game_list_write(&games, slice_of("a"), 2, &w);
        writer_close_map(&w);
        check_json(&out);
    }
    if (launcher->tables != NULL) {
        writer_init(&w, &out, FORM_JSON);
        writer_open_list(&w);
        launcher->write_tables(r->tree.root, &w);
        writer_close_list(&w);
        check_json(&out);
    }
    bytes_release(&position.cursor);
    game_list_release(&games);
    bytes_release(&out);
}

static void read_rounds(const struct issuer *issuer, const struct provider_response *r)
{
    const struct free_rounds f = {
        .game = slice_of("a"), .currency = slice_of("EUR"), .terms.reference = slice_of("r")};
    const struct rounds_call calls[] = {issuer->find, issuer->issue, issuer->cancel};
    struct offers offers = {.scale = 2};

    issuer->read_offers(&f, r->tree.root, &offers);
    for (unsigned i = 0; i < offers.count; i++) {
        assert(offers.items[i].bet.digits >= 0 && offers.items[i].key[0] != '\0');
    }
    offers_release(&offers);
    for (size_t i = 0; i < sizeof calls / sizeof *calls; i++) {
        if (calls[i].read != NULL) {
            const struct rounds_reply reply = calls[i].read(&f, r->status, r->tree.root);

            assert(reply.cursor.len == 0 || reply.finding == FOUND_ABSENT);
        }
    }
}

static void read_stored_rounds(struct slice bytes)
{
    struct cursor in = cursor_of(bytes.base, bytes.len);
    const struct free_rounds f = free_rounds_take(&in);
    struct bytes again = {0};

    for (unsigned type = COMMAND_FREE_ROUNDS; type <= COMMAND_FREE_ROUNDS_CANCEL; type++) {
        free_rounds_command_valid(&(struct command){type, .payload = bytes});
    }
    if (!in.failed && in.left == 0) {
        free_rounds_append(&again, &f);
        assert(slice_equal(slice_of_bytes(&again), bytes));
    }
    bytes_release(&again);
}

static void read_response(const struct launcher *launcher, int status, struct slice body)
{
    struct provider_response r = {.status = status};
    struct fault fault;

    bytes_append(&r.body, body.base, body.len);
    if (response_parse(launcher, &r, VALUES, &fault) == 0) {
        assert(status == 200);
        read_success(launcher, &r);
    } else {
        /* Only an error quotes the body, and too little for a token. */
        assert(status == 200 || strlen(fault.text) < 80);
        for (const char *c = fault.text; *c != '\0'; c++) {
            assert(*c >= ' ' && *c <= '~');
        }
    }
    if (launcher->issuer != NULL) {
        read_rounds(launcher->issuer, &r);
    }
    response_release(&r);
}

static void read_request(struct slice body)
{
    struct launch_request request;
    struct problem problem;
    struct tree tree = {0};

    if (body_parse(body, FORM_JSON, &tree, &problem) == 0 &&
        launch_request_read(tree.root, &request, &problem) == 0) {
        assert(request.launch.language.len >= 2 && request.launch.game.len > 0);
        assert(request.launch.demo || request.session.player.len > 0);
    }
    tree_release(&tree);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct slice body = {(const char *)data, size};

    for (const struct dialect *const *d = dialect_registry; *d != NULL; d++) {
        if ((*d)->launcher != NULL) {
            read_response((*d)->launcher, 200, body);
            read_response((*d)->launcher, 400, body);
        }
    }
    read_request(body);

    struct game_list imported = {0};

    if (game_list_import(&imported, body) == 0) {
        assert(slice_equal(game_list_export(&imported), body));
    }
    game_list_release(&imported);
    read_stored_rounds(body);
    return 0;
}
