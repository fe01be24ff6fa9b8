// A chaos test: it runs your Raft under faults, and Lockstep checks its messages.
//
//   raft_chaos::test(raft_chaos::Options(raft_chaos::Links::unordered), [](raft_chaos::Run run) {
//     while (auto step = run.next()) {
//       if (step->kind == "start") cluster.start(step->server);  // from its old storage
//       if (step->kind == "stop") cluster.stop(step->server);
//       if (step->kind == "propose") cluster.propose(step->server, step->command);
//       if (step->kind == "wait") std::this_thread::sleep_for(election_timeout / 10);
//     }
//   });
//
// Lockstep's docs/chaos.md has the rest. The plan is a child process, which chooses the faults and gives the
// verdict. This file only carries the lines of loggers/chaos-protocol.md. It needs C++23, POSIX and -pthread.
#ifndef LOCKSTEP_RAFT_CHAOS_HPP
#define LOCKSTEP_RAFT_CHAOS_HPP

#include <cxxabi.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <any>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <concepts>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <filesystem>
#include <functional>
#include <future>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>
#include <tuple>
#include <type_traits>
#include <typeindex>
#include <utility>
#include <vector>

extern char** environ;

namespace raft_chaos {

using Texts = std::vector<std::string>;

/// The text of a JSON value, such as `Json::object({{"term", 3}, {"to", "n2"}})`. A vector gives a list.
class Json {
 public:
  using Fields = std::vector<std::pair<std::string, Json>>;

  Json(std::nullptr_t = nullptr) : text_("null") {}
  template <std::integral Number>
  Json(Number value) : text_(std::is_same_v<Number, bool> ? (value ? "true" : "false") : std::to_string(value)) {}
  Json(const char* value) : Json(std::string(value)) {}
  /// A string must be UTF-8. Use `bytes` for any other.
  Json(const std::string& value) : text_("\"") {
    for (char letter : value) {
      if (letter == '"' || letter == '\\') text_ += '\\';
      text_ += static_cast<unsigned char>(letter) < 32 ? "\\u00" + to_hex(letter) : std::string(1, letter);
    }
    text_ += '"';
  }
  template <class Item>
  Json(const std::vector<Item>& items) {
    for (const auto& item : items) text_ += (text_.empty() ? "" : ",") + Json(item).text_;
    text_ = "[" + text_ + "]";
  }

  static Json object(const Fields& fields) {
    std::string text;
    for (const auto& [name, value] : fields) text += (text.empty() ? "" : ",") + Json(name).text_ + ":" + value.text_;
    return raw("{" + text + "}");
  }

  /// A command that is bytes. Equal commands must have equal bytes.
  static Json bytes(const void* data, size_t size) {
    std::string text;
    for (size_t at = 0; at < size; at++) text += to_hex(static_cast<const char*>(data)[at]);
    return text;
  }

  /// Takes the text that your own library has written.
  static Json raw(std::string text) {
    // JSON has line breaks and tabs only between its values.
    std::ranges::replace_if(text, [](char it) { return it == '\n' || it == '\r' || it == '\t'; }, ' ');
    Json json;
    json.text_ = std::move(text);
    return json;
  }

  const std::string& text() const { return text_; }

 private:
  static std::string to_hex(char byte) { return {"0123456789abcdef"[byte >> 4 & 15], "0123456789abcdef"[byte & 15]}; }

  std::string text_;
};

/// What the network may do to the messages between two servers.
enum class Links {
  /// They may be lost, late, repeated or overtaken.
  unordered,
  /// They may be lost or late, as when a TCP connection breaks or stalls.
  ordered,
};

/// The options of a test. The plan checks them.
struct Options {
  explicit Options(Links kind) : links(kind) {}

  Links links;
  Texts names = {"n1", "n2", "n3", "n4", "n5"};
  /// The seeds are 1 to this number. `LOCKSTEP_SEEDS=7` or `LOCKSTEP_SEEDS=1-500` replaces them.
  std::optional<int> runs;
  /// Plays so many runs at once, each in its own thread.
  std::optional<int> together;
  /// The further steps that the test can take: "compact", "read", "inspect", "members", "transfer", "unplug",
  /// "alone" and "retry".
  Texts offers;
  /// More fields for the header of each trace, such as `{{"firstIndex", 0}}`.
  Json::Fields header;
  /// More arguments for `lockstep check`, such as `{"--expect", "known.txt"}`.
  Texts check;
  /// Says that the test simulates the time, for example by counting ticks. No machine is then too busy for it.
  bool virtual_time = false;
};

/// What the test does next. A field that its kind lacks is empty.
struct Step {
  std::string kind, server, command, member;
};

/// An incarnation: a server between two restarts. A name stands for the current incarnation.
struct Life {
  Life(std::string name, std::optional<long> count = {}) : server(std::move(name)), starts(count) {}
  Life(const char* name) : server(name) {}

