/* The memory, storage, network, clock and state machine that the library gets. */
#include "adapter.h"

/* Memory is cleared, so that a read of unset bytes gives the same in every run. */
static void *allocate(void *unused, size_t size)
{
    struct block *block = calloc(1, sizeof *block + size);
    *block = (struct block){&self->memory, self->memory.next};
    block->previous->next = block->next->previous = block;
    return block + 1;
}

static void release(void *unused, void *bytes)
{
    if (!bytes) return;
    struct block *block = (struct block *)bytes - 1;
    block->previous->next = block->next;
    block->next->previous = block->previous;
    free(block);
}

static void *allocateMany(void *unused, size_t count, size_t size)
{
    return allocate(NULL, count * size);
}

static void *resize(void *unused, void *bytes, size_t size)
{
    if (!bytes) return allocate(NULL, size);
    struct block *block = realloc((struct block *)bytes - 1, sizeof *block + size);
    block->previous->next = block->next->previous = block;
    return block + 1;
}

void useServerMemory(void)
{
    static struct raft_heap heap = {.malloc = allocate, .free = release, .calloc = allocateMany, .realloc = resize};
    raft_heap_set(&heap);
}

static void *copyOf(const void *bytes, size_t length)
{
    return memcpy(raft_malloc(length), bytes, length);
}

enum use { USE_TERM = 1, USE_APPEND = 2, USE_TRUNCATE = 4, USE_PUT = 8, USE_GET = 16 };

static bool fails(enum use use)
{
    if (!self->storageFails || !(self->failingUses & use)) return false;
    self->storageFails = false;
    return true;
}

static int enqueue(struct job **queue, struct job job)
{
    while (*queue) queue = &(*queue)->next;
    *queue = copyOf(&job, sizeof job);
    return 0;
}

static struct job dequeue(struct job **queue)
{
    struct job job = **queue;
    raft_free(*queue);
    *queue = job.next;
    return job;
}

static void storeEntries(const struct raft_entry *entries, size_t count)
{
    struct disk *disk = &self->disk;
    disk->entries = raft_realloc(disk->entries, (disk->count + count) * sizeof *entries);
    for (size_t i = 0; i < count; i++) {
        struct raft_entry *copy = &disk->entries[disk->count++];
        *copy = entries[i];
        copy->buf.base = copyOf(copy->buf.base, copy->buf.len);
    }
    self->diskChanged = true;
}

static void storeSnapshot(const struct raft_snapshot *snapshot, raft_index trailing)
{
    static struct text text;
    struct disk *disk = &self->disk;
    text.length = 0;
    putSnapshot(&text, snapshot);
    disk->snapshot = copyOf(text.chars, text.length + 1);
    /* A leader can apply entries that it has not stored, so its log may end before the snapshot. */
    if (trailing == 0) {
        disk->first = snapshot->index + 1;
        disk->count = 0;
    } else if (snapshot->index >= disk->first + trailing) {
        size_t dropped = snapshot->index + 1 - trailing - disk->first;
        if (dropped > disk->count) dropped = disk->count;
        disk->first += dropped;
        disk->count -= dropped;
        if (dropped > 0) memmove(disk->entries, disk->entries + dropped, disk->count * sizeof *disk->entries);
    }
    self->diskChanged = true;
}

/* As in the library's own storage, the appends that wait behind a failed one fail too.
 * They keep their places in the queue, because a flush may shorten it only by one. */
static void failAppends(struct raft_io_append *request)
{
    struct job *failed = NULL;
    for (struct job *job = self->writes; job; job = job->next) {
        if (job->kind != APPEND) continue;
        enqueue(&failed, (struct job){APPEND, job->request});
        job->kind = FAILED;
    }
    request->cb(request, RAFT_IOERR);
    while (failed) {
        request = dequeue(&failed).request;
        request->cb(request, RAFT_IOERR);
    }
}

void endWrite(void)
{
    struct job job = dequeue(&self->writes);
    struct disk *disk = &self->disk;
    if (job.kind == APPEND) {
        struct raft_io_append *request = job.request;
        if (fails(USE_APPEND)) return failAppends(request);
        storeEntries(job.entries, job.number);
        request->cb(request, 0);
    } else if (job.kind == TRUNCATE) {
        if (job.number < disk->first + disk->count) disk->count = job.number > disk->first ? job.number - disk->first : 0;
        self->diskChanged = true;
    } else if (job.kind == PUT) {
        struct raft_io_snapshot_put *request = job.request;
        if (fails(USE_PUT)) return request->cb(request, RAFT_IOERR);
        storeSnapshot(job.snapshot, job.number);
        request->cb(request, 0);
    } else if (job.kind == GET) {
        struct raft_io_snapshot_get *request = job.request;
        const char *from = disk->snapshot;
        if (!from || fails(USE_GET)) return request->cb(request, NULL, RAFT_IOERR);
        request->cb(request, takeSnapshot(&from), 0);
    }
}

void endSends(void)
{
    while (self->sends) {
        struct raft_io_send *request = dequeue(&self->sends).request;
        request->cb(request, 0);
    }
}

