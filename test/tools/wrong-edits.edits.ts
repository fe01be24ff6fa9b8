/** The edits of wrong-edits.long.test.ts. */
import type { Planted } from "../planted.ts";

export const START = "start";

const CHECK = "check spec/examples/election.ndjson";

const FORGET = "model ForgetVoteIsFree";

const SMOKE = "model Smoke --engine compiled";

const FAILS = /FAILED|✗/;

export interface WrongEdit {
  readonly name: string;
  readonly change: readonly [file: string, find: string | RegExp, by: string];
  /** What each command must print. */
  readonly direct: Readonly<Record<string, RegExp>>;
}

export const EDITS: readonly WrongEdit[] = [
  {
    name: "the core votes twice",
    change: ["src/core/rules.ts", "vote === message.from", "message.term > 0"],
    direct: { [START]: /✗ the code's proof/, fuzz: FAILS },
  },
  {
    name: "the core forgets its vote",
    change: ["src/core/rules.ts", "(stored) => stored.votedFor", "() => null"],
    direct: { fuzz: FAILS },
  },
  {
    name: "the core needs no majority",
    change: ["src/core/rules.ts", "2 * servers > voters.length", "3 * servers > voters.length"],
    direct: { fuzz: FAILS },
  },
  {
    name: "the spec votes twice",
    change: ["spec/Raft.tla", "vote \\in {Nil, m.from}", "TRUE"],
    direct: {
      [CHECK]: /edited: VoteIsFree/,
      fuzz: FAILS,
      [SMOKE]: FAILS,
      "prove Raft --only Vote.*:HandleRequestVoteRequest --attempts 1": /NOT PROVED/,
    },
  },
  {
    name: "the spec gets an unsafe action",
    change: [
      "spec/Raft.tla",
      ": Restart(s)",
      "$&\n  \\/ \\E s \\in Server : role[s] = Candidate /\\ Lead(s)",
    ],
    direct: { [CHECK]: /^UNCERTIFIED.*ignored: Next /ms, [SMOKE]: /✗|Lead\b/ },
  },
  {
    name: "SafeRaft allows no vote",
    change: ["spec/checker/SafeRaft.tla", "== votedFor[s] = Nil", "== votedFor[s] # Nil"],
    direct: {
      "check docs/examples/one-write.ndjson": /FAILED|UNCERTIFIED/,
    },
  },
  {
    name: "a model has too few terms",
    change: ["spec/models/MCSmoke.cfg", "MaxTerm = 2", "MaxTerm = 1"],
    direct: { [SMOKE]: FAILS },
  },
  {
    name: "a model keeps the rule that it must forget",
    change: ["spec/models/MCForgetVoteIsFree.cfg", /VoteIsFree +<- .*/, ""],
    direct: { [FORGET]: FAILS },
  },
  {
    name: "a property is false",
    change: ["spec/RaftProperties.tla", "e.term = f.term => e = f", "e = f"],
    direct: {
      "model Smoke": FAILS,
      [CHECK]: /ElectionSafety .* has its own version/,
    },
  },
  {
    name: "a false property is added",
    change: [
      "spec/RaftProperties.tla",
      /^LogMatching ==/m,
      "NobodyLeads == \\A s \\in Server : role[s] # Leader\n\n$&",
    ],
    direct: { [START]: /✗ the spec/, [CHECK]: /ignored: NobodyLeads/, [SMOKE]: /NobodyLeads/ },
  },
];

export const PLANTED: Planted = EDITS.map(({ change }) => [change]);