  std::string server;
  std::optional<long> starts;
};

/// The error of `before_write`. Give it to `report` if your Raft does not handle it.
struct WriteFailed : std::runtime_error {
  explicit WriteFailed(const std::string& name)
      : std::runtime_error("The chaos test has failed a write of " + name + "."), server(name) {}

  std::string server;
};

namespace detail {

using Guard = std::lock_guard<std::mutex>;

/// A call gives up after so many waits. A longer one could block a step, and the plan's clock with it.
constexpr int max_waits = 120;
/// How long the runs may take to return after the plan has exited.
constexpr std::chrono::seconds time_to_return(3);

/// The three numbers of a server in the plan's state, and two values of the first.
enum Field { asks, reachable, failing_write };
constexpr long long unless_reply = 1, always = 2;

/// The connection to the plan. It is a socket, because a write to a closed pipe would end the process.
struct Pipe {
  Pipe(int descriptor, bool joined) : socket(descriptor), is_joined(joined) { fcntl(socket, F_SETFD, FD_CLOEXEC); }
  ~Pipe() { close(socket); }

  /// A write fails only after the plan has exited, and its report then says why.
  void tell(const std::string& line, bool is_urgent) {
    output += line + "\n";
    while (is_urgent && !output.empty()) {
      ssize_t size = send(socket, output.data(), output.size(), MSG_NOSIGNAL);
      if (size >= 0 || errno != EINTR) output.erase(0, size < 0 ? output.size() : static_cast<size_t>(size));
    }
  }

  /// The fields of the reply. It has none after the plan has exited.
  Texts ask(const std::string& question) {
    tell(question, true);
    Texts fields(1);
    for (char buffer[4096];;) {
      ssize_t size = recv(socket, buffer, sizeof buffer, 0);
      if (size == 0 || (size < 0 && errno != EINTR)) return {};
      for (ssize_t at = 0; at < size; at++) {
        if (buffer[at] == '\n') return fields;
        buffer[at] == '\t' ? void(fields.emplace_back()) : fields.back().push_back(buffer[at]);
      }
    }
  }

  const int socket;
  const bool is_joined;
  /// It guards the runs too.
  std::mutex lock;
  std::string output;
  /// Counts the questions `runs`. A run of an earlier round writes nothing, because the plan no longer knows it.
  long round = 0;
};

/// The plan names the cause of an error by its type and its message.
inline std::string describe_error(const std::exception_ptr& error) {
  try {
    std::rethrow_exception(error);
  } catch (const std::exception& thrown) {
    std::unique_ptr<char, void (*)(void*)> type(abi::__cxa_demangle(typeid(thrown).name(), nullptr, nullptr, nullptr), std::free);
    return std::string(type ? type.get() : typeid(thrown).name()) + ": " + thrown.what();
  } catch (...) {
    return "The Raft has thrown something that is not a std::exception.";
  }
}

/// A call of `call_async` whose caller has not heard of its end.
struct OpenCall {
  Life caller, receiver;
  std::function<void()> fail;
  /// Gives the caller its reply when that is due. Empty until the receiver has replied.
  std::function<void()> succeed = {};
  long long due = 0;
  int waits_left = max_waits;
};

/// What the copies of a run share. The caller holds the lock of `pipe`.
struct State {
  struct Server {
    long starts = 0;
    /// The messages that it has received in this step, less those that it has sent.
    long unanswered = 0;
    /// Since its last message or its start.
    long writes = 0;
  };

  State(std::shared_ptr<Pipe> to_plan, std::string of_seed, Texts with_names, Links kind)
      : pipe(std::move(to_plan)), round(pipe->round), seed(std::move(of_seed)), names(std::move(with_names)), links(kind) {}

