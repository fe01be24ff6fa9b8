/** What core.costly.test.ts and its long cases share. */
import { expect } from "vitest";
import { tagsOf } from "../../../../src/prove/code-proof/source.ts";
import { targetsOf } from "../../../../src/prove/code-proof/targets.ts";
import { checkerOf } from "../../../../src/prove/code-replay/compare.ts";
import { RealCore } from "../../../../src/prove/code-replay/real-core.ts";
import { randomScene, type Scene } from "../../../../src/prove/code-replay/scenes.ts";
import { Random, scatter } from "../../../../src/support/random.ts";
import type { Coverage } from "./coverage.ts";
import { reachedScene, reachedStates, spoilt } from "./states.ts";
import { CORE, subjectOf, targetOf } from "./tools.ts";

/** No compared call takes these arms. The proof shows that nothing wrong happens in them. */
export const NEVER_TAKEN: readonly string[] = [
  // The caller has excluded the case.
  "isOfMembers: command !== null is false",
  "isRemoved: !isJoint(configuration) is false",
  "slice: begin < 0 is true",
  "truncateAfter: kept < 0 is true",
  "mayCampaign: placed === undefined is true",
  // Only a forgotten rule gets there.
  "acknowledgedBy: message.success is false",
  'propose: server.role !== "Leader" is true',
  "applicableIndex: server.commitIndex < server.log.lastIndex && server.rules.mayApply(server, server.log.lastIndex) is true",
  "previousTermMatches: message.prevLogIndex > server.log.lastIndex is true",
  "restart: snapshotIndex === snapshot.lastIncludedIndex is false",
  // The proof is not about other rules, or another container of entries.
  "createServer: options.rules is there",
  "countWithin: this.#entries.countWithin?.(begin, begin + most, characters) is missing",
  // It is called only if there is a conflict before the end.
  "logBeforeConflict: kept < end is false",
];

/** Few states reach these arms, so these functions get more states until they are compared. */
const RARE: Readonly<Record<string, RegExp>> = {
  handleAppendEntriesRequest:
    /^(writeLog|truncateAfter|appendFromLeader|entriesAgree|logBeforeConflict|previousTermMatches):/,
  handleInstallSnapshotRequest: /^snapshotMatchesLog:/,
  clientRequest: /^clientRequest:/,
  compactLog: /^compactTo:/,
  "receive(TimeoutNow)": /^receiveExtension: .*(mayCampaign|Leader")/,
  electionTimeout: /^mayCampaign:/,
  changeMembers: /^changeMembers:/,
  changeConfiguration: /^(mayFollow|isOneVoterApart|ownTermIsCommitted|isSameConfiguration):/,
  handleAppendEntriesResponse: /^(isLateAnswer|nextIndexAfterRefusal|noteAnswer|learnProgress):/,
  sendPending: /^sendPending:/,
  apply: /^apply:/,
  readRequest: /^readRequest:/,
  commitAndApply: /^committableIndex: match/,
  handOver: /^handOver:/,
  leadIfElected: /^leadIfElected:/,
  continueChange: /^(continueChange|readiestVoter):/,
};

/** Compares each function on `count` scenes of each kind: random, spoilt and reached. */
export async function compareAll(
  isChosen: (name: string) => boolean,
  count: number,
  coverage?: Coverage,
) {
  const subject = await subjectOf(CORE);
  const core = new RealCore(CORE, coverage);
  const runs = Array.from({ length: count / 5 }, (_, seed) => new Random(seed));
  const reached = runs.flatMap((random) => reachedStates(core, random, 100));
  const total = { functions: 0, allowed: 0, reached: 0, same: 0, excused: 0 };
  for (const { name } of targetsOf(subject).filter((each) => each.node && isChosen(each.name))) {
    const { node, plainName, messageType, isStep, isNew, comparison } = targetOf(subject, name);
    const checker = checkerOf(subject, node, messageType);
    // Each function has its own seed, so a change of one gives no other one new states.
    const random = new Random(scatter(...Buffer.from(name)));
    const before = total.allowed;
    const compare = (scene: Scene, isAllowed: boolean) => {
      coverage?.begin();
      const call = core.run(plainName, scene.args);
      if (call === undefined) return expect(isAllowed, `${name} ends`).toBe(false);
      total[comparison.compare(scene, call, random, isAllowed)]++;
      coverage?.count(isStep);
      if (!isAllowed) return;
      total.allowed++;
      // The search for a counterexample must not accuse the right code.
      expect(checker.differences(scene, call), name).toEqual([]);
    };
    const goesOn = () =>
      coverage?.missed.some((arm) => RARE[name]?.test(arm) && !NEVER_TAKEN.includes(arm));
    for (let k = 0; k < count || (k < 100 * count && goesOn()); k++) {
      const scene = randomScene(core, checker.parameters, random, { size: 1 + (k % 5), isNew });
      compare(scene, checker.allows(scene));
      compare(spoilt(scene, random), false);
      if (k % 20 === 4 && k < count)
        expect(comparison.falseFact(scene, random), name).toBeUndefined();
      const real = isNew
        ? undefined
        : reachedScene(random.pick(reached), checker.parameters, random);
      if (real === undefined) continue;
      const isAllowed = checker.allows(real);
      // Only what a function requires of its arguments may exclude a state that a cluster reaches.
      const mayExclude = tagsOf(node, "requires").length > 0 || name === "answerRead";
      expect(isAllowed || mayExclude, `${name} is proved for a reached state`).toBe(true);
      compare(real, isAllowed);
      total.reached++;
    }
    expect(total.allowed - before, `scenes that meet the hypotheses of ${name}`).toBeGreaterThan(
      count / 10,
    );
    total.functions++;
  }
  return total;
}
