/* The reference of this API, in the program itself: what a node answers under /openapi.yaml is what
 * it was built with. */
#include "api/v1/handlers.h"

static const unsigned char description[] = {
#embed "../openapi.yaml"
};

int handle_openapi(struct exchange *x)
{
    bytes_append(x->out, description, sizeof description);
    x->content_type = "application/yaml";
    return 0;
}
