#include "cluster-config/ctl/client/path.h"

#include "statemachine/types/dialect/foreign_id.h"

void ctl_path_escape(char *path, size_t cap, const char *text)
{
    for (size_t len = strlen(path); *text != '\0' && len + sizeof "%00" <= cap; text++) {
        bool plain = id_valid((struct slice){text, 1});

        len +=
            (size_t)snprintf(path + len, cap - len, plain ? "%c" : "%%%02X", (unsigned char)*text);
    }
}

bool ctl_path_of(char path[static CTL_PATH_MAX], const char *before, const char *id,
                 const char *after)
{
    char encoded[3 * ID_MAX + 1] = "";

    if (!long_id_valid(slice_of(id))) {
        ctl_fail(CTL_USAGE, "\"%.140s\" is not an id; expected " LONG_ID_RULE, id);
        return false;
    }
    ctl_path_escape(encoded, sizeof encoded, id);
    snprintf(path, CTL_PATH_MAX, "%s%s%s", before, encoded, after);
    return true;
}

bool ctl_path_of_foreign(char path[static CTL_PATH_MAX], const char *before, const char *id,
                         const char *after)
{
    char mapped[ID_MAX + 1];

    return ctl_path_of(path, before, foreign_id(slice_of(id), mapped).base, after);
}
