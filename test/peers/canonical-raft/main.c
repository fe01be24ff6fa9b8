/* The adapter for canonical/raft: one call of Lockstep in, one answer out. */
#include <setjmp.h>

#include "adapter.h"

#define OFFERS                                                                                       \
    "{\"seed\":true,\"snapshots\":true,\"members\":\"append\",\"handover\":true,\"answers\":true,"   \
    "\"reads\":\"quorum\",\"writesLater\":true,\"ticks\":true,\"electionTicks\":5,"                  \
    "\"storageFails\":true,\"handoverAnywhere\":true,\"everyRead\":true,\"slowClock\":true}"

struct server *self;
struct text sent, answered, coverage;
static struct server servers[MAX_SERVERS];
static struct text answer;
static jmp_buf afterAssertion;

/* Replaces the function of the C library, so that a failed assertion is an answer. */
void __assert_fail(const char *claim, const char *file, unsigned line, const char *function)
{
    answer.length = 0;
    put(&answer, "{\"error\":\"assertion in %s: ", function);
    for (; *claim; claim++) put(&answer, "%c", *claim == '"' ? '\'' : *claim);
    put(&answer, "\"}");
    longjmp(afterAssertion, 1);
}

static void start(const char *call, raft_id id)
{
    while (self->memory.next && self->memory.next != &self->memory) raft_free(self->memory.next + 1);
    *self = (struct server){.memory = {&self->memory, &self->memory}, .now = 100 * TICK, .machine = 1, .disk.first = 1};
    struct raft *r = &self->raft;
    connectServer();
    raft_init(r, &self->io, &self->fsm, id, nameOf(id));
    r->tracer = &self->tracer;

    uint64_t seed = field(call, "seed") ? strtoull(field(call, "seed"), NULL, 10) : 0;
    raft_set_pre_vote(r, nextRandom(&seed) % 2);
    self->writesLater = nextRandom(&seed) % 4 > 0;
    self->sendsLater = nextRandom(&seed) % 2;
    self->failingUses = nextRandom(&seed) % 2 ? 31 : 1 + nextRandom(&seed) % 31;
    self->threshold = (unsigned[]){4, 16, 1024, 1024}[nextRandom(&seed) % 4];
    raft_set_snapshot_threshold(r, self->threshold);
    raft_set_snapshot_trailing(r, (unsigned[]){1, 1, 2, 8}[nextRandom(&seed) % 4]);
    raft_set_heartbeat_timeout(r, TICK);
    raft_set_election_timeout(r, ELECTION_TICKS * TICK);
    raft_set_install_snapshot_timeout(r, 2 * ELECTION_TICKS * TICK);
    raft_set_max_catch_up_round_duration(r, 5 * ELECTION_TICKS * TICK);
    put(&answer, "\"offers\":" OFFERS ",\"settings\":{\"preVote\":%d,\"writesLater\":%d,\"sendsLater\":%d,"
        "\"failingUses\":%u,\"threshold\":%u,\"trailing\":%u},", r->pre_vote, self->writesLater, self->sendsLater,
        self->failingUses, self->threshold, r->snapshot.trailing);

    const char *disk = field(call, "disk");
    unsigned voters = serversIn(field(call, field(call, "voters") ? "voters" : "servers"));
    if (*disk == '"') {
        takeDisk(disk + 1, &self->disk);
    } else if (voters >> id & 1) {
        struct raft_configuration members;
        raft_configuration_init(&members);
        for (raft_id each = 1; each < MAX_SERVERS; each++)
            if (voters >> each & 1) raft_configuration_add(&members, each, nameOf(each), RAFT_VOTER);
        raft_bootstrap(r, &members);
    }
    self->diskChanged = true;
    self->random = nextRandom(&seed) + 1000003 * id + 1009 * self->disk.term + self->disk.count;
    /* A single voter elects itself in raft_start, but the first answer must show the state before that. */
    self->startsLater = *disk != '"' && voters == 1u << id;
    if (!self->startsLater) raft_start(r);
}

static char *copyOfString(const char *value)
{
    return memcpy(raft_malloc(stringLength(value) + 1), value, stringLength(value));
}

static void answerClient(const char *id, bool isRejected, raft_index index)
{
    putItem(&answered, "{\"id\":");
    if (isRejected) put(&answered, "%s,\"refused\":true}", id);
    else put(&answered, "%s,\"index\":%llu}", id, index);
}

/* After an error here, a command may still be committed. */
static void commandEnded(struct raft_apply *request, int status, void *result)
{
    if (status == 0) answerClient(request->data, false, request->index);
}

static void propose(const char *call)
{
    struct raft_apply *request = raft_malloc(sizeof *request);
    char *command = copyOfString(field(call, "command"));
    request->data = copyOfString(field(call, "id"));
    if (raft_apply(&self->raft, request, &(struct raft_buffer){command, strlen(command)}, 1, commandEnded) != 0)
        answerClient(request->data, true, 0);
}

static void barrierEnded(struct raft_barrier *request, int status)
{
    answerClient(request->data, status != 0, raft_last_applied(&self->raft));
}

/* The library's only way to a fresh read is a barrier in the log. */
static void serveRead(const char *call)
{
    struct raft_barrier *request = raft_malloc(sizeof *request);
    request->data = copyOfString(field(call, "id"));
    if (raft_barrier(&self->raft, request, barrierEnded) != 0) answerClient(request->data, true, 0);
}

static void joined(struct raft_change *request, int status)
{
    self->hasJoined = status == 0;
}

