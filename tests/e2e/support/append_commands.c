/* Appends commands to the Raft log of a stopped node that is its cluster's only member. The node
 * applies them when it starts, which is far faster than a request for each.
 *
 * usage: append_commands RAFT_DIRECTORY CLUSTER_ID < COMMANDS
 *
 * A line is "TIME_MS TYPE FIELD=VALUE ...", with the names of command_spec.c and command_fields.c.
 * Every bonus has the same terms, and a session's token is its name. */
#include <endian.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "consensus/log/log.h"
#include "consensus/replica/entry.h"
#include "statemachine/types/bonus/bonus.h"
#include "statemachine/types/command_fields.h"

struct appender {
    struct log *log;
    struct bytes entry, command, terms;
    struct entry_header header; /* of `entry`, which is not yet in the log */
    uint64_t n_lines;
    struct fault fault;
};

static void must(const struct appender *a, int rc)
{
    if (rc != 0) {
        fprintf(stderr, "append_commands: line %llu: %s\n", (unsigned long long)a->n_lines,
                a->fault.text);
        exit(1);
    }
}

static int set_value(struct command *c, const struct field *f, struct slice value)
{
    char *at = (char *)c + f->offset;
    uint64_t number;

    if (f->form == FORM_TEXT || f->form == FORM_BLOB) {
        memcpy(at, &value, sizeof value);
        return 0;
    }
    if (f->form == FORM_AMOUNT) {
        return decimal_parse(value, &c->amount);
    }
    if (f->form != FORM_NUMBER || slice_number(value, &number) != 0) {
        return -1;
    }
    number = htole64(number);
    memcpy(at, &number, f->size);
    return 0;
}

static int set_field(struct command *c, const char *pair, struct fault *fault)
{
    const struct slice name = {pair, strcspn(pair, "=")};

    for (const struct field *f = command_fields; f < command_fields + KEY_COUNT; f++) {
        if (f->name != NULL && f->name[0] == pair[0] && slice_is(name, f->name) &&
            pair[name.len] == '=' && set_value(c, f, slice_of(pair + name.len + 1)) == 0) {
            return 0;
        }
    }
    return fault_set(fault, "cannot set %s", pair);
}

static void end_entry(struct appender *a)
{
    if (a->header.count > 0) {
        entry_finish(&a->entry, a->header.count);
        const struct log_entry entry = {log_last_index(a->log) + 1, log_term(a->log), LOG_COMMAND,
                                        a->entry.base, a->entry.len};

        must(a, log_append(a->log, &entry, 1, &a->fault));
        a->header.count = 0;
    }
}

static void append(struct appender *a, uint64_t time_ms, const struct command *c)
{
    if (time_ms != a->header.time_ms || a->entry.len > LOG_ENTRY_MAX / 2) {
        end_entry(a);
    }
    if (a->header.count == 0) {
        a->header.time_ms = time_ms;
        entry_begin(&a->entry, &a->header);
    }
    must(a, command_check(c, &a->fault));
    bytes_clear(&a->command);
    command_encode(c, &a->command);
    bytes_append_u32(&a->entry, (uint32_t)a->command.len);
    bytes_append(&a->entry, a->command.base, a->command.len);
    a->header.count++;
}

static void append_line(struct appender *a, char *line)
{
    const uint64_t time_ms = strtoull(line, &line, 10);
    struct command c = {.origin = time_ms + ++a->n_lines};
    uint8_t token_hash[SECRET_HASH_BYTES];

    if (command_type_parse(slice_of(strtok(line, " \n")), &c.type) != 0) {
        must(a, fault_set(&a->fault, "unknown type"));
    }
    for (const char *pair; (pair = strtok(NULL, " \n")) != NULL;) {
        must(a, set_field(&c, pair, &a->fault));
    }
    if (c.type == COMMAND_BONUS_GRANT) {
        c.payload = slice_of_bytes(&a->terms);
    } else if (c.type == COMMAND_SESSION_OPEN) {
        crypto_generichash(token_hash, sizeof token_hash, (const uint8_t *)c.name.base, c.name.len,
                           NULL, 0);
        c.token_hash = token_hash;
    } else if (c.type == COMMAND_PLAYER_CREATE || c.type == COMMAND_PLAYER_UPDATE) {
        c.by[c.n_by++] =
            (struct actor){slice_of("office"),   slice_of("office"), slice_of("unknown"),
                           slice_of("appended"), ROLE_PLATFORM,      .node = 1};
    }
    append(a, time_ms, &c);
}

int main(int argc, char **argv)
{
    struct log_identity identity = {.node_id = 1};
    struct appender a = {0};
    struct disk disk;
    char line[1024];

    if (argc != 3 || sodium_init() < 0 || disk_posix_open(&disk, argv[1]) != 0) {
        fprintf(stderr, "usage: append_commands RAFT_DIRECTORY CLUSTER_ID < COMMANDS\n");
        return 2;
    }
    snprintf(identity.cluster_id, sizeof identity.cluster_id, "%s", argv[2]);
    must(&a, log_open(&a.log, &disk, &identity, NULL, NULL, &a.fault));
    bonus_terms_append(&a.terms, &(struct bonus_terms){.expires_s = 30 * 86400,
                                                       .wagering = 30,
                                                       .campaign = slice_of("welcome")});
    while (fgets(line, sizeof line, stdin) != NULL) {
        append_line(&a, line);
    }
    end_entry(&a);
    must(&a, log_sync(a.log, &a.fault));
    log_close(a.log);
    disk.release(disk.impl);
    bytes_release(&a.entry);
    bytes_release(&a.command);
    bytes_release(&a.terms);
    return 0;
}