  /// Gives the first `count` fields of the reply, and stores the others. An ended run has no reply.
  Texts ask(const std::string& question, const std::string& fields, size_t count = 1) {
    Texts reply;
    if (pipe->round == round) reply = pipe->ask(question + "\t" + seed + (fields.empty() ? "" : "\t") + fields);
    numbers.clear();
    for (size_t at = count; at < reply.size(); at++) numbers.push_back(std::stoll(reply[at]));
    reply.resize(count);
    return reply;
  }

  /// No line waits in a buffer, because a failed `assert` ends the process at once, and its last lines show why.
  void tell(const std::string& kind, const std::string& field) {
    tell_time();
    if (pipe->round == round) pipe->tell(kind + "\t" + seed + "\t" + field, true);
    else if (kind == "error") pipe->tell("error\t0\t" + field.substr(0, field.find('\t')), true);
  }

  void tell_time() {
    long long now = std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1);
    if (pipe->round == round && std::exchange(told_time, now) != now) pipe->tell("at\t" + seed + "\t" + std::to_string(now), false);
  }

  bool log(const Life& life, const std::string& event, const Json& json) {
    size_t server = find(life.server);
    Server& own = servers[server];
    if (!is_current(life)) return false;
    bool must_ask = event == "sent" && read(server, asks) >= (own.unanswered == 0 ? unless_reply : always);
    if (event == "received") own.unanswered++;
    if (event == "sent") own = {own.starts, std::max(0L, own.unanswered - 1), 0};
    std::string line = Json::object({{"server", life.server}, {event, json}}).text();
    tell_time();
    if (must_ask || pipe->is_joined) return ask("send", line)[0] == "1";
    tell("log", line);
    return true;
  }

  /// The delay of each copy of the next message on a link.
  std::vector<long long> take_fate(size_t sender, size_t receiver) {
    if (!std::exchange(has_used_network, true)) tell("used", "network");
    size_t link = sender * names.size() + receiver, first = 1 + 3 * names.size() + 6 * link + 2 * (turns[link]++ % 3);
    std::vector<long long> delays;
    for (size_t at = first; at < first + 2 && at < numbers.size(); at++)
      if (numbers[at] >= 0) delays.push_back(numbers[at]);
    return delays;
  }

  /// Puts a message on its way, and gives what is due. A call on an ordered link may not be late.
  template <class Message>
  std::vector<Message> arrive(size_t sender, size_t receiver, const Message& message, bool may_be_late) {
    // Another sender's thread could overtake this one, so an ordered link has its own queue.
    auto& queue = held[{typeid(Message), receiver, links == Links::ordered ? sender : names.size()}];
    for (long long delay : take_fate(sender, receiver)) {
      long long earliest = links == Links::ordered && !queue.empty() ? queue.rbegin()->first : 0;
      queue.emplace(std::max(earliest, clock() + (may_be_late ? delay : 0)), message);
    }
    std::vector<Message> due;
    for (; read(receiver, reachable) && !queue.empty() && queue.begin()->first <= clock(); queue.erase(queue.begin()))
      due.push_back(std::any_cast<Message>(std::move(queue.begin()->second)));
    return due;
  }

  void note_start(size_t server) {
    servers[server] = {servers[server].starts + 1, 0, 0};
    if (servers[server].starts > 1) log(names[server], "restarted", true);
    // A restart breaks the connections.
    for (auto& [key, queue] : held)
      if (links == Links::ordered && std::get<1>(key) == server) queue.clear();
  }

  /// Removes the calls that end now, and gives what their callers are to hear.
  std::vector<std::function<void()>> end_calls() {
    std::vector<std::function<void()>> ends;
    auto runs = [&](const Life& life) { return is_current(life) && read(find(life.server), reachable); };
    open_calls.remove_if([&](const std::shared_ptr<OpenCall>& call) {
      bool is_broken = !runs(call->caller) || (!call->succeed && !runs(call->receiver));
      bool has_reply = !is_broken && call->succeed && clock() >= call->due;
      if (!has_reply && !is_broken && call->waits_left > 0) return false;
      ends.push_back(has_reply ? call->succeed : call->fail);
      return true;
    });
    return ends;
  }

  size_t find(const std::string& name) const {
    auto found = std::ranges::find(names, name);
    if (found == names.end()) throw std::invalid_argument(name + " is not among the servers of this run");
    return static_cast<size_t>(found - names.begin());
  }

