// Chaos tests of small_raft.hpp. The first argument names the case.
#include <signal.h>
#include <sys/mman.h>

#include <deque>
#include <set>

#include "../raft_chaos.hpp"
#include "small_raft.hpp"

using raft_chaos::Json;
using raft_chaos::Links;
using raft_chaos::Options;
using raft_chaos::Run;

std::string chosen;

Json describe_command(const Entry& entry) { return entry.is_read || !entry.command[0] ? Json() : Json(entry.command); }

Json describe(const Run& run, const Message& it) {
  const char* types[] = {"RequestVoteRequest", "RequestVoteResponse", "AppendEntriesRequest", "AppendEntriesResponse"};
  std::vector<Json> entries;
  for (int at = 0; at < it.count; at++)
    entries.push_back(Json::object({{"term", it.entries[at].term}, {"command", describe_command(it.entries[at])}}));
  Json::Fields all[] = {
      {{"lastLogIndex", it.index}, {"lastLogTerm", it.index_term}},
      {{"voteGranted", it.is_yes}},
      {{"prevLogIndex", it.index}, {"prevLogTerm", it.index_term}, {"entries", entries}, {"leaderCommit", it.commit}},
      {{"success", it.is_yes}},
  };
  Json::Fields fields = {{"type", types[it.kind]}, {"from", run.servers[it.from]}, {"to", run.servers[it.to]}, {"term", it.term}};
  fields.insert(fields.end(), all[it.kind].begin(), all[it.kind].end());
  if (it.kind == acknowledge && it.is_yes) fields.emplace_back("matchIndex", it.index);
  return Json::object(fields);
}

/// What a server is to do: take a step, or else handle the message.
struct Order {
  char kind[16], command[16];
  Message message;
};

using Obey = std::function<std::vector<Message>(const Order&)>;

/// One incarnation, with its state machine and its clients.
struct Host {
  Run run;
  std::string name;
  Server server;
  raft_chaos::Texts state;
  std::set<std::string> waiting;
  std::vector<Message> due;

  Host(const Run& of, int me, Disk& disk)
      : run(of), name(run.servers[me]),
        server{me, int(run.servers.size()), disk, [this] { run.before_write(name); },
               [this](const Message& message) { send(message); }, [this](int index, const Entry& entry) { apply(index, entry); },
               std::minstd_rand(1000003 * run.seed + 7919 * me + 104729 * disk.term)} {
    if (chosen == "forgets-its-vote") disk.voted_for = -1;
  }

  void send(const Message& message) {
    if (!run.trace.sent(name, describe(run, message))) return;
    for (auto& each : run.arrivals(name, run.servers[message.to], message)) due.push_back(each);
  }

  void apply(int index, const Entry& entry) {
    run.trace.applied(name, index, describe_command(entry));
    if (!entry.is_read && entry.command[0]) state.push_back(entry.command);
    if (waiting.erase(entry.command)) entry.is_read ? run.answered(entry.command, state) : run.answered(entry.command);
  }

  /// Gives the messages that arrive now.
  std::vector<Message> obey(const Order& order) {
    std::string kind = order.kind;
    run.watch([&] {
      if (kind == "wait") server.tick();
      if (kind == "inspect" || (kind == "read" && chosen == "reads-locally")) return run.answered(order.command, state);
      if (kind == "propose" || kind == "read") waiting.insert(order.command);
      if (kind == "read") server.propose(order.command, true);
      if (kind == "propose" && !server.propose(order.command, false)) run.refused(order.command);
      if (kind.empty() && run.trace.received(name, describe(run, order.message))) server.handle(order.message);
    });
    return std::exchange(due, {});
  }
};

Obey start_here(const Run& run, int me, Disk& disk) {
  return [host = std::make_shared<Host>(run, me, disk)](const Order& order) { return host->obey(order); };
}

/// A server in another process, which is killed when this is destroyed.
struct Process {
  int ends[2];
  pid_t child;

  Process(const Run& run, int me, Disk& disk) {
    std::string address = run.address(run.servers[me]);
    socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends);
    child = fork();
    close(ends[child == 0 ? 0 : 1]);
    if (child != 0) {
      obey({"ready", "", {}});
      return;
    }
    Host host(raft_chaos::join(address).first, me, disk);
    for (Order order; recv(ends[1], &order, sizeof order, 0) > 0;) {
      if (chosen == "process-exits" && disk.size > 0) break;
      auto due = host.obey(order);
      due.emplace_back();  // An empty packet would look like the end.
      send(ends[1], due.data(), due.size() * sizeof(Message), MSG_NOSIGNAL);
    }
    _exit(0);
  }

  ~Process() { kill(child, SIGKILL), waitpid(child, nullptr, 0), close(ends[0]); }

  std::vector<Message> obey(const Order& order) {
    send(ends[0], &order, sizeof order, MSG_NOSIGNAL);
    std::vector<Message> due(1000);
    ssize_t size = recv(ends[0], due.data(), due.size() * sizeof(Message), 0);
    due.resize(size > 0 ? size / sizeof(Message) - 1 : 0);
    return due;
  }
};

