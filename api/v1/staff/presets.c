/* GET /v1/staff-presets, so that the console offers the same presets as florinctl. */
#include "api/request/parameters.h"
#include "api/v1/staff/handlers.h"
#include "api/v1/staff/key_rights.h"

int handle_staff_presets(struct exchange *x)
{
    const struct scope_preset *preset;

    if (parameters_read(x, NULL, 0) != 0) {
        return -1;
    }
    writer_open_map(&x->w);
    writer_key(&x->w, "presets");
    writer_open_list(&x->w);
    for (unsigned i = 0; (preset = scope_preset(i)) != NULL; i++) {
        writer_open_map(&x->w);
        writer_put_string(&x->w, "name", preset->name);
        key_rights_write(&x->w,
                         &(struct rights){.scoped = true, .scopes = (uint16_t)preset->scopes});
        writer_close_map(&x->w);
    }
    writer_close_list(&x->w);
    writer_close_map(&x->w);
    return 0;
}
