/** The page that is made from what the proof of the code assumes of a host. */
import { HOST_CALLS, HOST_CONTRACT } from "../../../src/prove/code-proof/host-contract.ts";
import { HOST_QUERIES } from "../../../src/prove/code-proof/host-queries.ts";
import { code, page, table } from "./markdown.ts";

const REQUIRES = "@requires ";

function requirements(): string {
  const rows = Object.entries(HOST_CALLS).flatMap(([name, tags]) =>
    tags
      .filter((tag) => tag.startsWith(REQUIRES))
      .map((tag) => [code(name), code(tag.slice(REQUIRES.length).replaceAll("|", "\\|"))]),
  );
  return table(["function", "requires"], rows);
}

function queries(): string {
  const cell = (text: string) => code(text.replaceAll("|", "\\|"));
  const rows = Object.values(HOST_QUERIES).map(({ call, ensures, throwsIf }) => [
    code(call),
    ensures.map(cell).join(", and "),
    throwsIf === undefined ? "never" : cell(throwsIf),
  ]);
  return table(["call", "ensures", "throws a RangeError"], rows);
}

/** docs/reference/host-contract.md */
export function contractPage(): string {
  return page(
    "# The contract of a host",
    "This page is generated from the rules that [the proof of the code](../theorems.md#the-proof-of-the-code) assumes. A host is the program around `lockstep-raft/core`, with its disk, network and timers. You need these rules only to [write your own host](../embedding.md#your-own-host).",
    "## An example",
    [
      "A follower gets a RequestVote, and grants its vote. Its host then does this:",
      "",
      "- It gives the unchanged message to `receive`, and calls `takeOutput` (rules 2 and 3).",
      "- The output says that the vote has changed. The host writes the term and the vote to its disk, and flushes them. The step is now *durable*.",
      "- Only then does it send the reply (rule 4). If it sent the reply first and crashed, the server could vote again in that term.",
      "- After a crash, it gives `restart` what the disk has, and discards the output of the old server (rule 5).",
    ].join("\n"),
    "## What a host does",
    HOST_CONTRACT.map((rule, index) => `${index + 1}. ${rule}`).join("\n"),
    "## What a host may call",
    `${Object.keys(HOST_CALLS).map(code).join(", ")}.`,
    "## What each call requires",
    "[`Code.tla`](../../spec/proofs/Code.tla) defines the names that begin with a capital letter.",
    requirements(),
    "## What a host may ask",
    "These calls change nothing. Each is proved for all arguments that rule 8 allows, on any server between two calls. [`CodeLemmas.tla`](../../spec/proofs/CodeLemmas.tla) defines `AnswersItsCommand`.",
    queries(),
  );
}