static int init(struct raft_io *io, raft_id id, const char *address)
{
    return 0;
}

static int load(struct raft_io *io, raft_term *term, raft_id *vote, struct raft_snapshot **snapshot,
                raft_index *first, struct raft_entry **entries, size_t *count)
{
    struct disk *disk = &self->disk;
    const char *from = disk->snapshot;
    *term = disk->term;
    *vote = disk->vote;
    *snapshot = from ? takeSnapshot(&from) : NULL;
    *first = disk->first;
    *count = disk->count;
    *entries = raft_calloc(disk->count, sizeof **entries);
    for (size_t i = 0; i < disk->count; i++) {
        const struct raft_entry *entry = &disk->entries[i];
        (*entries)[i] = (struct raft_entry){entry->term, entry->type, {copyOf(entry->buf.base, entry->buf.len), entry->buf.len}};
    }
    return 0;
}

static int start(struct raft_io *io, unsigned milliseconds, raft_io_tick_cb tick, raft_io_recv_cb receive)
{
    self->tick = tick;
    self->receive = receive;
    return 0;
}

static int bootstrap(struct raft_io *io, const struct raft_configuration *members)
{
    struct raft_entry entry = {.term = 1, .type = RAFT_CHANGE};
    raft_configuration_encode(members, &entry.buf);
    self->disk.term = 1;
    storeEntries(&entry, 1);
    return 0;
}

static int setTerm(struct raft_io *io, raft_term term)
{
    if (fails(USE_TERM)) return RAFT_IOERR;
    self->disk.term = term;
    self->disk.vote = 0;
    self->diskChanged = true;
    return 0;
}

static int setVote(struct raft_io *io, raft_id vote)
{
    if (fails(USE_TERM)) return RAFT_IOERR;
    self->disk.vote = vote;
    self->diskChanged = true;
    return 0;
}

static int send(struct raft_io *io, struct raft_io_send *request, const struct raft_message *message, raft_io_send_cb cb)
{
    if (message->server_id == 0) return RAFT_NOCONNECTION;
    showMessage(message);
    request->cb = cb;
    return enqueue(&self->sends, (struct job){SEND, request});
}

static int append(struct raft_io *io, struct raft_io_append *request, const struct raft_entry entries[], unsigned count,
                  raft_io_append_cb cb)
{
    request->cb = cb;
    return enqueue(&self->writes, (struct job){APPEND, request, .entries = entries, .number = count});
}

static int truncateLog(struct raft_io *io, raft_index index)
{
    return fails(USE_TRUNCATE) ? RAFT_IOERR : enqueue(&self->writes, (struct job){TRUNCATE, .number = index});
}

static int snapshotPut(struct raft_io *io, unsigned trailing, struct raft_io_snapshot_put *request,
                       const struct raft_snapshot *snapshot, raft_io_snapshot_put_cb cb)
{
    request->cb = cb;
    return enqueue(&self->writes, (struct job){PUT, request, .snapshot = snapshot, .number = trailing});
}

static int snapshotGet(struct raft_io *io, struct raft_io_snapshot_get *request, raft_io_snapshot_get_cb cb)
{
    request->cb = cb;
    return enqueue(&self->writes, (struct job){GET, request});
}

static raft_time now(struct raft_io *io)
{
    return self->now;
}

static int randomBetween(struct raft_io *io, int least, int most)
{
    return least + nextRandom(&self->random) % (most - least);
}

static int applyCommand(struct raft_fsm *fsm, const struct raft_buffer *command, void **result)
{
    self->machine = hashOf(self->machine, command->base, command->len);
    return 0;
}

static int saveMachine(struct raft_fsm *fsm, struct raft_buffer *buffers[], unsigned *count)
{
    struct raft_buffer buffer = {copyOf(&self->machine, sizeof self->machine), sizeof self->machine};
    *buffers = copyOf(&buffer, sizeof buffer);
    *count = 1;
    raft_set_snapshot_threshold(&self->raft, self->threshold);
    return 0;
}

static int restoreMachine(struct raft_fsm *fsm, struct raft_buffer *buffer)
{
    memcpy(&self->machine, buffer->base, sizeof self->machine);
    raft_free(buffer->base);
    return 0;
}

static void cover(struct raft_tracer *tracer, const char *file, unsigned line, const char *function, unsigned level,
                  const char *message)
{
    putItem(&coverage, "");
    put(&coverage, "%u", (unsigned)(hashOf(line, function, strlen(function)) >> 8) % 1000000);
}

void connectServer(void)
{
    self->io = (struct raft_io){
        .version = 1, .init = init, .load = load, .start = start, .bootstrap = bootstrap, .set_term = setTerm,
        .set_vote = setVote, .send = send, .append = append, .truncate = truncateLog, .snapshot_put = snapshotPut,
        .snapshot_get = snapshotGet, .time = now, .random = randomBetween};
    self->fsm = (struct raft_fsm){.version = 1, .apply = applyCommand, .snapshot = saveMachine, .restore = restoreMachine};
    self->tracer = (struct raft_tracer){.enabled = true, .emit = cover};
}