Obey start_process(const Run& run, int me, Disk& disk) {
  return [process = std::make_shared<Process>(run, me, disk)](const Order& order) { return process->obey(order); };
}

void play(const Run& run, Obey start(const Run&, int, Disk&)) {
  void* memory = mmap(nullptr, 5 * sizeof(Disk), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  Disk* disks = static_cast<Disk*>(memory);
  std::uninitialized_default_construct_n(disks, 5);
  std::map<int, Obey> servers;
  while (auto step = run.next()) {
    int me = std::find(run.servers.begin(), run.servers.end(), step->server) - run.servers.begin();
    if (step->kind == "start") servers[me] = start(run, me, disks[me]);
    if (step->kind == "stop") servers.erase(me);
    Order order{};
    step->kind.copy(order.kind, 15), step->command.copy(order.command, 15);
    std::deque<std::pair<int, Order>> orders;
    for (auto& each : servers)
      if (step->kind == "wait" || each.first == me) orders.emplace_back(each.first, order);
    for (; !orders.empty(); orders.pop_front())
      if (servers.count(orders[0].first))
        for (auto& message : servers[orders[0].first](orders[0].second)) orders.emplace_back(message.to, Order{"", "", message});
  }
  munmap(memory, 5 * sizeof(Disk));
}

/// Calls from n1 to n2, one in each wait. It prints what has happened to them.
void make_calls(const Run& run) {
  auto counts = std::make_shared<std::map<int, int>>();
  int number = 0;
  std::optional<raft_chaos::Step> step;
  auto wait = [&] { while ((step = run.next()) && step->kind != "wait") continue; };
  for (wait(); step; wait()) {
    auto deliver = [counts, own = ++number] { return std::optional(own * 10 + ++(*counts)[own]); };
    int waits = 0;
    auto reply = run.call(run.trace.life("n1"), "n2", deliver, [&] { waits++, step ? wait() : void(); });
    if (reply && *reply / 10 != number) puts("a foreign reply");
    puts(!reply ? "failed" : waits > 0 ? "late" : "answered");
    if (!step) break;
  }
  for (auto [own, count] : *counts) if (count > 1) puts("repeated");
}

/// Calls from n1 to n2 whose handler replies only when the next one has begun. It prints what has happened to them.
void make_async_calls(const Run& run) {
  using Callback = std::function<void(std::optional<int>)>;
  int number = 0, ended = 0, latest = 0, latest_reply = 0;
  std::function<void()> reply_to_last = [] {};
  while (auto step = run.next()) {
    if (step->kind != "wait") continue;
    auto deliver = [&, own = ++number](Callback reply) {
      if (own < std::exchange(latest, own)) puts("overtaken");
      std::exchange(reply_to_last, [reply, own] { reply(own); })();
    };
    run.call_async<int>(run.trace.life("n1"), "n2", deliver, [&, own = number](std::optional<int> reply) {
      ended++;
      puts(!reply ? "failed" : *reply != own ? "a foreign reply" : own < std::exchange(latest_reply, own) ? "overtaken" : "answered");
    });
  }
  puts(ended == number ? "all ended" : "miscounted");
}

void echo(const Run& run) {
  run.note("n1", run.voters.front() + "," + run.voters.back());
  run.trace.stored("n2", Json::object({{"term", 5}}));
  run.unknown("c1");
  run.watch([] { throw std::runtime_error("the planted bug"); }, "n2");
}

int main(int, char** arguments) try {
  chosen = arguments[1];
  Options options(chosen.starts_with("ordered") ? Links::ordered : Links::unordered);
  options.offers = {"read", "inspect"};
  if (chosen == "together") options.together = 3;
  // The first round is red, because no Raft runs. So it has all seeds.
  if (chosen.ends_with("calls")) options.together = 12;
  if (chosen == "wrong-option") options.offers = {"tea"};
  raft_chaos::test(options, [](Run run) {
    if (chosen == "calls") return make_calls(run);
    if (chosen.ends_with("async-calls")) return make_async_calls(run);
    if (chosen == "echo") return echo(run);
    if (chosen == "blocks") run.next(), pause();
    if (chosen == "reports") run.report("planted crash");
    play(run, chosen.rfind("process", 0) == 0 ? start_process : start_here);
  });
} catch (const std::exception& error) {
  fprintf(stderr, "%s\n", error.what());
  return 1;
}