  bool is_current(const Life& life) const { return !life.starts || life.starts == servers[find(life.server)].starts; }
  long long clock() const { return numbers.empty() ? 0 : numbers[0]; }
  long long read(size_t server, Field field) const { return numbers.empty() ? 0 : numbers[1 + 3 * server + field]; }

  const std::shared_ptr<Pipe> pipe;
  const long round;
  const std::string seed;
  const Texts names;
  const Links links;
  /// From the plan's last reply. Without them, no server is reachable.
  std::vector<long long> numbers;
  std::vector<Server> servers = std::vector<Server>(names.size());
  /// For each link, how many messages it has had.
  std::map<size_t, size_t> turns;
  /// By the type of the messages, their receiver, and on ordered links their sender. Each has the time when it is due.
  std::map<std::tuple<std::type_index, size_t, size_t>, std::multimap<long long, std::any>> held;
  /// Those with a reply are in the order of their replies.
  std::list<std::shared_ptr<OpenCall>> open_calls;
  long long told_time = 0;
  bool has_used_network = false, has_used_storage = false;
};

}  // namespace detail

/// What a write has made durable, such as `{.term = 5, .vote = "n1"}`. A field that is left out keeps its value.
struct Change {
  std::optional<unsigned long long> term{};
  /// "" is no vote.
  std::optional<std::string> vote{};
  /// Only if the store keeps the term of the vote apart.
  std::optional<unsigned long long> vote_term{};
  /// Deleted entries, with both ends. Either may be left out.
  std::optional<unsigned long long> delete_from{}, delete_to{};
  /// Appended entries: the index of the first, and the term of each.
  std::optional<unsigned long long> first{};
  std::vector<unsigned long long> terms{};
  /// The last entry of a finished snapshot.
  std::optional<unsigned long long> snapshot{}, snapshot_term{};
  /// Of the last appended entry or of the snapshot: one set, or several in a joint phase.
  std::vector<Texts> voters{};

  Json json() const {
    Json::Fields fields;
    auto add = [&](const char* name, const auto& value) {
      if (value) fields.emplace_back(name, *value);
    };
    add("term", term);
    add("vote", vote);
    add("voteTerm", vote_term);
    add("deleteFrom", delete_from);
    add("deleteTo", delete_to);
    add("first", first);
    if (first) fields.emplace_back("terms", terms);
    add("snapshot", snapshot);
    add("snapshotTerm", snapshot_term);
    if (!voters.empty()) fields.emplace_back("configuration", Json::object({{"voterSets", voters}}));
    return Json::object(fields);
  }
};

/// The logger of a run. A call for an incarnation that has ended logs nothing, and returns false.
class Trace {
 public:
  explicit Trace(std::shared_ptr<detail::State> state) : state_(std::move(state)) {}

  /// Logs a message before it leaves. If it returns false, drop the message.
  [[nodiscard]] bool sent(const Life& server, const Json& message) const { return log(server, "sent", message); }

  /// Logs a message before the Raft gets it.
  bool received(const Life& server, const Json& message) const { return log(server, "received", message); }

  /// Logs that the state machine gets the entry at this index. An empty entry has the command `nullptr`.
  bool applied(const Life& server, unsigned long long index, const Json& command) const {
    return log(server, "applied", Json::object({{"index", index}, {"command", command}}));
  }

  /// Logs a digest of the state machine after this index. Equal states need equal digests.
  bool digest(const Life& server, unsigned long long index, const std::string& digest) const {
    return log(server, "applied", Json::object({{"index", index}, {"stateDigest", digest}}));
  }

  /// Logs one atomic write. Call it after the flush, and before the Raft hears that the write is done.
  bool stored(const Life& server, const Change& change) const { return log(server, "stored", change.json()); }

  /// The same for a write of several changes.
  bool stored_together(const Life& server, const std::vector<Change>& changes) const {
    std::vector<Json> all;
    for (const auto& change : changes) all.push_back(change.json());
    return log(server, "stored", all);
  }

  /// Logs what one atomic write has made durable, such as `Json::object({{"term", 5}, {"vote", "n1"}})`.
  /// Call it after the flush, and before the Raft hears that the write is done.
  bool stored(const Life& server, const Json& change) const { return log(server, "stored", change); }

  /// The current incarnation of a server. Log with it if a thread or a call may outlive a restart.
  Life life(const std::string& server) const {
    detail::Guard guard(state_->pipe->lock);
    return {server, state_->servers[state_->find(server)].starts};
  }

