/* The library's state and messages in Lockstep's words. */
#include "adapter.h"

static const char *truth(bool value)
{
    return value ? "true" : "false";
}

static void showServers(struct text *to, const struct raft_configuration *members, int role)
{
    const char *comma = "";
    for (unsigned i = 0; i < members->n; i++) {
        if (members->servers[i].role != role) continue;
        put(to, "%s\"s%llu\"", comma, members->servers[i].id);
        comma = ",";
    }
}

/* A stand-by is a learner. A spare gets no entries, so it is not logged as a member. */
static void showEntry(struct text *to, const struct raft_entry *entry)
{
    put(to, "{\"term\":%llu,\"command\":", entry->term);
    if (entry->type == RAFT_COMMAND) put(to, "%.*s", (int)entry->buf.len, (char *)entry->buf.base);
    else put(to, "null");
    if (entry->type == RAFT_CHANGE) {
        struct raft_configuration members;
        configurationDecode(&entry->buf, &members);
        put(to, ",\"configuration\":{\"voters\":[");
        showServers(to, &members, RAFT_VOTER);
        put(to, "],\"learners\":[");
        showServers(to, &members, RAFT_STANDBY);
        put(to, "]}");
        raft_configuration_close(&members);
    }
    put(to, "}");
}

void showMessage(const struct raft_message *m)
{
    putItem(&sent, "{\"type\":");
    if (m->type == RAFT_IO_APPEND_ENTRIES) {
        const struct raft_append_entries *a = &m->append_entries;
        put(&sent, "\"AppendEntriesRequest\",\"term\":%llu,\"prevLogIndex\":%llu,\"prevLogTerm\":%llu,"
            "\"leaderCommit\":%llu,\"entries\":[", a->term, a->prev_log_index, a->prev_log_term, a->leader_commit);
        for (unsigned i = 0; i < a->n_entries; i++) {
            if (i > 0) put(&sent, ",");
            showEntry(&sent, &a->entries[i]);
        }
        put(&sent, "]");
    } else if (m->type == RAFT_IO_APPEND_ENTRIES_RESULT) {
        const struct raft_append_entries_result *a = &m->append_entries_result;
        put(&sent, "\"AppendEntriesResponse\",\"term\":%llu,\"success\":%s", a->term, truth(a->rejected == 0));
        if (a->rejected == 0) put(&sent, ",\"matchIndex\":%llu", a->last_log_index);
    } else if (m->type == RAFT_IO_REQUEST_VOTE) {
        const struct raft_request_vote *a = &m->request_vote;
        put(&sent, "\"%s\",\"term\":%llu,\"lastLogIndex\":%llu,\"lastLogTerm\":%llu",
            a->pre_vote ? "PreVoteRequest" : "RequestVoteRequest", a->term, a->last_log_index, a->last_log_term);
    } else if (m->type == RAFT_IO_REQUEST_VOTE_RESULT) {
        const struct raft_request_vote_result *a = &m->request_vote_result;
        put(&sent, "\"%s\",\"term\":%llu,\"voteGranted\":%s",
            a->pre_vote ? "PreVoteResponse" : "RequestVoteResponse", a->term, truth(a->vote_granted));
    } else if (m->type == RAFT_IO_INSTALL_SNAPSHOT) {
        const struct raft_install_snapshot *a = &m->install_snapshot;
        put(&sent, "\"InstallSnapshotRequest\",\"term\":%llu,\"lastIncludedIndex\":%llu,\"lastIncludedTerm\":%llu",
            a->term, a->last_index, a->last_term);
    } else {
        put(&sent, "\"TimeoutNow\",\"term\":%llu", m->timeout_now.term);
    }
    put(&sent, ",\"from\":\"s%llu\",\"to\":\"s%llu\",\"wire\":\"", self->raft.id, m->server_id);
    putWire(&sent, m);
    put(&sent, "\"}");
}

/* Only the end that has changed, unless the snapshot has changed too. */
static void showLog(struct text *to)
{
    struct raft_log *log = self->raft.log;
    raft_index snapshot = logSnapshotIndex(log), count = logLastIndex(log) - snapshot, same = 0;
    if (snapshot != self->shownSnapshot) self->shownCount = 0;
    self->shown = raft_realloc(self->shown, (count + 1) * sizeof *self->shown);
    for (raft_index i = 0; i < count; i++) {
        const struct raft_entry *entry = logGet(log, snapshot + 1 + i);
        uint64_t hash = hashOf(entry->term, entry->buf.base, entry->buf.len);
        if (same == i && i < self->shownCount && self->shown[i] == hash) same++;
        self->shown[i] = hash;
    }
    self->shownSnapshot = snapshot;
    self->shownCount = count;
    if (same > 0) put(to, "[%llu,", snapshot + 1 + same);
    put(to, "[");
    for (raft_index i = same; i < count; i++) {
        if (i > same) put(to, ",");
        showEntry(to, logGet(log, snapshot + 1 + i));
    }
    put(to, same > 0 ? "]]" : "]");
}

void showState(struct text *to)
{
    struct raft *r = &self->raft;
    if (self->startsLater) {
        put(to, "{\"currentTerm\":1,\"role\":\"Follower\",\"commitIndex\":1,\"lastApplied\":1,\"log\":[");
        showEntry(to, &self->disk.entries[0]);
        return put(to, "]}");
    }
    bool campaigns = r->state == RAFT_CANDIDATE && !r->candidate_state.in_pre_vote;
    put(to, "{\"currentTerm\":%llu,\"votedFor\":\"%s\",\"role\":\"%s\",", r->current_term,
        r->voted_for ? nameOf(r->voted_for) : "",
        r->state == RAFT_LEADER ? "Leader" : campaigns ? "Candidate" : "Follower");
    put(to, "\"commitIndex\":%llu,\"lastApplied\":%llu,\"snapshotIndex\":%llu,\"log\":", r->commit_index,
        r->last_applied, logSnapshotIndex(r->log));
    showLog(to);
    put(to, "}");
}
