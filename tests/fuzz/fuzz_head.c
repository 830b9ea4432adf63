/* head_check on any header block, split in place with CivetWeb's layout. An accepted head must end
 * at the first empty line, with every line accounted for and every value trimmed. */
#include <stdlib.h>

#include "api/http/head.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void must(bool holds)
{
    if (!holds) {
        abort();
    }
}

/* Terminates the line at `at` and returns the next one. */
static char *end_line(char *at)
{
    at += strcspn(at, "\r\n");
    if (at[0] == '\r' && at[1] == '\n') {
        *at++ = '\0';
    }
    if (*at != '\0') {
        *at++ = '\0';
    }
    return at;
}

static void split(char *text, struct parsed_head *p)
{
    char *line = end_line(text);
    size_t len = strlen(text);

    *p = (struct parsed_head){text, text, .version = text + (len < 3 ? 0 : len - 3)};
    while (p->n_fields <= HEAD_FIELDS_MAX && (len = strcspn(line, ": \r\n")) > 0 &&
           line[len] == ':') {
        char *value = line + len + 1 + strspn(line + len + 1, " \t");

        line[len] = '\0';
        p->fields[p->n_fields++] = (struct header_field){line, value};
        line = end_line(value);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *text = calloc(1, size + 4);
    struct parsed_head p;
    struct problem problem;
    struct head h;
    size_t lines = 0;
    char *end;

    must(text != NULL);
    memcpy(text, data, size);
    end = strstr(text, "\r\n\r\n");
    if (end != NULL) {
        for (const char *at = text; at < end; at++) {
            lines += *at == '\n';
        }
        end[3] = '\0';
        split(text, &p);
        if (head_check(&p, &h, &problem) == 0) {
            must(p.n_fields == 0 ? !h.keep_alive : p.n_fields == lines);
            must(h.headers.trace_id == NULL ||
                 strspn(h.headers.trace_id, "0123456789abcdefABCDEF") == TRACE_ID_LEN);
            must(!h.chunked || h.body_len == 0);
            for (size_t i = 0; i < p.n_fields; i++) {
                must(p.fields[i].value[0] == '\0' || strchr(p.fields[i].value, '\0')[-1] != ' ');
            }
        }
    }
    free(text);
    return 0;
}
