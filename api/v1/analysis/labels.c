/* /v1/players/{player}/labels: sets a player's label, and lists the periods of the player's labels.
 *
 * A label is only an audit event (statemachine/types/label.h), so the list is derived from the
 * audit log on each read. */
#include <stdio.h>
#include <stdlib.h>

#include "api/request/fields.h"
#include "api/v1/analysis/handlers.h"
#include "api/v1/listing.h"
#include "api/v1/render.h"
#include "api/v1/staff/timeline.h"
#include "statemachine/base/split.h"
#include "statemachine/types/label.h"

constexpr int LISTED_MAX = 1000;

static void put_label(struct writer *w, struct slice name, struct slice value, uint64_t since_ms)
{
    writer_put_text(w, "name", name);
    writer_put_text(w, "value", value);
    render_put_time(w, "since", since_ms);
}

int handle_label_set(struct exchange *x)
{
    /* FIELD_TIME refuses the start of time, which is the `since` of an imported label. */
    uint64_t since_ms;
    const bool is_from_start =
        time_parse(value_text(value_get(x->tree.root, "since")), &since_ms) == 0 && since_ms == 0;
    const struct field fields[] = {
        {"name", FIELD_ID, offsetof(struct label, name), true},
        {"value", FIELD_ID, offsetof(struct label, value), true},
        {"since", is_from_start ? FIELD_SKIP : FIELD_TIME, offsetof(struct label, since_ms), true},
    };
    struct label label = {0};
    struct outcome outcome;
    struct ticket *held;

    if (fields_read(x->tree.root, fields, sizeof fields / sizeof *fields, &label, &x->problem) !=
        0) {
        return -1;
    }
    struct command c = label_command(slice_of(x->ids[0]), label);

    if (commands_run(x, &c, &held, &outcome) != 0) {
        return -1;
    }
    ticket_release(held);
    writer_open_map(&x->w);
    put_label(&x->w, label.name, label.value, label_of_command(&c).since_ms);
    writer_close_map(&x->w);
    return 0;
}

struct setting {
    char name[SHORT_ID_MAX + 1], value[SHORT_ID_MAX + 1];
    uint64_t since_ms, number;
};

static void collect(struct listing *l, const struct listed *listed)
{
    struct setting s = {.number = listed->action->number};
    struct slice detail = listed->action->detail, word, value;

    while (timeline_next_word(&detail, &word, &value)) {
        if (slice_is(word, "since_ms")) {
            slice_number(value, &s.since_ms);
        } else {
            snprintf(slice_is(word, "name") ? s.name : s.value, sizeof s.name, "%.*s",
                     (int)value.len, value.base);
        }
    }
    if (listed->action->verdict == VERDICT_APPLIED) {
        bytes_append(l->context, &s, sizeof s);
    }
}

static int by_name_and_time(const void *left, const void *right)
{
    const struct setting *a = left, *b = right;

    if (strcmp(a->name, b->name) != 0) {
        return strcmp(a->name, b->name);
    }
    if (a->since_ms != b->since_ms) {
        return a->since_ms < b->since_ms ? -1 : 1;
    }
    return (a->number > b->number) - (a->number < b->number);
}

static void write_periods(struct writer *w, struct setting *list, size_t n)
{
    if (n > 0) {
        qsort(list, n, sizeof *list, by_name_and_time);
    }
    writer_open_list(w);
    for (size_t i = 0; i < n; i++) {
        const bool ends = i + 1 < n && strcmp(list[i].name, list[i + 1].name) == 0;

        if (ends && list[i].since_ms == list[i + 1].since_ms) {
            continue; /* it has been replaced */
        }
        writer_open_map(w);
        put_label(w, slice_of(list[i].name), slice_of(list[i].value), list[i].since_ms);
        if (ends) {
            render_put_time(w, "until", list[i + 1].since_ms);
        }
        writer_close_map(w);
    }
    writer_close_list(w);
}

int handle_label_list(struct exchange *x)
{
    struct bytes settings = {0};
    struct listing l;

    listing_init(&l, x, LIST_ACTIONS);
    l.context = &settings;
    l.query.id = slice_of(x->ids[0]);
    l.query.list.prefix = slice_of(command_type_name(COMMAND_PLAYER_LABEL));
    l.query.limit = LISTED_MAX;
    const bool failed = listing_parameters(&l, 0, NULL, 0) != 0 || timeline_find_player(&l) != 0 ||
                        listing_run(&l, collect) != 0;

    if (!failed) {
        writer_open_map(&x->w);
        writer_key(&x->w, "labels");
        write_periods(&x->w, (struct setting *)(void *)settings.base,
                      settings.len / sizeof(struct setting));
        writer_put_bool(&x->w, "more", l.cursor_len > 0);
        writer_close_map(&x->w);
    }
    bytes_release(&settings);
    return failed ? -1 : 0;
}
