/* Messages and disks as numbers and hexadecimal bytes, with spaces between them. */
#include "adapter.h"

static raft_index takeNumber(const char **from)
{
    return strtoull(*from, (char **)from, 10);
}

static void putBytes(struct text *to, const struct raft_buffer *bytes)
{
    char digits[2 * bytes->len + 1];
    for (size_t i = 0; i < 2 * bytes->len; i++)
        digits[i] = "0123456789abcdef"[((uint8_t *)bytes->base)[i / 2] >> (i % 2 ? 0 : 4) & 15];
    digits[2 * bytes->len] = 0;
    put(to, "%zu %s ", bytes->len, digits);
}

static struct raft_buffer takeBytes(const char **from)
{
    size_t length = takeNumber(from);
    uint8_t *bytes = raft_malloc(length);
    (*from)++;
    for (size_t i = 0; i < 2 * length; i++) {
        char digit = *(*from)++;
        bytes[i / 2] = bytes[i / 2] << 4 | (digit <= '9' ? digit - '0' : digit - 'a' + 10);
    }
    return (struct raft_buffer){bytes, length};
}

static void putEntries(struct text *to, const struct raft_entry *entries, size_t count)
{
    put(to, "%zu ", count);
    for (size_t i = 0; i < count; i++) {
        put(to, "%llu %u ", entries[i].term, entries[i].type);
        putBytes(to, &entries[i].buf);
    }
}

static size_t takeEntries(const char **from, struct raft_entry **entries)
{
    size_t count = takeNumber(from);
    *entries = count > 0 ? raft_calloc(count, sizeof **entries) : NULL;
    for (size_t i = 0; i < count; i++) {
        (*entries)[i].term = takeNumber(from);
        (*entries)[i].type = takeNumber(from);
        (*entries)[i].buf = takeBytes(from);
        (*entries)[i].batch = (*entries)[i].buf.base;
    }
    return count;
}

void putSnapshot(struct text *to, const struct raft_snapshot *snapshot)
{
    struct raft_buffer members;
    raft_configuration_encode(&snapshot->configuration, &members);
    put(to, "%llu %llu %llu ", snapshot->index, snapshot->term, snapshot->configuration_index);
    putBytes(to, &members);
    putBytes(to, &snapshot->bufs[0]);
    raft_free(members.base);
}

struct raft_snapshot *takeSnapshot(const char **from)
{
    struct raft_snapshot *snapshot = raft_malloc(sizeof *snapshot);
    snapshot->index = takeNumber(from);
    snapshot->term = takeNumber(from);
    snapshot->configuration_index = takeNumber(from);
    struct raft_buffer members = takeBytes(from);
    configurationDecode(&members, &snapshot->configuration);
    snapshot->n_bufs = 1;
    snapshot->bufs = raft_malloc(sizeof *snapshot->bufs);
    snapshot->bufs[0] = takeBytes(from);
    return snapshot;
}

void putDisk(struct text *to, const struct disk *disk)
{
    put(to, "%llu %llu %llu ", disk->term, disk->vote, disk->first);
    putEntries(to, disk->entries, disk->count);
    put(to, "%s", disk->snapshot ? disk->snapshot : "");
}

void takeDisk(const char *from, struct disk *disk)
{
    disk->term = takeNumber(&from);
    disk->vote = takeNumber(&from);
    disk->first = takeNumber(&from);
    disk->count = takeEntries(&from, &disk->entries);
    size_t length = strcspn(from, "\"");
    disk->snapshot = length > 1 ? memcpy(raft_malloc(length + 1), from, length) : NULL;
}

/* Messages without pointers travel as their fields. */
void putWire(struct text *to, const struct raft_message *m)
{
    put(to, "%u %llu ", m->type, self->raft.id);
    if (m->type == RAFT_IO_APPEND_ENTRIES) {
        const struct raft_append_entries *a = &m->append_entries;
        put(to, "%llu %llu %llu %llu ", a->term, a->prev_log_index, a->prev_log_term, a->leader_commit);
        putEntries(to, a->entries, a->n_entries);
    } else if (m->type == RAFT_IO_APPEND_ENTRIES_RESULT) {
        const struct raft_append_entries_result *a = &m->append_entries_result;
        put(to, "%llu %llu %llu", a->term, a->rejected, a->last_log_index);
    } else if (m->type == RAFT_IO_REQUEST_VOTE) {
        const struct raft_request_vote *a = &m->request_vote;
        put(to, "%llu %llu %llu %d %d", a->term, a->last_log_index, a->last_log_term, a->disrupt_leader, a->pre_vote);
    } else if (m->type == RAFT_IO_REQUEST_VOTE_RESULT) {
        const struct raft_request_vote_result *a = &m->request_vote_result;
        put(to, "%llu %d %d", a->term, a->vote_granted, a->pre_vote);
    } else if (m->type == RAFT_IO_INSTALL_SNAPSHOT) {
        const struct raft_install_snapshot *a = &m->install_snapshot;
        struct raft_buffer data = a->data;
        put(to, "%llu ", a->term);
        putSnapshot(to, &(struct raft_snapshot){a->last_index, a->last_term, a->conf, a->conf_index, &data, 1});
    } else {
        const struct raft_timeout_now *a = &m->timeout_now;
        put(to, "%llu %llu %llu", a->term, a->last_log_index, a->last_log_term);
    }
}

void takeWire(const char *from, struct raft_message *m)
{
    m->type = takeNumber(&from);
    m->server_id = takeNumber(&from);
    m->server_address = nameOf(m->server_id);
    raft_term term = takeNumber(&from);
    if (m->type == RAFT_IO_INSTALL_SNAPSHOT) {
        struct raft_snapshot *s = takeSnapshot(&from);
        m->install_snapshot = (struct raft_install_snapshot){
            0, term, s->index, s->term, s->configuration, s->configuration_index, s->bufs[0]};
        return;
    }
    raft_index first = takeNumber(&from), second = takeNumber(&from);
    if (m->type == RAFT_IO_APPEND_ENTRIES) {
        m->append_entries = (struct raft_append_entries){0, term, first, second, takeNumber(&from), NULL, 0};
        m->append_entries.n_entries = takeEntries(&from, &m->append_entries.entries);
    } else if (m->type == RAFT_IO_APPEND_ENTRIES_RESULT) {
        m->append_entries_result = (struct raft_append_entries_result){1, term, first, second, 0};
    } else if (m->type == RAFT_IO_REQUEST_VOTE) {
        bool disrupts = takeNumber(&from), isPreVote = takeNumber(&from);
        m->request_vote = (struct raft_request_vote){2, term, m->server_id, first, second, disrupts, isPreVote};
    } else if (m->type == RAFT_IO_REQUEST_VOTE_RESULT) {
        m->request_vote_result = (struct raft_request_vote_result){2, term, first, second};
    } else {
        m->timeout_now = (struct raft_timeout_now){0, term, first, second};
    }
}
