/** The file of a replay gives back the tape that was written, and a slip in it is named. */
import { expect, test } from "vitest";
import { type Item, type LinkChange, type Tape, toLink } from "../../src/chaos/plan/tape.ts";
import { TAPE_HEADER, writeTape } from "../../src/chaos/plan/tape-text.ts";
import { readTape } from "../../src/chaos/read-tape.ts";
import { OFFERS, readSettings } from "../../src/chaos/settings.ts";

const SERVERS = [0, 1, 2, 3];

const cut = (fits: (from: number, to: number) => boolean): LinkChange => ({
  kind: "cut",
  links: SERVERS.flatMap((from) =>
    SERVERS.filter((to) => to !== from && fits(from, to)).map((to) => toLink(from, to)),
  ),
});
const HOLD: LinkChange = { kind: "hold", links: [toLink(0, 1), toLink(3, 2)] };

/** The type demands each kind. "calm" must be the last. */
const FIELDS = {
  start: [{ server: 0 }],
  stop: [{ server: 1 }],
  unplug: [{ server: 2 }],
  wait: [{}, {}, {}],
  propose: [
    { server: 0, command: "c1" },
    { server: 1, command: "c1" },
  ],
  read: [{ server: 1, command: "r2" }],
  inspect: [{ server: 2, command: "i3" }],
  compact: [{ server: 3 }],
  add: [{ server: 0, member: 3 }],
  remove: [{ server: 1, member: 0 }],
  transfer: [{ server: 2, member: 0 }],
  cut: [
    cut(() => false),
    cut(() => true),
    cut((_, to) => to === 1),
    cut((from) => from === 2),
    cut((from, to) => from === 0 || to === 0),
    cut((from, to) => from < 2 !== to < 2),
    cut((from, to) => from + 1 === to),
  ],
  hold: [HOLD],
  release: [{}],
  campaigns: [{ server: 0, changes: [] }],
  leads: [{ server: 1, changes: [cut((from) => from === 1), HOLD] }],
  snapshots: [{ server: 2, changes: [{ kind: "release" }] }],
  write: [
    { server: 0, write: 1, fault: "crash", changes: [HOLD] },
    { server: 1, write: 2, fault: "fail", changes: [] },
    { server: 2, write: 3, fault: 25, changes: [] },
  ],
  fates: [
    { link: toLink(0, 1), fates: [[], [0], [7]] },
    {
      link: toLink(3, 0),
      fates: [
        [0, 0],
        [2, 30],
      ],
    },
  ],
  favour: [{ server: 0 }, {}],
  calm: [{}],
} satisfies Record<Item["kind"], readonly object[]>;

const TAPE: Tape = {
  count: 4,
  voters: 3,
  chance: 77,
  items: Object.entries(FIELDS).flatMap(([kind, all]) =>
    all.map((fields) => ({ kind, ...fields }) as Item),
  ),
};

const SETTINGS = readSettings({ ordered: false, offers: OFFERS });

test.for([
  ["as it was written", (text: string) => text],
  ["with a BOM and CRLF", (text: string) => `\uFEFF${text.replaceAll("\n", "\r\n")}`],
] as const)("each kind of item is read back, %s", ([, save]) => {
  const text = save(writeTape(TAPE, SETTINGS.names, "A remark."));
  expect(readTape(text, "a.replay", SETTINGS)).toEqual(TAPE);
});

test("a name may have the characters that the lines use", () => {
  const names = ["a b", "#c>d", "e, then f", "10%:1", "g"];
  const settings = { ...SETTINGS, names };
  expect(readTape(writeTape(TAPE, names, ""), "a.replay", settings)).toEqual(TAPE);
});

test.for([
  ["strat n1", '"strat n1" is no step and no fault'],
  ["stop n4", "n4 is not among its servers, n1 n2 n3"],
  ["let nobody hear n4", "n4 is not among its servers"],
  ["hold n1-n2", "n1-n2 is no link"],
  ["n1 leads, then stop n1", '"stop n1" is no step and no fault'],
  ["read r1 at n1", 'The step "read" needs the offer "read"'],
  ["propose c1 at n2", 'A second try of a command needs the offer "retry"'],
  ["on n1>n2: lose, lose, lose, lose", "A link has at most three fates"],
  ["on n1>n2: pass and repeat after 1", "An ordered link repeats nothing"],
  ["voters n2 n3", "These must be the first of the test's names"],
  ["wait 1000000000", "A replay may have at most 100000 waits"],
] as const)("the slip %j is named with its line", ([slip, error]) => {
  const text = [TAPE_HEADER, "# A remark.", "servers n1 n2 n3", "", "propose c1 at n1", slip];
  expect(() => readTape(text.join("\r\n"), "a.replay", readSettings({ ordered: true }))).toThrow(
    `a.replay:6: ${error}`,
  );
});

test.for([
  ["", "Give the file that a red chaos test has named"],
  ["lockstep chaos replay 2", "It needs a later release"],
  [TAPE_HEADER, 'has no line such as "servers n1 n2 n3"'],
  [`${TAPE_HEADER}\nstart n1`, 'a.replay:2: A line such as "servers n1 n2 n3" must come first'],
  [`${TAPE_HEADER}\nservers n1 n2 n3\nend the faults\nwait 1`, "a.replay:4: Nothing may follow"],
] as const)("the file %j is rejected", ([text, error]) => {
  expect(() => readTape(text, "a.replay", SETTINGS)).toThrow(error);
});