 private:
  bool log(const Life& server, const std::string& event, const Json& json) const {
    detail::Guard guard(state_->pipe->lock);
    return state_->log(server, event, json);
  }

  std::shared_ptr<detail::State> state_;
};

/// One cluster under the faults of one seed. Its copies are the same run, and any thread may call them.
class Run {
 public:
  explicit Run(const std::shared_ptr<detail::State>& state)
      : seed(std::stol(state->seed)), servers(state->names), trace(state), state_(state) {}

  long seed;
  Texts servers;
  /// Those of `servers` that are in the first configuration. It is empty after `join`.
  Texts voters;
  /// Log the messages here. The run logs the restarts.
  Trace trace;

  /// The next step, or none after the last. Finish each before you ask for the next.
  std::optional<Step> next() const {
    end_calls();
    detail::Guard guard(state_->pipe->lock);
    Texts reply = state_->ask("next", "", 4);
    if (reply[0].empty() || reply[0] == "end") return std::nullopt;
    for (auto& server : state_->servers) server.unanswered = 0;
    state_->turns.clear();
    for (auto& call : state_->open_calls) call->waits_left -= reply[0] == "wait";
    if (reply[0] == "start") state_->note_start(std::stoul(reply[1]));
    auto name = [&](const std::string& place) { return place.empty() ? "" : servers[std::stoul(place)]; };
    return Step{reply[0], name(reply[1]), reply[2], name(reply[3])};
  }

  /// What the receiver gets now: nothing, this message, or older ones too, also of other senders.
  template <class Message>
  std::vector<Message> arrivals(const std::string& sender, const std::string& receiver, const Message& message) const {
    detail::Guard guard(state_->pipe->lock);
    return state_->arrive(state_->find(sender), state_->find(receiver), message, true);
  }

  /// Makes a call that waits for its reply. It gives none if the call has failed.
  /// `deliver` gives the request to the receiver, and returns a `std::optional` with the reply. It may run twice, or
  /// after this call has failed, so let it capture by value. `wait` takes as long as the step "wait".
  template <class Deliver>
  auto call(const Life& sender, const std::string& receiver, Deliver deliver, const std::function<void()>& wait) const {
    using Reply = decltype(deliver());
    using Request = std::shared_ptr<std::function<std::any()>>;
    Request own = std::make_shared<std::function<std::any()>>(std::move(deliver));
    std::unique_lock<std::mutex> guard(state_->pipe->lock);
    size_t from = state_->find(sender.server), to = state_->find(receiver);
    auto requests = state_->arrive(from, to, own, state_->links == Links::unordered);
    guard.unlock();
    Reply reply;
    for (const Request& request : requests)
      watch([&] {
        std::any answer = (*request)();
        if (request == own) reply = std::any_cast<Reply>(std::move(answer));
      }, receiver);
    if (reply && wait_for_reply(sender, to, wait)) return reply;
    if (!reply) wait();
    return Reply();
  }

  /// Makes a call to a server that replies by callback, and returns at once. It is not for a run from `join`.
  /// `deliver` gives the request to the receiver, which later calls its argument with the reply, or with none.
  /// `done` runs once, inside a later `next`. It gets none if the call has failed. Let both capture by value.
  template <class Reply>
  void call_async(const Life& sender, const std::string& receiver,
                  std::function<void(std::function<void(std::optional<Reply>)>)> deliver,
                  std::function<void(std::optional<Reply>)> done) const {
    if (state_->pipe->is_joined) throw std::logic_error("call_async needs the steps, which a run from join lacks.");
    auto call = std::make_shared<detail::OpenCall>(sender, trace.life(receiver), [done] { done(std::nullopt); });
    auto reply = [state = state_, call, done](std::optional<Reply> answer) {
      detail::Guard guard(state->pipe->lock);
      if (call->succeed || state->open_calls.remove(call) == 0) return;
      state->open_calls.push_back(call);
      auto delays = answer ? state->take_fate(state->find(call->receiver.server), state->find(call->caller.server))
                           : std::vector<long long>();
      // A loss takes a wait, so that a caller which retries lets time pass.
      if (delays.empty()) return void(call->waits_left = std::min(call->waits_left, 1));
      call->due = state->clock() + (state->links == Links::ordered ? 0 : delays[0]);
      call->succeed = [done, answer] { done(answer); };
    };
    auto own = std::make_shared<std::function<void()>>([deliver, reply] { deliver(reply); });
    std::unique_lock<std::mutex> guard(state_->pipe->lock);
    auto requests = state_->arrive(state_->find(sender.server), state_->find(receiver), own, state_->links == Links::unordered);
    // A caller that waited for its late request would never overtake it.
    if (!std::ranges::contains(requests, own)) call->waits_left = 1;
    state_->open_calls.push_back(call);
    guard.unlock();
    for (const auto& request : requests) watch(*request, receiver);
  }

