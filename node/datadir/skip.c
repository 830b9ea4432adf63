/* Leaves commands out of a recovered log; skip.h has the contract.
 *
 * A skipped command is neither applied nor rejected, so its id stays unused. The audit event
 * describes the command, but does not contain it. The command itself remains where it came from: in
 * the old log, which the recovery keeps in before-recovery, or else only in the archive or tail
 * that has extended that log (recover_archive.h).
 *
 * The rewriting is deterministic, so a trial sees the same entries as the recovered node will. A
 * cluster that was recovered with a skip or an overrule starts closed. */
#include "node/datadir/skip.h"

#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>

#include "consensus/replica/entry.h"

bool skips_has(const struct skips *skips, const struct log_position *at)
{
    for (size_t i = 0; i < skips->n; i++) {
        if (skips->at[i].index == at->index && skips->at[i].position == at->position) {
            return true;
        }
    }
    return false;
}

int skips_add(struct skips *skips, const char *text, struct fault *fault)
{
    const char *colon = strchr(text, ':');
    uint64_t index, position;

    if (colon == NULL || slice_number((struct slice){text, (size_t)(colon - text)}, &index) != 0 ||
        slice_number(slice_of(colon + 1), &position) != 0 || position == 0 ||
        position > ENTRY_COMMANDS_MAX) {
        return fault_set(fault,
                         "--skip is '%.100s'; expected INDEX:POSITION, such as 1207:2, as in the "
                         "node's last log line",
                         text);
    }
    if (skips->n == SKIPS_MAX) {
        return fault_set(fault, "--skip can be given at most %d times", SKIPS_MAX);
    }
    skips->at[skips->n++] = (struct log_position){.index = index, .position = (uint32_t)position};
    return 0;
}

void skip_describe(const struct log_position *at, char note[NOTE_MAX + 1])
{
    struct command c;
    struct fault ignored;
    int len =
        snprintf(note, NOTE_MAX + 1, "type=%s bytes=%zu", log_position_type(at), at->command.len);

    if (command_decode(at->command.base, at->command.len, &c, &ignored) != 0) {
        return;
    }
    const char *const names[] = {"principal", "player", "id"};
    const struct slice values[] = {c.principal, c.player, c.id};

    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        size_t room = (size_t)(NOTE_MAX + 1 - len);

        if (note_valid(values[i]) && values[i].len > 0 &&
            strlen(names[i]) + values[i].len + 2 < room) {
            len += snprintf(note + len, room, " %s=%.*s", names[i], (int)values[i].len,
                            values[i].base);
        }
    }
}

/* The event's origin is a hash of `name` and `salt`. The salt keeps two different events with the
 * same name from passing for repeats of each other. */
static void append_event(const char *call, const char *name, const char *note, struct slice salt,
                         struct bytes *entry)
{
    struct bytes encoded = {0};
    uint8_t hash[crypto_generichash_BYTES_MIN];

    bytes_append(&encoded, name, strlen(name));
    bytes_append(&encoded, salt.base, salt.len);
    crypto_generichash(hash, sizeof hash, encoded.base, encoded.len, NULL, 0);

    const struct command event = {COMMAND_ACTION,
                                  .origin = load_le64(hash) | 1,
                                  .id = slice_of(call),
                                  .name = slice_of(name),
                                  .note = slice_of(note),
                                  .n_by = 1,
                                  .by = {{.principal = slice_of("florind"),
                                          .key = slice_of("florin.conf"),
                                          .address = slice_of("none"),
                                          .request = slice_of("recover"),
                                          .role = ROLE_OPERATOR}}};

    bytes_clear(&encoded);
    command_encode(&event, &encoded);
    frame_append(entry, encoded.base, encoded.len);
    bytes_release(&encoded);
}

static void append_skip(const struct log_position *at, struct bytes *entry)
{
    char name[32], note[NOTE_MAX + 1];

    snprintf(name, sizeof name, "%" PRIu64 ":%" PRIu32, at->index, at->position);
    skip_describe(at, note);
    append_event("command_skip", name, note, at->command, entry);
}

static void append_overrule(const struct divergence *d, struct bytes *entry)
{
    char name[32], note[NOTE_MAX + 1];

    snprintf(name, sizeof name, "%" PRIu64, d->index);
    snprintf(note, sizeof note, "agreed_seq=%" PRIu64 " seq=%" PRIu64 " hash=%s", d->agreed_seq,
             d->seq, d->hash);
    append_event("leader_overrule", name, note, slice_of(note), entry);
}

bool skips_any(const struct skips *skips)
{
    return skips->n > 0 || skips->overruled.index != 0;
}

int skips_replace(const struct skips *skips, struct log_entry *entry, struct bytes *data,
                  struct fault *fault)
{
    struct log_position at = {.index = entry->index};
    struct entry_header header;
    struct cursor frames;
    struct bytes rewritten = {0};

    if (skips == NULL || !skips_any(skips) || entry->type != LOG_COMMAND) {
        return 0;
    }
    if (entry_decode(entry->data, entry->len, &header, &frames, fault) != 0) {
        return -1;
    }
    if (skips->overruled.index != 0 && entry->index >= skips->overruled.index) {
        header = (struct entry_header){.count = header.count, .time_ms = header.time_ms};
    }
    entry_begin(&rewritten, &header);
    while (at.position++ < header.count && frame_next(&frames, &at.command)) {
        if (skips_has(skips, &at)) {
            append_skip(&at, &rewritten);
        } else {
            frame_append(&rewritten, at.command.base, at.command.len);
        }
    }
    if (entry->index == skips->overruled.index && header.count < ENTRY_COMMANDS_MAX) {
        append_overrule(&skips->overruled, &rewritten);
        header.count++;
    }
    entry_finish(&rewritten, header.count);
    bytes_release(data);
    *data = rewritten;
    entry->data = data->base;
    entry->len = data->len;
    return 0;
}
