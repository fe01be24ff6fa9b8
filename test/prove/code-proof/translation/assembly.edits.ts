/** The edits of assembly.long.test.ts. */
import { inFolder, type Planted } from "../../../planted.ts";
import { before, beforeCall } from "./assembly.setup.ts";
import type { Edit } from "./tools.ts";

export const inAction = before("leadership.ts", '  completeStep(server, "SendTimeoutNow", {});');

const beforeNotEnabled = before("leadership.ts", '    throw new ActionNotEnabled("SendTimeoutNow"');

const atEndOfStep = before("step-leadership.ts", '  if (successor === null || role !== "Leader")');

const inTurn = before(
  "step-reads.ts",
  "    if (canAnswerRead(server, read)) answerRead(server, read);",
);

const beforeLoop = before("step-reads.ts", "  // @invariant KeepsMembers(old, server)");

const LEADS = '  if (server.role !== "Leader") {\n    throw new ActionNotEnabled("SendTimeoutNow"';

const leading = (condition: string): Edit => [
  "leadership.ts",
  LEADS,
  LEADS.replace(/\(.*\)/, `(${condition})`),
];

const READS = "  for (const read of server.reads) {";

const withInvariant = (text: string): Edit => [
  "step-reads.ts",
  READS,
  `  // @invariant ${text}\n${READS}`,
];

const HIGHEST =
  "  let highest = isCommittable(server, server.log.lastIndex) ? server.log.lastIndex : 0;";

const OF_HAND_OVER = " */\nexport function handOver";

const ensuring = (text: string): Edit => [
  "step-leadership.ts",
  OF_HAND_OVER,
  ` * @ensures ${text}\n${OF_HAND_OVER}`,
];

type Case = [what: string, target: string, obligation: RegExp, ...edits: Edit[]];

