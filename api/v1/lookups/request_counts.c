/* GET /v1/request-counts: error rates for staff, who usually cannot reach /metrics. */
#include "api/metrics/principals.h"
#include "api/request/parameters.h"
#include "api/v1/lookups/handlers.h"
#include "api/v1/render.h"

int handle_request_counts(struct exchange *x)
{
    struct gate_view view;

    if (parameters_read(x, NULL, 0) != 0) {
        return -1;
    }
    gate_view(x->api->gate, &view);
    writer_open_map(&x->w);
    writer_put_u64(&x->w, "node", view.node_id);
    render_put_time(&x->w, "since", x->api->started_ms);
    writer_key(&x->w, "principals");
    principal_metrics_render(x->api->principal_metrics, &x->w);
    writer_close_map(&x->w);
    return 0;
}
