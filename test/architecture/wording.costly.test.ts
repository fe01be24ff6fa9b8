/**
 * No code may decide by the words of our own sentences, because a new wording would then change what
 * the program does. Give the error, the note or the cause a kind, and read that.
 *
 * The tables have the files that read words for another reason, each with its number of such lines.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { filesUnder, ROOT } from "./import-graph.ts";
import { findWordings } from "./wording.ts";

/**
 * Texts of other programs: Node, TLC, SANY, tlapm, TypeScript, Go, Python, tree-sitter, the
 * system.
 */
const FOREIGN = {
  "src/cli/dispatch.ts": 5,
  "src/cli/fuzz/labrpc.ts": 2,
  "src/cli/model/search-custom.ts": 2,
  "src/fuzz/engine/table.ts": 1,
  "src/fuzz/labrpc/build.ts": 3,
  "src/fuzz/labrpc/go-reports.ts": 3,
  "src/fuzz/targets/adapter/protocol/exceptions.ts": 1,
  "src/prove/code-proof/check-subset.ts": 3,
  "src/prove/prover/conflicts.ts": 3,
  "src/prove/tlaps/tlapm-output.ts": 4,
  "src/prove/tlaps/tlapm.ts": 1,
  "src/server/transport/descriptors.ts": 1,
  "src/server/transport/tls.ts": 1,
  "src/teach/exercises/own-spec/design.ts": 1,
  "src/tla/compiler/generate.ts": 1,
  "src/tla/compiler/sany.ts": 1,
  "src/tla/engine/search.ts": 1,
  "src/tla/model-check/compiled/memory.ts": 1,
  "src/tla/model-check/distributed.ts": 2,
  "src/tla/model-check/error-text.ts": 19,
  "src/tla/model-check/tlc-report.ts": 9,
  "src/tla/parser/modules.ts": 1,
  "src/tla/parser/syntax.ts": 2,
  "trace-check/search/tlc/output.ts": 2,
};

/** Released servers send only these texts, so the codec maps them to codes. */
const WIRE = {
  "src/server/codec/client.ts": 4,
  "src/server/codec/handshake.ts": 3,
  "src/server/codec/stall.ts": 2,
};

/** No sentences, but source code, markup, marks in files, and names that users write or store. */
const SYNTAX = {
  "src/chaos/read-tape.ts": 16,
  "src/cli/check/chaos/rows.ts": 1,
  "src/cli/explore/page-text.ts": 1,
  "src/cli/explore/site.ts": 2,
  "src/cli/lab/program.ts": 1,
  "src/cli/source-file.ts": 1,
  "src/fuzz/labrpc/solution.ts": 1,
  "src/fuzz/moves/schedule-file.ts": 2,
  "src/fuzz/targets/core/oracles/meanings.ts": 1,
  "src/teach/exercises/exercises.ts": 1,
  "src/teach/explorer/model/sources.ts": 1,
  "src/teach/explorer/page/book/blocks.tsx": 1,
  "src/teach/explorer/page/book/markdown.ts": 2,
  "src/teach/explorer/page/book/work/tasks.ts": 1,
  "src/tla/declared/derive.ts": 2,
  "src/tla/declared/draft.ts": 1,
  "src/tla/declared/new-actions.ts": 2,
  "src/tla/declared/validate.ts": 5,
  "src/tla/edits/outline.ts": 2,
  "src/tla/model-check/first/random/random-search.ts": 1,
  "tools/build/page.ts": 1,
  "trace-check/read/mapping/guess/field-names.ts": 7,
  "trace-check/read/mapping/guess/kind.ts": 3,
  "trace-check/read/mapping/guess/lines.ts": 1,
  "trace-check/report/formats/unread-advice.ts": 2,
  "trace-check/run/expectations.ts": 1,
  "trace-check/survey/names/unread.ts": 1,
};

/**
 * Tests of whole servers read the log and follow the advice, as an operator does.
 * The words are their subject.
 */
const AS_AN_OPERATOR = {
  "src/server/cluster/processes/server-process.ts": 2,
  "src/server/simulator/advice.ts": 4,
  "src/server/simulator/computer.ts": 2,
  "src/server/simulator/tasks/bad-disks.ts": 1,
  "src/server/simulator/tasks/disasters.ts": 3,
  "src/server/simulator/tasks/foreign-files.ts": 1,
  "src/server/simulator/tasks/other-settings.ts": 1,
  "src/server/simulator/tasks/stop-during-repair.ts": 1,
};

/**
 * A counterexample renumbers the lines and indexes in the checker's sentences.
 * The last one finds a hint by its constant.
 */
const OURS = {
  "src/fuzz/targets/adapter/counterexample/counterexample-indexes.ts": 2,
  "src/fuzz/targets/adapter/counterexample/counterexample.ts": 1,
  "trace-check/report/explain/set-up.ts": 1,
};

function readSource(file: string): string | undefined {
  const path = join(ROOT, file);
  return existsSync(path) ? readFileSync(path, "utf8") : undefined;
}

test("only the listed lines read the words of a text", () => {
  const allowed: Record<string, number> = {
    ...FOREIGN,
    ...WIRE,
    ...SYNTAX,
    ...AS_AN_OPERATOR,
    ...OURS,
  };
  const files = ["src", "trace-check", "tools"]
    .flatMap(filesUnder)
    .filter((file) => !file.includes("generated"));
  const faults = [...new Set([...files, ...Object.keys(allowed)])].flatMap((file) => {
    const lines = findWordings(file, readSource);
    const count = allowed[file] ?? 0;
    return lines.length === count ? [] : `${file}: lines [${lines}] read words, and ${count} may`;
  });
  expect(faults).toEqual([]);
});
