/** The long cases of against-tlc.costly.test.ts. */
import { expect, test } from "vitest";
import { isSoak } from "../../sample.ts";
import { Command, compare } from "./against-tlc.setup.ts";
import { type Data, SERVERS, SUBSETS } from "./interpretation.ts";

const NOBODY = new Set<Data>();
const Configurations = new Set(
  SUBSETS.slice(1).flatMap((voters) =>
    SUBSETS.map((newVoters) => ({ voters, newVoters, learners: NOBODY })),
  ),
);
const CHANGING = {
  Configurations,
  Command: new Set([...Command, ...Configurations]),
  InitialVoters: new Set(["a", "b"]),
  MembersChange: true,
  GoesByApplied: false,
};

test("TLC agrees with the translation on every branch of RaftComplete", {
  timeout: 1_800_000,
}, async () => {
  const fixed = { ...CHANGING, MembersChange: false, InitialVoters: new Set(SERVERS) };
  await compare("RaftComplete", [CHANGING, { ...CHANGING, GoesByApplied: true }, fixed]);
});

test("TLC agrees with the translation of SafeRaft, and in a soak on every branch", {
  timeout: 1_800_000,
}, async () => {
  const each = (data: Data) => Object.fromEntries(SERVERS.map((s) => [s, data]));
  const voters = new Set(["a", "b"]);
  const configuration = { index: 0, voters, newVoters: NOBODY, middleSets: NOBODY };
  const entries = (...terms: number[]) =>
    terms.map((term) => ({ term, command: "c1", configuration }));
  const Start = {
    currentTerm: each(3),
    votedFor: { a: "a", b: "a", c: "Nil" },
    log: { a: entries(1, 2), b: entries(1, 1), c: [] },
    commitIndex: { a: 1, b: 0, c: 0 },
    committed: entries(1),
    firstTerm: 3,
    leader: "Nil",
  };
  const dialect = { voters, witnesses: new Set(["c"]), electionQuorum: 0, commitQuorum: 0 };
  await compare(
    "SafeRaft",
    [false, true].map((goesByApplied) => ({
      Command,
      Start,
      Dialect: { ...dialect, goesByApplied },
    })),
    // The walks to its rarest branches take minutes.
    { takesEveryBranch: isSoak },
  );
});

test.each(["VoteIsFree", "PreviousTermMatches", "MayApply"])(
  "TLC disagrees with a translation that lacks %s",
  async (rule) => {
    await expect(compare("Raft", [{ Command }], { forgotten: rule })).rejects.toThrow(
      /^a result .*TLC/,
    );
  },
);