export const RULES: Case[] = [
  [
    "an answer to a copy of a read",
    "continueReads",
    /is a copy of a read/,
    ["step-reads.ts", "answerRead(server, read);", "answerRead(server, { ...read });"],
  ],
  [
    "a change of an argument after the call",
    "handOver",
    /a change of .*an argument/,
    beforeCall("const kept = { term: 1 }; keep(server, kept); kept.term = 2;"),
    [
      "step-leadership.ts",
      "function heardIn(",
      "/** @step */\nfunction keep(server: Server, entry: { term: number }): void {}\nfunction heardIn(",
    ],
  ],
  [
    "a change of an element of the server after a call",
    "handOver",
    /made before a step/,
    beforeCall(
      "const read = { round: 0, index: 0 }; server.output.droppedReads = [read]; sendTimeoutNow(server, successor); read.round = 1;",
    ),
  ],
  ["a step where the spec has none", "sendTimeoutNow", /returns only if/, leading("false")],
  [
    "ActionNotEnabled where the spec has a step",
    "sendTimeoutNow",
    /only if the spec's action is disabled/,
    leading('server.role !== "Leader" || server.round > 0'),
  ],
  [
    "a change before ActionNotEnabled",
    "sendTimeoutNow",
    /SameRound, if it refuses/,
    beforeNotEnabled("server.round++;"),
  ],
  [
    "a message that is not sent",
    "sendTimeoutNow",
    /sends all/,
    [
      "leadership.ts",
      "  server.output.messages.push(",
      "  if (term < 2) server.output.messages.push(",
    ],
  ],
  [
    "another error",
    "sendTimeoutNow",
    /never throws RangeError/,
    inAction("server.log.entryAt(1);"),
  ],
  [
    "a wrong first state",
    "createServer",
    /SameRound/,
    ["types.ts", "    round: 0,", "    round: 1,"],
  ],
  [
    "a wrong result",
    "clientRequest",
    /^ensures/,
    ["replication.ts", "  return server.log.lastIndex;", "  return 1;"],
  ],
  [
    "a wrong result of a helper",
    "countWithin",
    /^ensures/,
    ["entries.ts", "Math.max(1, position - begin)", "position - begin"],
  ],
  [
    "an unmet @requires of an action",
    "handOver",
    /sendTimeoutNow requires/,
    beforeCall("sendTimeoutNow(server, server.id);"),
  ],
  [
    "an unmet @requires at a second call",
    "handOver",
    /sendTimeoutNow requires/,
    beforeCall("sendTimeoutNow(server, successor); sendTimeoutNow(server, server.id);"),
  ],
  [
    "an unmet @requires of a step function",
    "handOver",
    /sendPending requires/,
    beforeCall("sendPending(server, server.id);"),
  ],
  [
    "an unmet @requires of another function",
    "sendTimeoutNow",
    /completeStep requires/,
    [
      "server.ts",
      "export function completeStep",
      "/** @requires server.round === 0 */\nexport function completeStep",
    ],
  ],
  [
    "a call of an action that is disabled",
    "handOver",
    /StepDown is enabled/,
    atEndOfStep("stepDown(server);"),
  ],
  [
    "a change at the end of a step function",
    "handOver",
    /SameRound, outside/,
    atEndOfStep('if (role === "Follower") server.round++;'),
  ],
  [
    "a change after the last call",
    "handOver",
    /SameRound, outside/,
    beforeCall("sendTimeoutNow(server, successor); server.round++; return;"),
  ],
  [
    "a change where a call is not reached",
    "leaderTimeout",
    /SameRound, outside/,
    ["step-leadership.ts", "stepDown(server);", "stepDown(server);\nelse server.round++;"],
  ],
  [
    "a change that is undone after a call",
    "handOver",
    /SameRound, outside/,
    beforeCall("server.round++; sendTimeoutNow(server, successor); server.round--;"),
  ],
  ["a change before a loop", "continueReads", /SameRound, outside/, beforeLoop("server.round++;")],
  [
    "a change in a turn",
    "continueReads",
    /SameRound, outside/,
    inTurn("if (!canAnswerRead(server, read)) server.round++;"),
  ],
  [
    "an invariant that is false at first",
    "continueReads",
    /holds at first: server.round/,
    withInvariant("server.round === 0"),
  ],
  [
    "an invariant that a turn breaks",
    "continueReads",
    /turn keeps the invariant: server.reads/,
    withInvariant("server.reads.length === old.reads.length"),
  ],
  [
    "an invariant of variables that is false at first",
    "commitAndApply",
    /holds at first: highest/,
    ["commitment.ts", HIGHEST, "  let highest = 1;"],
  ],
  [
    "an invariant of variables that a turn breaks",
    "commitAndApply",
    /turn keeps the invariant: highest/,
    ["commitment.ts", " && isCommittable(server, match)", ""],
  ],
  [
    "a wrong @ensures of a step function",
    "handOver",
    /^ensures server.round/,
    ensuring("server.round === 0"),
  ],
  [
    "a belief that an action has left the role",
    "leaderTimeout",
    /StepDown is enabled/,
    ["step-leadership.ts", "stepDown(server);", "{ stepDown(server); stepDown(server); }"],
  ],
  [
    "a belief that a step function has left the reads",
    "handOver",
    /^ensures server.round/,
    ensuring("server.round === old.round"),
    beforeCall("continueReads(server);"),
    [
      "step-leadership.ts",
      "import { sendPending }",
      'import { continueReads } from "./step-reads.ts";\nimport { sendPending }',
    ],
  ],
  [
    "a belief that a loop has left the reads",
    "continueReads",
    /^ensures server.reads/,
    [
      "step-reads.ts",
      " */\nexport function continueReads",
      " * @ensures server.reads.length === old.reads.length || server.round !== old.round\n */\nexport function continueReads",
    ],
  ],
];

export const PLANTED: Planted = RULES.map(([, , , ...edits]) =>
  inFolder("src/core", ...edits.filter(([, find]) => find !== "")),
);