  /// Call it before each write to the storage. It may throw `WriteFailed`, and stop the server there.
  /// With `may_fail`, it may also fail only this write. Use that if your Raft handles such an error.
  void before_write(const std::string& server, bool may_fail = false) const { announce_write(server, may_fail, false); }

  /// The same for a write that may be slow. Let the returned number of waits pass before you write.
  [[nodiscard]] int before_slow_write(const std::string& server, bool may_fail = false) const {
    return announce_write(server, may_fail, true);
  }

  /// Says that the client of a proposal has been told of its success.
  void answered(const std::string& command) const { tell("answered", Json::object({{"id", command}})); }

  /// Gives the result of a read or an inspection: the applied commands of the proposals, in order.
  void answered(const std::string& id, const Texts& state) const {
    tell("answered", Json::object({{"id", id}, {"state", state}}));
  }

  /// Says that the client of a step "propose", "add" or "remove" has been told that it will never run.
  void refused(const std::string& command) const { tell("answered", Json::object({{"id", command}, {"refused", true}})); }

  /// Says that a proposal or a read has ended with an error, such as a timeout. It may still run.
  void unknown(const std::string& command) const { tell("answered", Json::object({{"id", command}, {"unknown", true}})); }

  /// Writes a text about a server into the trace, such as a line of its own log. The check ignores it.
  void note(const std::string& server, const std::string& text) const {
    tell("log", Json::object({{"server", server}, {"note", text}}));
  }

  /// Fails the test with an error of the Raft. Name its server, if you know it.
  void report(const std::string& error, const std::string& server = "") const {
    detail::Guard guard(state_->pipe->lock);
    state_->tell("error", Json(error).text() + "\t" + (server.empty() ? "" : std::to_string(state_->find(server))));
  }

  /// The same for an exception, or for the innermost of nested ones. A `WriteFailed` only stops its server.
  void report(const std::exception_ptr& error, const std::string& server = "") const {
    bool is_failed_write = false;
    try {
      std::rethrow_exception(error);
    } catch (const WriteFailed& failed) {
      is_failed_write = true;
      detail::Guard guard(state_->pipe->lock);
      state_->ask("crash", std::to_string(state_->find(failed.server)));
    } catch (...) {
    }
    try {
      std::rethrow_exception(error);
    } catch (const std::nested_exception& outer) {
      if (outer.nested_ptr()) return report(outer.nested_ptr(), server);
    } catch (...) {
    }
    if (!is_failed_write) report(detail::describe_error(error), server);
  }

  /// Runs a function, such as the body of a thread, and gives its exception to `report`.
  template <class Function>
  void watch(Function&& function, const std::string& server = "") const {
    try {
      function();
    } catch (...) {
      report(std::current_exception(), server);
    }
  }

  /// The address for `join`. Ask for it in the step "start", and give it to the server's new process.
  std::string address(const std::string& server) const {
    detail::Guard guard(state_->pipe->lock);
    return state_->ask("address", std::to_string(state_->find(server)))[0];
  }

 private:
  void tell(const std::string& kind, const Json& json) const {
    detail::Guard guard(state_->pipe->lock);
    state_->tell(kind, json.text());
  }

  void end_calls() const {
    std::unique_lock<std::mutex> guard(state_->pipe->lock);
    auto ends = state_->end_calls();
    guard.unlock();
    for (const auto& end : ends) watch(end);
  }

  int announce_write(const std::string& name, bool may_fail, bool may_wait) const {
    detail::Guard guard(state_->pipe->lock);
    size_t server = state_->find(name);
    if (!std::exchange(state_->has_used_storage, true)) state_->tell("used", "storage");
    long long writes = ++state_->servers[server].writes, limit = state_->read(server, detail::failing_write);
    if (limit == 0 || writes < limit) return 0;
    std::string fields = std::to_string(server) + (may_fail ? "\t1" : "\t0") + (may_wait ? "\t1" : "\t0");
    int waits = std::atoi(state_->ask("write", fields)[0].c_str());
    if (waits < 0) throw WriteFailed(name);
    return waits;
  }

