#include "statemachine/types/log_position.h"

#include "statemachine/base/unpack.h"
#include "statemachine/types/command_fields.h"

const char *log_position_type(const struct log_position *at)
{
    struct cursor in = cursor_of(at->command.base, at->command.len);
    bool has_type = unpack_map(&in) > 0 && unpack_uint(&in) == KEY_TYPE;
    uint64_t type = unpack_uint(&in);

    return has_type && !in.failed && type <= UINT8_MAX ? command_type_name((enum command_type)type)
                                                       : "unknown";
}

/* Formats a number by hand, because snprintf is not safe in a signal handler. */
static char *put_number(char *out, uint64_t number)
{
    char digits[24] = {0};
    char *first = digits + sizeof digits - 1;

    do {
        *--first = (char)('0' + number % 10);
        number /= 10;
    } while (number > 0);
    return stpcpy(out, first);
}

const char *log_position_text(const struct log_position *at, char out[LOG_POSITION_TEXT_MAX])
{
    char *end = put_number(out, at->index);

    end = put_number(stpcpy(end, ":"), at->position);
    stpcpy(stpcpy(stpcpy(end, " ("), log_position_type(at)), ")");
    return out;
}

int log_position_blame(const struct log_position *at, struct fault *fault)
{
    char text[LOG_POSITION_TEXT_MAX];
    struct fault cause = *fault;

    return fault_set(fault,
                     "stopped at command %s: %.340s. If every node stops there, see " SKIP_RUNBOOK,
                     log_position_text(at, text), cause.text);
}
