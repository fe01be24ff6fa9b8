/* What the files of the adapter for canonical/raft share. */
#include <stdlib.h>
#include <string.h>

#include "../include/raft.h"
#include "configuration.h"
#include "log.h"

#define MAX_SERVERS 16
#define TICK 100 /* milliseconds */
#define ELECTION_TICKS 5
#define NO_ROLE (-1)

/* A string that grows. */
struct text { char *chars; size_t length, room; };

/* Its entries own their bytes. `snapshot` is in the form of `putSnapshot`, or NULL. */
struct disk {
    raft_term term;
    raft_id vote;
    raft_index first;
    size_t count;
    struct raft_entry *entries;
    char *snapshot;
};

/* A call of the storage, or a send, that has not ended. */
struct job {
    enum { APPEND, TRUNCATE, PUT, GET, SEND, FAILED } kind;
    void *request;
    const struct raft_entry *entries;
    const struct raft_snapshot *snapshot;
    raft_index number; /* of entries, of trailing entries, or the first index to remove */
    struct job *next;
};

struct block { struct block *previous, *next; };

struct server {
    struct raft raft;
    struct raft_io io;
    struct raft_fsm fsm;
    struct raft_tracer tracer;
    raft_io_tick_cb tick;
    raft_io_recv_cb receive;
    struct block memory; /* All that the server has allocated, so that a crash can free it. */
    struct disk disk;
    struct job *writes, *sends;
    raft_time now;
    uint64_t random, machine;
    bool diskChanged, storageFails, startsLater;
    /* What the seed chose. */
    bool writesLater, sendsLater;
    unsigned failingUses, threshold;
    /* A new server gets its role in several changes. */
    raft_id joining;
    int joiningRole;
    bool hasJoined;
    /* The log as the last answer showed it: a hash for each entry after the snapshot. */
    uint64_t *shown;
    raft_index shownSnapshot, shownCount;
};

/* The server of the current call, and the lists of its answer. */
extern struct server *self;
extern struct text sent, answered, coverage;

/* text.c */
void put(struct text *to, const char *format, ...);
void putItem(struct text *list, const char *start);
uint64_t hashOf(uint64_t hash, const void *bytes, size_t length);
uint64_t nextRandom(uint64_t *state);
const char *field(const char *line, const char *name);
bool isString(const char *value, const char *expected);
size_t stringLength(const char *value);
unsigned serversIn(const char *list);
const char *nameOf(raft_id id);

/* wire.c */
void putSnapshot(struct text *to, const struct raft_snapshot *snapshot);
struct raft_snapshot *takeSnapshot(const char **from);
void putDisk(struct text *to, const struct disk *disk);
void takeDisk(const char *from, struct disk *disk);
void putWire(struct text *to, const struct raft_message *message);
void takeWire(const char *from, struct raft_message *message);

/* show.c */
void showMessage(const struct raft_message *message);
void showState(struct text *to);

/* io.c */
void useServerMemory(void);
void connectServer(void);
void endWrite(void);
void endSends(void);
