/** Two more kinds of scenes: those that a real cluster reaches, and those that represent nothing. */
import type { Entry, Message, Server } from "../../../../src/core/index.ts";
import type { Parameter } from "../../../../src/prove/code-proof/contracts.ts";
import { variablesOf } from "../../../../src/prove/code-replay/binding.ts";
import { copy, type RealCore } from "../../../../src/prove/code-replay/real-core.ts";
import { Dice, type Scene, withArguments } from "../../../../src/prove/code-replay/scenes.ts";
import type { Random } from "../../../../src/support/random.ts";

/** A server of a real cluster, and the messages that were ever sent to it. */
export interface Reached {
  readonly server: Server;
  readonly committed: readonly Entry[];
  readonly inbox: readonly Message[];
}

const CLUSTER = { servers: ["s1", "s2", "s3", "s4"], initialVoters: ["s1", "s2", "s3"] };

/** The states of one random run of a cluster from its start. */
export function reachedStates(core: RealCore, random: Random, steps: number): Reached[] {
  const { servers: ids, initialVoters } = CLUSTER;
  const servers = ids.map((id) => {
    const options = { id, servers: initialVoters, joins: !initialVoters.includes(id) };
    return core.run("createServer", [options])?.result as Server;
  });
  const [sent, waiting, reached]: [Message[], Message[], Reached[]] = [[], [], []];
  let committed: Entry[] = [];
  for (let step = 0; step < steps; step++) {
    const leader = servers.findLast(({ role }) => role === "Leader");
    const [message] = random.happens(850) ? waiting.splice(random.below(3), 1) : [];
    const ofStep = leader && random.happens(800) ? leader : random.pick(servers);
    const server = servers.find(({ id }) => id === message?.to) ?? ofStep;
    const voters = random.pick([ids, ids.slice(1), ids.slice(0, 2), initialVoters]);
    const [name, ...args] = message
      ? ["receive", message]
      : random.pick<[string, ...unknown[]]>([
          [server.role === "Leader" ? "heartbeat" : "electionTimeout"],
          [server.role === "Leader" ? "requestRead" : "electionTimeout"],
          ["propose", ["x"]],
          ["changeMembers", { voters }],
          ["compactLog", server.lastApplied, `state ${server.lastApplied}`],
          ["transferLeadership", random.pick(ids)],
          ["leaderTimeout"],
        ]);
    const after = core.run(name, [server, ...args])?.after as Server;
    // The quantifiers of a world end soon after this index.
    if (after.log.lastIndex > 9) break;
    const { log, commitIndex } = variablesOf(after, committed, ids);
    if (commitIndex > committed.length) committed = log.slice(0, commitIndex);
    sent.push(...after.output.messages);
    waiting.push(...after.output.messages.filter(() => random.happens(900)));
    reached.push({ server: after, committed, inbox: sent.filter(({ to }) => to === after.id) });
    servers[ids.indexOf(after.id)] = core.run("takeOutput", [after])?.after as Server;
  }
  return reached;
}

/** A scene with a reached server. A message in it was really sent. Undefined: there is none of its type. */
export function reachedScene(
  { server, committed, inbox }: Reached,
  parameters: readonly Parameter[],
  random: Random,
): Scene | undefined {
  const compacted = committed.slice(0, server.snapshotIndex);
  const dice = new Dice(random, { size: 2 }, CLUSTER);
  const scene = withArguments({ ...CLUSTER, server, compacted }, parameters, dice);
  const { type } = (scene.args[1] ?? {}) as Partial<Message>;
  if (type === undefined) return scene;
  const message = inbox.findLast((each) => each.type === type && random.happens(700));
  const included = committed.slice(
    0,
    message?.type === "InstallSnapshotRequest" ? message.lastIncludedIndex : 0,
  );
  return message && { ...scene, included, args: [server, message] };
}

/** They say which layout a value has. */
const KEPT = ["rules", "type", "success"];

/** A scene with some random changes. Its values keep their layouts, and nothing else. */
export function spoilt(original: Scene, random: Random): Scene {
  const scene = copy(original);
  const server = () => random.pick(scene.servers);
  const number = (old: number) => random.pick([-1, 0, 1, old - 1, old + 1, old + 2]);
  const changes: (() => void)[] = [];
  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
  const visit = (object: object): void => {
    for (const [key, old] of Object.entries(object)) {
      const set = (make: () => unknown) => changes.push(() => Reflect.set(object, key, make()));
      if (KEPT.includes(key)) continue;
      if (typeof old === "number" && Number.isFinite(old)) set(() => number(old));
      else if (typeof old === "boolean") set(() => !old);
      else if (key === "role") set(() => random.pick(["Follower", "Candidate", "Leader"]));
      else if (scene.servers.includes(old) || key === "successor") set(server);
      else if (/^(servers|peers|voters|newVoters|learners|left)$/.test(key)) {
        set(() => scene.servers.filter(() => random.happens(500)));
        set(() => []);
      } else if (key === "voterSets" || key === "snapshotData") set(() => null);
      else if (old instanceof Set) set(() => new Set(old).add(server()));
      else if (old instanceof Map) {
        set(() => new Map(old).set(server(), number(1)));
        set(() => new Map([...old].filter(() => random.happens(500))));
      } else if (typeof old === "object" && old !== null) {
        if (Array.isArray(old)) changes.push(() => old.pop());
        visit(old);
      }
    }
  };
  // These are the server and the arguments.
  visit(scene.args);
  for (let left = random.between(1, 6); left > 0 && changes.length > 0; left--)
    random.pick(changes)();
  // Two reads that wait are told apart by their numbers: see ReadsAreDistinct.
  const { reads } = scene.server;
  const areDistinct =
    new Set(reads.map(({ round, index }) => `${round} ${index}`)).size === reads.length;
  return areDistinct ? scene : original;
}
