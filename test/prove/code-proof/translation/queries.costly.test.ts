/** The translation of each query says what the real call does. */
import { expect, test } from "vitest";
import {
  beginPlain,
  finish,
  runOnAnyArguments,
} from "../../../../src/prove/code-proof/execution.ts";
import { HOST_QUERIES } from "../../../../src/prove/code-proof/host-queries.ts";
import { RealCore } from "../../../../src/prove/code-replay/real-core.ts";
import { randomScene } from "../../../../src/prove/code-replay/scenes.ts";
import { Random } from "../../../../src/support/random.ts";
import { chooseCount, SEED_OFFSET } from "../../../sample.ts";
import { Comparison } from "./comparison.ts";
import { CORE, subjectOf } from "./tools.ts";

const IMPORTS = `import { type Configuration, commandOf, configurationIn, isJoint, isOfMembers, isSameSet, listLeft, membersOf, type ServerId } from "./configuration.ts";
import { beginWrite, type Durable, durableAtStart, endWrite, executableIndex, mustStore, noteCommits, noteLeads, storesOnlyUncommitted } from "./durable.ts";
import { type Command, countWithin, type Entry, type Index } from "./entries.ts";
import { canRead } from "./reads.ts";
import { positionIn, type Receipt } from "./receipts.ts";
import type { Server } from "./server.ts";
import { canCompactLog } from "./snapshot.ts";`;

const functions = Object.values(HOST_QUERIES).map(
  ({ given, call }, position) => `function query${position}(${given}) { return ${call}; }`,
);
const sources = new Map(CORE).set("queries.ts", [IMPORTS, ...functions].join("\n"));
const subject = await subjectOf(sources);
const core = new RealCore(sources);
const count = chooseCount({ daily: 6, long: 20, soak: 200 });

test.each(Object.keys(HOST_QUERIES).map((name, position) => [name, `query${position}`]))(
  "%s does what its translation says",
  (_, name) => {
    const node = subject.program.functions.get(name) ?? expect.unreachable();
    const execution = finish(runOnAnyArguments(beginPlain(subject, node), node).returns);
    const comparison = new Comparison(subject, node, [execution]);
    const random = new Random(SEED_OFFSET + 1);
    const outcomes = Array.from({ length: count }, (_, run) => {
      const scene = randomScene(core, comparison.parameters, random, { size: 2 + (run % 4) });
      const call = core.run(name, scene.args) ?? expect.unreachable();
      // Only a call that throws may be excused. There the translation must end its paths too.
      const outcome = comparison.compare(scene, call, random, false);
      expect(outcome).toBe(call.error ? "excused" : "same");
      return outcome;
    });
    expect(outcomes).toContain("same");
  },
);