/* A new server becomes a spare, then a stand-by, and then a voter if that is wanted.
 * Lockstep may keep a server stopped until it is a member, so a spare could not catch up. */
static void goOnJoining(void)
{
    const struct raft_server *member = configurationGet(&self->raft.configuration, self->joining);
    if (!member || member->role == self->joiningRole) return;
    int role = member->role == RAFT_SPARE ? RAFT_STANDBY : self->joiningRole;
    raft_assign(&self->raft, raft_malloc(sizeof(struct raft_change)), self->joining, role, joined);
}

/* The library changes one server at a time, so this makes only the first difference. */
static void change(const char *call)
{
    struct raft *r = &self->raft;
    unsigned voters = serversIn(field(call, "voters")), learners = serversIn(field(call, "learners"));
    for (raft_id id = 1; id < MAX_SERVERS; id++) {
        const struct raft_server *member = configurationGet(&r->configuration, id);
        int role = member && member->role != RAFT_SPARE ? member->role : NO_ROLE;
        int wanted = voters >> id & 1 ? RAFT_VOTER : learners >> id & 1 ? RAFT_STANDBY : NO_ROLE;
        if (role == wanted) continue;
        /* The library would remove its last voter. An operator would not. */
        if (role == RAFT_VOTER && configurationVoterCount(&r->configuration) == 1) continue;
        struct raft_change *request = raft_malloc(sizeof *request);
        if (wanted == NO_ROLE) {
            raft_remove(r, request, id, NULL);
        } else if (role != NO_ROLE) {
            raft_assign(r, request, id, wanted, NULL);
        } else if ((member ? raft_assign(r, request, id, RAFT_STANDBY, joined)
                           : raft_add(r, request, id, nameOf(id), joined)) == 0) {
            self->joining = id;
            self->joiningRole = wanted;
        }
        return;
    }
}

static void dispatch(const char *call, raft_id id)
{
    const char *kind = field(call, "do");
    struct raft *r = &self->raft;
    if (isString(kind, "start")) return start(call, id);
    if (self->startsLater) {
        self->startsLater = false;
        raft_start(r);
    }
    if (isString(kind, "tick")) {
        self->now += TICK;
        endSends();
        self->tick(&self->io);
    } else if (isString(kind, "receive")) {
        struct raft_message message;
        takeWire(field(call, "wire") + 1, &message);
        self->receive(&self->io, &message);
    } else if (isString(kind, "flush")) {
        if (self->writes) endWrite();
    } else if (isString(kind, "propose")) {
        propose(call);
    } else if (isString(kind, "read")) {
        serveRead(call);
    } else if (isString(kind, "change")) {
        change(call);
    } else if (isString(kind, "handover")) {
        raft_transfer(r, raft_malloc(sizeof(struct raft_transfer)), atoi(field(call, "to") + 2), NULL);
    } else if (isString(kind, "snapshot")) {
        /* The library has no call for this. It takes the snapshot when it next applies an entry. */
        raft_set_snapshot_threshold(r, 1);
    } else if (isString(kind, "failStorage")) {
        self->storageFails = true;
    } else {
        __assert_fail("the adapter knows this call", __FILE__, __LINE__, __func__);
    }
}

/* Does what the library's event loop would do before the next call. */
static void settle(bool endsWrites)
{
    while (self->raft.state != RAFT_UNAVAILABLE) {
        if (!self->sendsLater) endSends();
        if (self->hasJoined) {
            self->hasJoined = false;
            goOnJoining();
        } else if (self->writes && endsWrites && !self->storageFails && self->writes->kind != PUT) {
            /* A write that may remove entries gets a call of its own, so that an answer shows them first. */
            endWrite();
        } else {
            return;
        }
    }
}

static void handle(const char *call)
{
    raft_id id = atoi(field(call, "server") + 2);
    self = &servers[id];
    answer.length = sent.length = answered.length = coverage.length = 0;
    put(&answer, "{");
    bool wouldFail = self->storageFails;
    /* Writes that an answer has shown as pending end only one by one, at flush. */
    bool hadWrites = self->writes != NULL;
    dispatch(call, id);
    settle(!self->writesLater && !hadWrites);
    if (self->raft.state == RAFT_UNAVAILABLE && !self->startsLater) {
        if (!wouldFail || self->storageFails) __assert_fail("the library shuts down only if its storage fails", "", 0, __func__);
        put(&answer, "\"stopped\":true,");
    }
    put(&answer, "\"state\":");
    showState(&answer);
    if (self->diskChanged) {
        put(&answer, ",\"disk\":\"");
        putDisk(&answer, &self->disk);
        put(&answer, "\"");
        self->diskChanged = false;
    }
    unsigned pending = 0;
    for (struct job *job = self->writes; job; job = job->next) pending++;
    put(&answer, ",\"pendingWrites\":%u,\"machine\":\"%llx\"", pending, (unsigned long long)self->machine);
    if (sent.length > 0) put(&answer, ",\"sent\":[%s]", sent.chars);
    if (answered.length > 0) put(&answer, ",\"answered\":[%s]", answered.chars);
    if (coverage.length > 0) put(&answer, ",\"coverage\":[%s]", coverage.chars);
    put(&answer, "}");
}

int main(void)
{
    static char *call;
    static size_t room;
    useServerMemory();
    while (getline(&call, &room, stdin) > 0) {
        if (setjmp(afterAssertion) == 0) handle(call);
        puts(answer.chars);
        fflush(stdout);
    }
    return 0;
}
