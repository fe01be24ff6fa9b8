/** Makes docs/reference/assumptions.md from the list of assumptions. */
import { ASSUMPTIONS } from "../../../trace-check/verdict/assumptions.ts";
import { code, page, table } from "./markdown.ts";

/** The texts are written for a terminal. These parts of them are code. */
const CODE = /"\w+"|\*\.ndjson|\bseq\b|\b[a-z]+[A-Z]\w+/g;

export function assumptionsPage(): string {
  const all = Object.entries(ASSUMPTIONS);
  const toRow = (name: string, ...texts: string[]) => [
    code(name),
    ...texts.map((text) => text.replace(CODE, code)),
  ];
  return page(
    "# Assumptions",
    "A follower accepts a heartbeat behind an entry that it never got. Perhaps it does not compare `prevLogTerm`, which is a bug. Perhaps it answers each heartbeat with success, and no leader counts such a reply, which is safe. The lines are the same. So the trace is UNCERTIFIED, with exit code 1, and the line `assumed` names the *assumption* `uncheckedHeartbeat`, with the first line that needs it. A trace without such a line does not get that name.",
    "## Accept one",
    "Look for the bug first. If the safe design is yours, add `--allow uncheckedHeartbeat`. The trace is then PASSED, and the report still names the assumption. That also accepts the bug of its row. `verify`, the fuzzers, the library and a header's field `allow` take the same names.",
    "To accept it only in some traces, or to keep your reason beside it, use [the `--expect` file](../ci.md#expected-failures):",
    "```text\n*  uncheckedHeartbeat  # our followers answer a heartbeat at once, and the leader only renews its timer\n```",
    "The fuzzers see assumptions only in the runs that they certify. In JSON, the report and each row have the list `assumptions`.",
    "## The list",
    "This page is generated from [the checker's list](../../trace-check/verdict/assumptions.ts).",
    table(
      ["name", "the trace shows that", "it is safe if", "this bug looks the same"],
      all.map(([name, { seen, safe, bug }]) => toRow(name, seen, safe, bug)),
    ),
    "Better logging removes some of them:",
    table(
      ["name", "what to do"],
      all.flatMap(([name, { remedy }]) => (remedy ? [toRow(name, `${remedy}.`)] : [])),
    ),
    "## What does not count",
    [
      "- What you have declared, such as [a late start](../traces.md#traces-with-missing-lines), listed learners, or a setting of a mapping.",
      "- What the paper's Raft writes too. For example, a restarted server applies its commands again, and two clients send equal commands. A line `assumed` without a name counts such entries and requests. Log more, or give each command its own value.",
      "- [A safe difference from the paper](../safe-designs.md) that the logged states show. It gets a note, and `--strict` fails it.",
    ].join("\n"),
    "[The kernel's README](../../trace-check/kernel/README.md#what-it-lets-pass) sorts all that a pass lets through.",
  );
}
