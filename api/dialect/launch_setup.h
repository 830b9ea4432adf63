/* The part of setup.c that handles the settings for Florin's own calls to a provider: its URL, a
 * proxy, credentials and limits. Secrets are encrypted before they enter the command, and are never
 * rendered. For worker threads. */
#ifndef FLORIN_LAUNCH_SETUP_H
#define FLORIN_LAUNCH_SETUP_H

#include "api/dialect/launcher.h"
#include "api/request/exchange.h"

#define NO_SECRET_BOX_TEXT "This node cannot encrypt the secret. Set secret_box_file on all nodes."

constexpr int LAUNCH_SETTINGS = LAUNCH_TEXTS + LAUNCH_NUMBERS;

/* The name of the setting that has this bit number in launch_mask. NULL if the launcher has no such
 * setting, or if `launcher` is NULL. */
const char *launch_setting_name(const struct launcher *launcher, unsigned setting);
/* The stored number, or its default. */
uint32_t launch_number(const struct launch_settings *settings, enum launch_number which);

struct launch_setup {
    struct exchange *x;
    const struct launcher *launcher;
    struct dialect_change *change; /* its texts borrow from the request, and from `storage` */
    struct {
        char id[24];
        uint8_t secrets[LAUNCH_TEXTS - LAUNCH_SECRET][DIALECT_KEY_MAX];
    } storage;
};

/* Returns 1 if the member is a launch setting, 0 if it is none, or -1 with x->problem. */
int launch_setup_read(struct launch_setup *s, const struct value *member);
/* Call this after reading all members. Returns 0 if the change leaves the settings complete, or -1
 * with x->problem. A change that only empties launch_url removes all launch settings. Appends a
 * description of the change to `summary`, without secrets. */
int launch_setup_finish(struct launch_setup *s, const struct launch_settings *current,
                        char summary[static NOTE_MAX + 1]);

/* Writes the settings, without secrets, into an open map. */
void launch_setup_render(const struct launcher *launcher, const struct launch_settings *settings,
                         struct writer *w);

#endif
