/* A report across shards. Each other shard computes its rows from one snapshot and sends them as a
 * part, which this node keeps in a temporary file and merges into its own rows page by page.
 *
 * A part is a u64 as_of_seq and then the rows in order, each a u32 length, a u8 scale, the sums as
 * two u64 each, and the keys as frames. */
#include "api/request/relay.h"
#include "api/v1/reports/output.h"
#include "statemachine/files/scratch.h"

enum { ROW_BYTES_MAX = 16 << 10 };

struct part_writer {
    FILE *file;
    struct bytes row;
};

static int write_row(void *context, const struct report_row *row)
{
    struct part_writer *w = context;

    bytes_clear(&w->row);
    bytes_append_u32(&w->row, 0);
    bytes_append_u8(&w->row, row->scale);
    for (int m = 0; m < MEASURES; m++) {
        bytes_append_u64(&w->row, (uint64_t)row->sums.of[m]);
        bytes_append_u64(&w->row, (uint64_t)(row->sums.of[m] >> 64));
    }
    for (enum report_key k = 0; k < REPORT_KEYS; k++) {
        struct slice key = report_row_key(row, k);

        frame_append(&w->row, key.base, key.len);
    }
    store_le32(w->row.base, (uint32_t)w->row.len - 4);
    fwrite(w->row.base, 1, w->row.len, w->file);
    return 0;
}

int report_write_part(struct report_run *run, FILE *file)
{
    struct part_writer w = {.file = file};
    int rc;

    bytes_append_u64(&w.row, run->as_of_seq);
    fwrite(w.row.base, 1, w.row.len, file);
    if (run->request->format == REPORT_JSON) {
        struct report_table table;

        /* The extra row tells the merging node that there is another page. */
        rc = report_read_page(run, run->request->after, run->request->limit + 1, &table);
        for (size_t i = 0; rc == 0 && i < table.n_rows; i++) {
            write_row(&w, table.rows[i]);
        }
        report_table_release(&table);
    } else {
        rc = report_each_row(run, write_row, &w);
    }
    bytes_release(&w.row);
    return fflush(file) == 0 && !ferror(file)
               ? rc
               : fault_set(&run->fault, "cannot write a temporary file");
}

struct part_download {
    FILE *file;
    uint64_t size;
    unsigned status;
    struct fault fault;
};

static bool receive_part(void *context, struct slice data)
{
    struct part_download *d = context;
    struct cursor head = cursor_of(data.base, data.len);

    if (d->status != 0) {
        return scratch_write(d->file, &d->size, data, &d->fault) == 0;
    }
    d->status = cursor_u16(&head);
    return d->status == 200 || fault_set(&d->fault, "it answered %u", d->status) == 0;
}

static int fetch_part(struct shard_call *call, unsigned shard, void *context)
{
    struct report_run *run = context;
    struct slice name = routing_shard_name(run->x, shard);
    struct part_download d = {0};
    uint8_t seq[8];

    d.file = run->parts[shard] = scratch_open(&d.fault);
    int rc = d.file == NULL ? -1 : relay_send(run->x, call, shard, receive_part, &d);

    if (rc == 0 && fseeko(d.file, 0, SEEK_SET) == 0 && fread(seq, sizeof seq, 1, d.file) == 1) {
        run->shard_seqs[shard] = load_le64(seq);
        return 0;
    }
    return rc != 0 && d.fault.text[0] == '\0'
               ? -1
               : problem_set(call->problem, PROBLEM_UNAVAILABLE,
                             "Cannot fetch the rows of shard %.*s: %s", (int)name.len, name.base,
                             rc == 0 ? "cannot write a temporary file" : d.fault.text);
}

int report_fetch_parts(struct report_run *run)
{
    struct exchange *x = run->x;

    if (!x->relayed && routing_cover_all(x, run->request->consistency) != 0) {
        return -1;
    }
    if (x->relayed || x->topology == NULL) {
        return 0;
    }
    struct shard_call call = routing_call(x);
    uint64_t others = shards_all(x->topology) & ~SHARD_BIT(x->topology->self);

    return shards_fan_out(&call, others, fetch_part, run) == 0 ? 0 : -1;
}

void report_total_positions(struct report_run *run)
{
    run->shard_seqs[run->x->topology == NULL ? SHARD_HOME : run->x->topology->self] =
        run->as_of_seq;
    run->as_of_seq = 0;
    for (unsigned shard = SHARD_HOME; shard <= SHARDS_MAX; shard++) {
        run->as_of_seq += run->shard_seqs[shard];
    }
}

enum row_result { ROW_ADDED, ROW_OF_EARLIER_PAGE, ROW_END, ROW_FAILED };

static enum row_result read_row(FILE *part, struct report_table *table)
{
    uint8_t row[ROW_BYTES_MAX];
    struct slice keys[REPORT_KEYS];
    struct sums sums;

    if (fread(row, 4, 1, part) != 1) {
        return ferror(part) ? ROW_FAILED : ROW_END;
    }
    struct cursor in = cursor_of(row, load_le32(row));
    if (in.left > sizeof row || fread(row, in.left, 1, part) != 1) {
        return ROW_FAILED;
    }
    uint8_t scale = cursor_u8(&in);
    for (int m = 0; m < MEASURES; m++) {
        sums.of[m] = cursor_u64(&in);
        sums.of[m] += (int64_t)cursor_u64(&in) * ((wide_sum)1 << 64);
    }
    for (int k = 0; k < REPORT_KEYS; k++) {
        in.failed |= !frame_next(&in, &keys[k]);
    }
    if (in.failed || in.left > 0 || scale > SCALE_MAX) {
        return ROW_FAILED;
    }
    return report_table_add(table, keys, scale, &sums) ? ROW_ADDED : ROW_OF_EARLIER_PAGE;
}

/* Leaves the file at the page's first row, since some of these rows may fall on the next page. */
static int merge_part(FILE *part, struct report_table *table)
{
    enum row_result result = ROW_ADDED;
    off_t resume = ftello(part);

    for (size_t n = 0; n <= table->limit && result < ROW_END; n += result == ROW_ADDED) {
        result = read_row(part, table);
        resume = result == ROW_OF_EARLIER_PAGE ? ftello(part) : resume;
    }
    return result == ROW_FAILED ? -1 : fseeko(part, resume, SEEK_SET);
}

int report_merge_parts(struct report_run *run, struct report_table *table)
{
    for (unsigned shard = SHARD_HOME; shard <= SHARDS_MAX; shard++) {
        if (run->parts[shard] != NULL && merge_part(run->parts[shard], table) != 0) {
            return fault_set(&run->fault, "cannot read another shard's rows");
        }
    }
    return 0;
}

void report_close_parts(struct report_run *run)
{
    for (unsigned shard = SHARD_HOME; shard <= SHARDS_MAX; shard++) {
        if (run->parts[shard] != NULL) {
            fclose(run->parts[shard]);
        }
    }
}
