/** Each place of docs/chaos.md in which a Raft in C++ can have an error, under each runner. */
import { type ErrorRow, ONLY_STOPS } from "./row.ts";

/** `handler` runs for each failed write, which is `error` there. */
const afterFailedWrite = (handler: string) => `while (auto step = run.next())
      if (step->kind == "wait") run.watch([&] {
        try { run.before_write("n1"); } catch (const raft_chaos::WriteFailed& error) { puts("a write has failed"), fflush(stdout); ${handler}; }
      })`;

const PLACES = {
  "an error inside a failed write": afterFailedWrite(
    "try { crash(); } catch (...) { std::throw_with_nested(error); }",
  ),
  "no Raft, and a nested failed write": afterFailedWrite(
    "struct NoRoom {}; std::throw_with_nested(NoRoom())",
  ),
  "the test's own step": "crash()",
  "a called server": `while (run.next()) run.call("n1", "n2", [] { return crash(), std::optional(1); }, [] {})`,
  "a watched task": "std::async(std::launch::async, [&] { run.watch(crash); }).wait()",
  "a thread": "std::thread(crash).join()",
  "an exit with 0": "std::exit(0)",
  "an assert": `assert(!"the planted bug")`,
};

const RUNNERS = {
  main: { opening: "int main()", libraries: "", needs: ["g++"] },
  GoogleTest: {
    opening: "#include <gtest/gtest.h>\nTEST(Raft, Chaos)",
    libraries: " -lgtest_main -lgtest",
    needs: ["pkg-config", "gtest_main"],
  },
} as const;

/** The plan outlives such a process only to write its report. */
const ENDS_THE_PROCESS = { says: /the planted bug.*The chaos test failed\..*LOCKSTEP_SEEDS=1 /s };

function toRow(place: keyof typeof PLACES, runner: keyof typeof RUNNERS): ErrorRow {
  const { opening, libraries, needs } = RUNNERS[runner];
  const source = `#include <cassert>
#include "raft_chaos.hpp"

void crash() { throw std::runtime_error("the planted bug"); }

${opening} {
  raft_chaos::test(raft_chaos::Options(raft_chaos::Links::unordered), [](raft_chaos::Run run) {
    ${PLACES[place]};
    while (run.next()) continue;
  });
}`;
  const commands = [`g++ -std=c++23 -pthread it.cpp -o it${libraries}`, "./it"];
  return { name: `C++, ${runner}: ${place}`, needs, files: { "it.cpp": source }, commands };
}

export const CPP: readonly ErrorRow[] = [
  toRow("the test's own step", "GoogleTest"),
  toRow("a called server", "main"),
  toRow("a watched task", "main"),
  toRow("a thread", "main"),
  toRow("an error inside a failed write", "main"),
  { ...toRow("no Raft, and a nested failed write", "main"), says: ONLY_STOPS },
  { ...toRow("an exit with 0", "main"), says: /The chaos test failed\./ },
  { ...toRow("an assert", "main"), ...ENDS_THE_PROCESS },
];