  /// Whether the reply arrives. A lost one takes a wait too, so that a caller which retries lets time pass.
  bool wait_for_reply(const Life& caller, size_t callee, const std::function<void()>& wait) const {
    std::unique_lock<std::mutex> guard(state_->pipe->lock);
    size_t server = state_->find(caller.server);
    auto delays = state_->take_fate(callee, server);
    long long due = state_->clock() + (delays.empty() || state_->links == Links::ordered ? 0 : delays[0]);
    for (int waits = 0;; waits++) {
      bool is_lost = delays.empty() || !state_->read(server, detail::reachable) || !state_->is_current(caller);
      if (!is_lost && state_->clock() >= due) return true;
      guard.unlock();
      wait();
      if (is_lost || waits + 1 == detail::max_waits) return false;
      guard.lock();
      // No step renews the state in a server's own process.
      if (state_->pipe->is_joined) state_->ask("state", "");
    }
  }

  std::shared_ptr<detail::State> state_;
};

/// Connects a server's own process to its run. It gives that run, and the name of the server.
inline std::pair<Run, std::string> join(const std::string& address) {
  auto pipe = std::make_shared<detail::Pipe>(socket(AF_INET, SOCK_STREAM, 0), true);
  sockaddr_in plan{};
  plan.sin_family = AF_INET;
  plan.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  plan.sin_port = htons(static_cast<uint16_t>(std::atoi(address.c_str())));
  int is_on = 1;
  setsockopt(pipe->socket, IPPROTO_TCP, TCP_NODELAY, &is_on, sizeof is_on);
  Texts reply;
  if (connect(pipe->socket, reinterpret_cast<sockaddr*>(&plan), sizeof plan) == 0)
    reply = pipe->ask("join\t" + address.substr(address.find(':') + 1));
  if (reply.size() < 4) throw std::runtime_error("No server can join at " + address + ".");
  Links links = reply[2] == "1" ? Links::ordered : Links::unordered;
  auto state = std::make_shared<detail::State>(pipe, reply[0], Texts(reply.begin() + 3, reply.end()), links);
  state->ask("state", "");
  Run run(state);
  run.voters.assign(state->names.begin(), state->names.begin() + std::stol(pipe->ask("begin\t" + reply[0]).at(0)));
  return {run, state->names[std::stoul(reply[1])]};
}

namespace detail {

inline std::string find_lockstep() {
  if (const char* named = std::getenv("LOCKSTEP"); named && *named) return named;
  for (auto folder = std::filesystem::current_path();; folder = folder.parent_path()) {
    for (auto place : {"lockstep.mjs", ".github/lockstep/lockstep.mjs", "node_modules/lockstep-raft/dist/lockstep.mjs"})
      if (std::filesystem::is_regular_file(folder / place)) return (folder / place).string();
    if (folder == folder.parent_path())
      throw std::runtime_error("lockstep.mjs was not found. Put it into your repository, or set LOCKSTEP to its path.");
  }
}

/// The plan writes its report to our own errors. So it also appears after a failed `assert` has ended this process.
inline std::pair<std::shared_ptr<Pipe>, pid_t> start_plan() {
  Texts words = {"node", find_lockstep(), "chaos-plan"};
  char* arguments[] = {words[0].data(), words[1].data(), words[2].data(), nullptr};
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM, 0, ends) != 0) throw std::runtime_error("The chaos test cannot open a socket.");
  auto pipe = std::make_shared<Pipe>(ends[0], false);
  Pipe other_end(ends[1], false);
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  for (int stream : {STDIN_FILENO, STDOUT_FILENO}) posix_spawn_file_actions_adddup2(&actions, other_end.socket, stream);
  pid_t plan = 0;
  int error = posix_spawnp(&plan, "node", &actions, nullptr, arguments, environ);
  posix_spawn_file_actions_destroy(&actions);
  if (error != 0) throw std::runtime_error("Lockstep needs Node.js on the PATH.");
  return {pipe, plan};
}

