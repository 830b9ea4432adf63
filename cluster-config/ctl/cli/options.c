/* Access to the parsed options by name. */
#include "cluster-config/ctl/cli/command.h"

#include <string.h>
#include <strings.h>

const char *ctl_option_at(const struct ctl *ctl, const char *name, size_t index)
{
    for (size_t i = 0; i < ctl->n_given; i++) {
        if (strcmp(ctl->given[i].name, name) == 0 && index-- == 0) {
            return ctl->given[i].value;
        }
    }
    return NULL;
}

const char *ctl_option(const struct ctl *ctl, const char *name)
{
    for (size_t i = ctl->n_given; i-- > 0;) {
        if (strcmp(ctl->given[i].name, name) == 0) {
            return ctl->given[i].value;
        }
    }
    return NULL;
}

void ctl_path_add_option(const struct ctl *ctl, char path[static CTL_PATH_MAX], const char *name)
{
    ctl_path_add(path, CTL_PATH_MAX, name, ctl_option(ctl, name));
}

bool ctl_flag(const struct ctl *ctl, const char *name)
{
    return ctl_option(ctl, name) != NULL;
}

int ctl_option_number(const struct ctl *ctl, const char *name, uint64_t *out)
{
    const char *text = ctl_option(ctl, name);

    if (text != NULL && (slice_number(slice_of(text), out) != 0 || *out < 1 || *out > INT64_MAX)) {
        return ctl_fail(CTL_USAGE, "--%s is \"%s\"; expected a positive integer", name, text);
    }
    return CTL_OK;
}

const char *ctl_output_file(const struct ctl *ctl)
{
    const char *file = ctl_option(ctl, "output");

    return file != NULL && strcmp(file, "-") == 0 ? NULL : file;
}

bool ctl_json_is_format(const struct ctl *ctl, const char *file)
{
    const char *format = ctl_option(ctl, "format");
    const char *extension = file != NULL ? strrchr(file, '.') : NULL;
    const bool is_sheet = extension != NULL && (strcasecmp(extension, ".csv") == 0 ||
                                                strcasecmp(extension, ".xlsx") == 0);

    return ctl->options.json && !is_sheet && (format == NULL || strcasecmp(format, "table") == 0);
}
