// Times a line of raft_chaos.hpp beside a plain line of nlohmann/json. See ../loggers.ts.
#include <ctime>
#include <iostream>
#include <nlohmann/json.hpp>

#include "raft_chaos.hpp"

using raft_chaos::Json;

constexpr long turns = 10;

struct Put {
  std::string op, key;
  long value;
};

struct Entry {
  long term;
  Put command;
};

struct Request {
  std::string type, from, to;
  long term, prevLogIndex, prevLogTerm;
  std::vector<Entry> entries;
  long leaderCommit;
};

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Put, op, key, value)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Entry, term, command)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Request, type, from, to, term, prevLogIndex, prevLogTerm, entries, leaderCommit)

Json describe(const Request& it) {
  std::vector<Json> entries;
  for (const auto& [term, put] : it.entries)
    entries.push_back(Json::object({{"term", term}, {"command", Json::object({{"op", put.op}, {"key", put.key}, {"value", put.value}})}}));
  return Json::object({{"type", it.type}, {"from", it.from}, {"to", it.to}, {"term", it.term}, {"prevLogIndex", it.prevLogIndex},
                       {"prevLogTerm", it.prevLogTerm}, {"entries", entries}, {"leaderCommit", it.leaderCommit}});
}

long nanoseconds_of(auto write, long calls) {
  std::clock_t begin = std::clock();
  for (long call = 0; call < calls; call++) write();
  return (std::clock() - begin) * (1'000'000'000 / CLOCKS_PER_SEC) / calls;
}

int main() {
  // The logger keeps its lines for the plan. Here each goes to a file at once, so both ways have one write.
  auto pipe = std::make_shared<raft_chaos::detail::Pipe>(open("lines.ndjson", O_WRONLY | O_CREAT | O_APPEND, 0644), false);
  raft_chaos::Trace trace(std::make_shared<raft_chaos::detail::State>(pipe, "1", raft_chaos::Texts{"n1", "n2"}, raft_chaos::Links::ordered));
  auto append = [&](const std::string& line) {
    if (write(pipe->socket, line.data(), line.size()) < 0) throw std::runtime_error("The file cannot be written.");
  };
  auto log = [&](const Json& message) {
    if (!trace.sent("n1", message)) throw std::runtime_error("The line was left out.");
    append(pipe->output);
    pipe->output.clear();
  };
  auto write_plain = [&](const nlohmann::json& message) { append(R"({"server":"n1","seq":1,"sent":)" + message.dump() + "}\n"); };
  auto compare = [](const char* form, long count, auto one, auto other) {
    long calls = 4000 / (count + 8), logged = 0, plain = 0;
    for (long turn = 0; turn < turns; turn++) {
      logged += nanoseconds_of(one, calls);
      plain += nanoseconds_of(other, calls);
    }
    std::cout << form << ' ' << count << ' ' << logged / turns << ' ' << plain / turns << '\n';
  };
  for (long count : {0, 1, 64}) {
    Request request{"AppendEntriesRequest", "n1", "n2", 3, 4, 3, {}, 4};
    for (long at = 0; at < count; at++) request.entries.push_back({3, {"put", "k" + std::to_string(at), at}});
    const nlohmann::json map = request;
    compare("map", count, [&] { log(Json::raw(map.dump())); }, [&] { write_plain(map); });
    compare("class", count, [&] { log(describe(request)); }, [&] { write_plain(request); });
  }
}
