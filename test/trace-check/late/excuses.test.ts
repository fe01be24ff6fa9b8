/** A made-up past must not excuse a fault in the first lines, nor move the blame for a later one. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { HEADER } from "../handlers/lines.ts";
import { change, EMPTY, entry, Script } from "../wire/script.ts";
import { and } from "../wire/twins.ts";
import { describeVerdict } from "./cuts.ts";
import { running } from "./running.ts";

const decide = async ({ lines }: Pick<Script, "lines">) =>
  describeVerdict(await checkTraces({ lines }, { lateStart: true }));

const OLD_REPLY = {
  type: "AppendEntriesResponse",
  from: "n2",
  to: "n1",
  term: 7,
  success: true,
  matchIndex: 40,
};

test.each<[name: string, run: (script: Script, followers: string) => unknown]>([
  [
    "votes that the candidate still asks for",
    (it, followers) => {
      for (const voter of [3, 4, 5]) it.ask(1, voter, 8, [40, 7]);
      it.elect(1, followers, 8, [40, 7]).copy(1, "2345", 8, [40, 7], [entry(8)]);
    },
  ],
  [
    "replies to entries that the leader still sends",
    (it, followers) => {
      it.receive(OLD_REPLY);
      for (const follower of [3, 4, 5]) it.append(1, follower, 7, [40, 7], [entry(7)], 40);
      it.copy(1, followers, 7, [40, 7], [entry(7)], 40).commit(1, 7, [41, 7]);
    },
  ],
  [
    "replies of silent servers after a first commit",
    (it, followers) =>
      it
        .copy(1, "23", 7, [40, 7], [entry(7)], 40)
        .copy(1, followers, 7, [41, 7], [entry(7)], 41)
        .commit(1, 7, [42, 7]),
  ],
  [
    "replies of silent servers after a heartbeat",
    (it, followers) =>
      it
        .commit(1, 7, [40, 7])
        .copy(1, followers, 7, [40, 7], [entry(7)], 40)
        .commit(1, 7, [41, 7]),
  ],
  [
    "the voters of an old entry",
    (it, followers) => {
      it.commit(1, 7, [40, 7]).append(1, 5, 7, EMPTY, [change(1, "1")], 40);
      it.copy(1, followers, 7, [40, 7], [entry(7)], 40).commit(1, 7, [41, 7]);
    },
  ],
])("two of five servers get no majority by %s", async (_, run) => {
  const decideWith = (followers: string) =>
    decide(and(new Script("12345"), (it) => run(it, followers)));
  expect(await decideWith("23")).toBe("PASSED");
  expect(await decideWith("2")).toMatch(/^(UNCERTIFIED|FAILED)/);
});

test("a reply that nobody sends is not put before the trace, if lower ones have come", async () => {
  const script = new Script();
  for (const index of [40, 41])
    script.accept(script.append(1, 2, 7, [index, 7], [entry(7)], index), { matchIndex: index + 1 });
  script.append(1, 2, 7, [42, 7], [entry(7)], 42);
  script.receive({ ...OLD_REPLY, matchIndex: 43 });
  script.commit(1, 7, [43, 7]).copy(1, "2", 7, [42, 7], []);
  expect(await decide(script)).toMatch(/^UNCERTIFIED .*no earlier line sends/);
});

test("an election that the trace has is not put before it, to give a server an entry", async () => {
  const accept = (followers: string) => {
    const script = and(new Script(), (it) => it.receive(OLD_REPLY))
      .commit(1, 7, [40, 7])
      .elect(2, "3", 8, [40, 7])
      .copy(2, followers, 8, [40, 7], [entry(8)])
      .copy(2, "1", 8, [41, 8], [entry(8)]);
    return decide(script);
  };
  expect(await accept("13")).toBe("PASSED");
  expect(await accept("3")).toMatch(/^UNCERTIFIED/);
});

test("a disk from before the trace fails after its restart, and not before", async () => {
  const script = and(running().restart(2), (it) => it.ask(2, 3, 4, [17, 3]));
  expect(await decide(script)).toBe(`FAILED KeepsShownTerm at ${script.lines.length}`);
});

test("a server whose calls begin later than its leader's gets advice", async () => {
  const lead = (...log: unknown[]) => ({ currentTerm: 7, role: "Leader", log });
  const lines = [
    HEADER,
    { server: "n1", state: lead(entry(7)) },
    { server: "n1", state: lead(entry(7), entry(7)) },
    { server: "n1", received: { ...OLD_REPLY, matchIndex: 2 }, state: lead(entry(7), entry(7)) },
  ];
  expect(await decide({ lines })).toMatch(/^UNCERTIFIED 4: .* at one moment/);
});