/// Whether the plan exits with 0.
inline bool wait_for_exit(pid_t plan, std::future<void> has_returned) {
  int status = -1;
  while (waitpid(plan, &status, 0) < 0 && errno == EINTR) continue;
  // A step blocks the test's thread, and nothing can make that thread throw.
  if (has_returned.wait_for(time_to_return) == std::future_status::timeout) std::_Exit(EXIT_FAILURE);
  return status == 0;
}

inline Json describe(const Options& options) {
  Json::Fields fields = {{"ordered", options.links == Links::ordered}, {"names", options.names}};
  if (options.runs) fields.emplace_back("runs", *options.runs);
  if (options.together) fields.emplace_back("together", *options.together);
  if (options.virtual_time) fields.emplace_back("virtual", "own");
  if (!options.offers.empty()) fields.emplace_back("offers", options.offers);
  if (!options.header.empty()) fields.emplace_back("header", Json::object(options.header));
  if (!options.check.empty()) fields.emplace_back("check", options.check);
  return Json::object(fields);
}

inline std::vector<Run> begin_round(const std::shared_ptr<Pipe>& pipe, const Options& options) {
  Guard guard(pipe->lock);
  pipe->round++;
  Texts reply = pipe->ask("runs");
  std::vector<Run> runs;
  for (size_t at = 0; at + 1 < reply.size(); at += 2) {
    Texts names(options.names.begin(), options.names.begin() + std::stol(reply[at + 1]));
    Texts begun = pipe->ask("begin\t" + reply[at]);
    if (begun.size() < 3) return {};
    if (!begun[2].empty()) std::fprintf(stderr, "%s\n", begun[2].c_str());
    runs.emplace_back(std::make_shared<State>(pipe, reply[at], names, options.links));
    runs.back().voters.assign(names.begin(), names.begin() + std::stol(begun[0]));
  }
  return runs;
}

/// While it lives, the plan hears of an uncaught exception before that ends the process.
class TerminateWatch {
 public:
  explicit TerminateWatch(const std::shared_ptr<Pipe>& pipe) {
    pipe_ = pipe.get();
    owner_ = getpid();
    previous_ = std::set_terminate([] {
      if (Pipe* open = pipe_; open && std::current_exception() && owner_ == getpid()) {
        // No stack is unwound, so this thread may hold the pipe's lock.
        std::string line = "error\t0\t" + Json(describe_error(std::current_exception())).text() + "\n";
        send(open->socket, line.data(), line.size(), MSG_NOSIGNAL);
      }
      previous_ ? previous_() : std::abort();
    });
  }
  TerminateWatch(const TerminateWatch&) = delete;
  ~TerminateWatch() { std::set_terminate(previous_), pipe_ = nullptr; }

 private:
  static inline std::atomic<Pipe*> pipe_;
  static inline pid_t owner_;
  static inline std::terminate_handler previous_;
};

}  // namespace detail

/// Calls `play` for each seed, and prints the report to stderr. It throws a `std::runtime_error` unless all is well.
inline void test(const Options& options, const std::function<void(Run)>& play) {
  // Otherwise a Raft that calls exit(0) would pass. A forked server may end as it likes.
  static pid_t testing = 0;
  [[maybe_unused]] static const int at_exit = std::atexit([] { testing == getpid() ? _exit(1) : void(); });
  testing = getpid();
  const std::shared_ptr<void> at_return(nullptr, [](void*) { testing = 0; });

  auto [pipe, plan] = detail::start_plan();
  pipe->tell(detail::describe(options).text(), false);
  const detail::TerminateWatch watch(pipe);
  std::promise<void> has_returned;
  auto is_green = std::async(std::launch::async, detail::wait_for_exit, plan, has_returned.get_future());
  auto play_one = [&](const Run& run) { run.watch([&] { play(run); }); };
  for (std::vector<Run> runs; !(runs = detail::begin_round(pipe, options)).empty();) {
    std::vector<std::jthread> others;
    for (size_t at = 1; at < runs.size(); at++) others.emplace_back(play_one, runs[at]);
    play_one(runs[0]);
  }
  // Unlike `close`, this also works if a forked server still has the socket.
  shutdown(pipe->socket, SHUT_WR);
  has_returned.set_value();
  if (!is_green.get()) throw std::runtime_error("The chaos test failed. Its report is in the output above.");
  // The first round has no run if the program was not the plan.
  if (pipe->round == 1)
    throw std::runtime_error(detail::find_lockstep() + " gave no run. It must be the lockstep.mjs of this release.");
}

}  // namespace raft_chaos

#endif
