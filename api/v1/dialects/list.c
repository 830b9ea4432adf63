/* GET /v1/dialects: the dialects and their settings, so that no client needs a list of its own. */
#include "api/dialect/endpoints.h"
#include "api/dialect/launch_setup.h"
#include "api/request/parameters.h"
#include "api/v1/dialects/handlers.h"

static void write_dialect(struct writer *w, const struct dialect *dialect)
{
    writer_open_map(w);
    writer_put_string(w, "name", dialect->name);
    writer_put_string(w, "role", role_name(dialect->role));
    writer_put_string(w, "credential", dialect_key_field(dialect));
    writer_put_bool(w, "free_rounds",
                    dialect->launcher != NULL && dialect->launcher->issuer != NULL);
    if (dialect->wins_name_no_bet) {
        writer_put_bool(w, "wins_name_no_bet", true);
    }
    writer_key(w, "settings");
    writer_open_list(w);
    if (dialect->has_merchant_id) {
        writer_text(w, slice_of("merchant_id"));
    }
    for (const struct dialect_option *o = dialect->options; o != NULL && o->name != NULL; o++) {
        writer_text(w, slice_of(o->name));
    }
    for (unsigned i = 0; i < LAUNCH_SETTINGS; i++) {
        const char *name = launch_setting_name(dialect->launcher, i);

        if (name != NULL) {
            writer_text(w, slice_of(name));
        }
    }
    writer_close_list(w);
    writer_close_map(w);
}

int handle_dialect_list(struct exchange *x)
{
    if (parameters_read(x, NULL, 0) != 0) {
        return -1;
    }
    writer_open_map(&x->w);
    writer_key(&x->w, "dialects");
    writer_open_list(&x->w);
    for (const struct dialect *const *d = endpoints_dialects(x->api->endpoints); *d != NULL; d++) {
        write_dialect(&x->w, *d);
    }
    writer_close_list(&x->w);
    writer_close_map(&x->w);
    return 0;
}
