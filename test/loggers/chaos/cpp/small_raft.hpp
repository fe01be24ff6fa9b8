// A small Raft without threads or a clock. It knows nothing of Lockstep.
// Its messages and its disk are plain bytes, so that a server can also run in another process.
#include <algorithm>
#include <functional>
#include <random>
#include <string>
#include <vector>

/// An empty command is a leader's first entry. A read goes through the log too.
struct Entry {
  int term;
  bool is_read;
  char command[16];
};

enum Kind { ask_vote, vote, append, acknowledge };

struct Message {
  Kind kind;
  int from, to, term;
  /// The last entry of a candidate, the entry before `entries`, or the end of what matches.
  int index = 0, index_term = 0;
  bool is_yes = false;
  int commit = 0, count = 0;
  Entry entries[2] = {};
};

struct Disk {
  int term = 0, voted_for = -1, size = 0;
  Entry log[2000] = {};  // from index 1
};

struct Server {
  int me, count;
  Disk& disk;
  std::function<void()> before_write;
  std::function<void(const Message&)> send;
  std::function<void(int index, const Entry&)> apply;
  std::minstd_rand random;
  enum { follower, candidate, leader } role = follower;
  int commit = 0, timer = 10 + me;
  std::vector<int> next = {}, match = {}, votes = {};

  /// Ten ticks are an election timeout.
  void tick() {
    if (--timer > 0) return;
    if (role == leader) return replicate();
    save_vote(disk.term + 1, me);
    role = candidate, votes.assign(count, 0), votes[me] = 1;
    reset_timer();
    for (int peer = 0; peer < count; peer++)
      if (peer != me) send({ask_vote, me, peer, disk.term, disk.size, disk.log[disk.size].term});
  }

  bool propose(const std::string& command, bool is_read) {
    if (role != leader) return false;
    Entry entry{disk.term, is_read, {}};
    command.copy(entry.command, sizeof entry.command - 1);
    save_entry(disk.size + 1, entry);
    replicate();
    return true;
  }

  void handle(const Message& message) {
    if (message.term > disk.term) role = follower, save_vote(message.term, -1);
    if (message.kind == ask_vote) on_ask_vote(message);
    if (message.kind == append) on_append(message);
    if (message.term < disk.term) return;
    if (message.kind == vote && role == candidate) on_vote(message);
    if (message.kind == acknowledge && role == leader) on_acknowledge(message);
  }

  void on_ask_vote(const Message& ask) {
    bool is_free = disk.voted_for < 0 || disk.voted_for == ask.from;
    bool is_current = std::pair(ask.index_term, ask.index) >= std::pair(disk.log[disk.size].term, disk.size);
    bool is_yes = ask.term == disk.term && is_free && is_current;
    if (is_yes) save_vote(disk.term, ask.from), reset_timer();
    send({vote, me, ask.from, disk.term, 0, 0, is_yes});
  }

  void on_vote(const Message& reply) {
    votes[reply.from] |= reply.is_yes;
    if (2 * std::count(votes.begin(), votes.end(), 1) <= count) return;
    role = leader, next.assign(count, disk.size + 1), match.assign(count, 0);
    propose("", false);
  }

  void on_append(const Message& ask) {
    if (ask.term == disk.term) role = follower, reset_timer();
    if (ask.term < disk.term || ask.index > disk.size || disk.log[ask.index].term != ask.index_term) {
      // A hint lets the leader go back several entries at once.
      int index = std::min(ask.index, disk.size);
      while (index > 0 && index >= ask.index - 8 && disk.log[index].term != ask.index_term) index--;
      return send({acknowledge, me, ask.from, disk.term, std::max(commit, index)});
    }
    int index = ask.index;
    for (int at = 0; at < ask.count; at++)
      if (++index > disk.size || disk.log[index].term != ask.entries[at].term) save_entry(index, ask.entries[at]);
    commit_up_to(std::min(ask.commit, index));
    send({acknowledge, me, ask.from, disk.term, index, 0, true});
  }

  void on_acknowledge(const Message& reply) {
    int peer = reply.from, before = next[peer];
    if (reply.is_yes) match[peer] = std::max(match[peer], reply.index);
    next[peer] = std::max(match[peer] + 1, reply.is_yes ? 0 : std::min(before - 1, reply.index + 1));
    match[me] = disk.size;
    auto sorted = match;
    std::sort(sorted.rbegin(), sorted.rend());
    if (disk.log[sorted[count / 2]].term == disk.term) commit_up_to(sorted[count / 2]);
    if (next[peer] != before && next[peer] <= disk.size) send_entries(peer);
  }

  void replicate() {
    timer = 3;
    for (int peer = 0; peer < count; peer++)
      if (peer != me) send_entries(peer);
  }

  void send_entries(int peer) {
    int index = next[peer] - 1;
    Message ask{append, me, peer, disk.term, index, disk.log[index].term, false, commit, std::min(2, disk.size - index)};
    std::copy_n(disk.log + index + 1, ask.count, ask.entries);
    send(ask);
  }

  void commit_up_to(int index) {
    for (; commit < index; commit++) apply(commit + 1, disk.log[commit + 1]);
  }

  void reset_timer() { timer = 7 + random() % 8; }

  void save_vote(int term, int voted_for) {
    before_write();
    disk.term = term, disk.voted_for = voted_for;
  }

  void save_entry(int index, const Entry& entry) {
    before_write();
    disk.log[index] = entry, disk.size = index;
  }
};
