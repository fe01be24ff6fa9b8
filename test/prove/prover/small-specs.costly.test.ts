/** What the prover and its command make of small specs, of wrong proofs and of bad input. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { proveCommand } from "../../../src/cli/prove.ts";
import { obligationsOf } from "../../../src/prove/prover/obligations.ts";
import { outlineOf } from "../../../src/prove/prover/outline.ts";
import { prove } from "../../../src/prove/prover/prove.ts";
import { Syntax } from "../../../src/prove/prover/syntax.ts";
import { Translator } from "../../../src/prove/prover/translator.ts";
import { runWithStreams } from "../../support/run-with-streams.ts";
import { treeOf, writeModules, Z3 } from "./tools.ts";

const SPEC = String.raw`EXTENDS Naturals, Sequences, FiniteSets
CONSTANTS Server, Nil, Limit
ASSUME IsFiniteSet(Server) /\ Nil \notin Server
ASSUME Limit \in Nat /\ Limit > 2
VARIABLE queue
IsFast == FALSE
HasRoom == Len(queue) < Limit
Init == queue = <<>>
Push == HasRoom /\ queue' = Append(queue, 1)
Next == Push
IsBounded == Len(queue) <= Limit
IsShort == Len(queue) <= 1
Grows == Len(queue') > Len(queue)
Spec == Init /\ [][Next]_queue`;

const PROOF = {
  ProofInit: "Init",
  ProofNext: "Next",
  Shapes: "queue \\in Seq(Nat)",
  Types: "<<>>",
  Lemmas: "<<IsBounded>>",
  Consequences: "<<>>",
  Steps: "<<>>",
  ForgottenHasRoom: "TRUE",
};

type Definitions = Readonly<Record<string, string>>;

const THEOREM = "THEOREM Bounded";

function proofOf(more: Definitions): string {
  const lines = Object.entries({ ...more, ...PROOF, ...more }).map((pair) => pair.join(" == "));
  return ["EXTENDS Queue", ...lines].join("\n");
}

function writeProof(more: Definitions = {}, spec = SPEC): string {
  const folder = writeModules({ Queue: spec, QueueProof: proofOf(more) });
  return join(folder, "QueueProof.tla");
}

// The proof of the code trusts this: see LeftIn in Code.tla.
test("does not conclude that two commands with the same fields are equal", async () => {
  const spec = String.raw`${SPEC}
CONSTANTS Command, NoOp
ASSUME NoOp \notin Command
Configurations == [voters : SUBSET Server]
ASSUME Configurations \subseteq Command`;
  const file = writeProof(
    {
      SameFields: "\\A a, b \\in Configurations : a = b => a.voters = b.voters",
      SameCommand: "\\A a, b \\in Configurations : a.voters = b.voters => a = b",
      Consequences: "<<SameFields, SameCommand>>",
    },
    spec,
  );
  const { notProved } = await prove(await treeOf(file), { ...Z3, attempts: 1 });
  expect(notProved.map(({ lemma }) => lemma)).toEqual(["SameCommand"]);
});

test("knows of an opaque set only that it is not empty", async () => {
  const spec = String.raw`${SPEC}
CONSTANTS Key, First, After
ASSUME Key # {} /\ First \in Key /\ After \in [Key -> Key]`;
  const claims = {
    IsClosed: "\\A k \\in Key : After[After[k]] \\in Key",
    HasOne: "\\A k \\in Key : k = First",
    HasTwo: "\\E k \\in Key : k # First",
    IsOnto: "\\E k \\in Key : After[k] = First",
  };
  const file = writeProof({ ...claims, Consequences: `<<${Object.keys(claims)}>>` }, spec);
  const { notProved } = await prove(await treeOf(file), { ...Z3, attempts: 1 });
  expect(notProved.map(({ lemma }) => lemma).sort()).toEqual(["HasOne", "HasTwo", "IsOnto"]);
});

test("proves true claims, and none that is false or has no value", async () => {
  const holds = [
    "Limit >= 3",
    "SubSeq(<<1, 2, 3>>, 2, 3) = <<2>> \\o <<3>>",
    "[a |-> 1] # [a |-> 1, b |-> 2]",
    "(CHOOSE n \\in 1 .. Limit : \\A k \\in 1 .. Limit : k <= n) = Limit",
    "[<<1, 2>> EXCEPT ![2] = @ + 1, ![2] = @ * 2] = <<1, 6>>",
    '"a b" # "a_b" /\\ "?1" # "?2"',
    "CASE Limit = 0 -> FALSE [] OTHER -> TRUE",
    '(CASE Limit = 0 -> "a" [] Limit > 2 -> "b" [] OTHER -> "c") = "b"',
    "(CASE Len(queue) > 0 -> [a |-> queue[1] - queue[1]] [] OTHER -> [a |-> 0]).a = 0",
    "(CHOOSE n \\in {0} \\cup (1 .. Limit) : \\A k \\in {0} \\cup (1 .. Limit) : k <= n) = Limit",
    "(CHOOSE n \\in {0} \\cup (1 .. Limit) : \\A k \\in {0} \\cup (1 .. Limit) : n <= k) = 0",
    "(CHOOSE n \\in 2 .. Limit : \\A k \\in 2 .. Limit : n <= k) = 2",
    "HasRoom <=> ENABLED Push",
    "\\A f \\in SUBSET (SUBSET Server) : {Nil} \\notin f /\\ \\A v \\in f : v \\in f /\\ f # {}",
    "~ENABLED (Push /\\ ~Grows)",
    "UNION {1 .. n : n \\in {2, Limit}} = 1 .. Limit",
  ];
  const fails = [
    "Limit >= 4",
    "0 \\in UNION {1 .. n : n \\in {2, Limit}}",
    "\\A k \\in UNION {1 .. n : n \\in {2, Limit}} : k < Limit",
    "(CHOOSE n \\in 1 .. Limit : \\A k \\in 1 .. Limit : n <= k) = (CHOOSE n \\in 1 .. Limit : \\A k \\in 1 .. Limit : k <= n)",
    "(CHOOSE n \\in {1, 2} : \\A k \\in {1, 2} : n <= k) = 2",
    "(CASE Limit = 3 -> 1 [] OTHER -> 2) = 2",
    "~IsFast",
    "\\A f \\in SUBSET (SUBSET Server) : f = {}",
    "\\A f \\in SUBSET (SUBSET Server) : \\A v, w \\in f : v = w",
    "\\A f \\in SUBSET (SUBSET Server) : {} \\in f => {Nil} \\in f",
    "ENABLED Push",
    "\\E s \\in Server : TRUE",
    "\\A s, p \\in Server : s = p",
    "\\A i \\in DOMAIN queue : queue[i] \\in Nat",
    "\\A n \\in Nat : n < Limit",
  ];
  const lacksValue = [
    "queue[1] = queue[1]",
    "(Len(queue) > 0 => queue[1] = queue[1]) /\\ queue[1] = queue[1]",
    "Len(SubSeq(queue, 1, 2)) = 2",
    "(CHOOSE n \\in 1 .. 2 : TRUE) = 2",
    "(ENABLED (queue' = <<queue[2]>>)) \\/ TRUE",
    "Cardinality({Nil}) = Cardinality({Nil})",
    "CASE Limit > 0 -> TRUE [] Limit > 1 -> TRUE",
    "(CASE Limit > 0 -> 1 [] Limit > 1 -> 2) = 1",
    "(CASE Limit = 0 -> 1 [] Limit = 3 -> 2) = 2",
  ];
  const lacksBoth = [
    "(CHOOSE n \\in {1, 2} : \\A k \\in {1, 2} : n < k) = 1",
    "(CHOOSE n \\in 4 .. Limit : \\A k \\in 4 .. Limit : n <= k) = 4",
  ];
  const claims = Object.fromEntries(
    [...holds, ...fails, ...lacksValue, ...lacksBoth].map((f, k) => [`C${k}`, f]),
  );
  const file = writeProof({
    ...claims,
    [`C${holds.length + fails.length - 1}By`]: '<<"Induction">>',
    Switches: '<<"IsFast">>',
    Consequences: `<<${Object.keys(claims)}>>`,
  });
  const { notProved } = await prove(await treeOf(file), { ...Z3, attempts: 1 });
  const lost = (why: string) =>
    notProved.filter(({ action }) => action === why).map(({ lemma }) => claims[lemma]);
  expect(lost("follows")).toEqual([...fails, ...lacksBoth]);
  expect(lost("defined")).toEqual([...lacksValue, ...lacksBoth]);
});

test("a switch has both values in the initial state too", async () => {
  const init = "Init == (IsFast /\\ queue = <<1, 1, 1, 1>>) \\/ (~IsFast /\\ queue = <<>>)";
  const file = writeProof({ Switches: '<<"IsFast">>' }, SPEC.replace(/^Init ==.*/m, init));
  const { notProved } = await prove(await treeOf(file), { ...Z3, attempts: 1 });
  expect(notProved).toMatchObject([{ lemma: "IsBounded", action: "Init" }]);
});

test("ASSUMEs that contradict each other prove nothing", async () => {
  const tree = await treeOf(writeProof({}, `${SPEC}\nASSUME Limit < 2`));
  await expect(prove(tree, Z3)).rejects.toThrow("There is no initial state");
});

test("a spec must not use a variable of a module that is named like a proof", async () => {
  const folder = writeModules({
    SomeLemmas: "VARIABLE queue",
    Queue: SPEC.replace("Naturals", "Naturals, SomeLemmas").replace("VARIABLE queue", ""),
    QueueProof: proofOf({}),
  });
  const tree = await treeOf(join(folder, "QueueProof.tla"));
  await expect(prove(tree, Z3)).rejects.toThrow("uses queue of a proof module: rename SomeLemmas");
});

test.each<[string, Definitions, string?]>([
  ["does not cover Tail (module QueueProof, line 3", { A: "Tail(queue) = <<>>", Types: "<<A>>" }],
  ["a comparison of Int with Str", { A: '1 # "a"', Types: "<<A>>" }],
  ["IsBoundedBy names Nothing", { IsBoundedBy: '<<"Nothing">>' }],
  [
    "ABy names A, which is not proved before A",
    { A: "FALSE", ABy: "<<A>>", Consequences: "<<A>>" },
  ],
  ["IsBoundBy is about IsBound, which is not defined", { IsBoundBy: "<<>>" }],
  ["NotePush must only assign variables of the proof", { NotePush: "FALSE" }],
  ["HasRoomInstead must replace a definition of a proof module", { HasRoomInstead: "FALSE" }],
  ["must only name definitions of the spec", { ProofNext: "Next /\\ FALSE" }],
  ["A proof must not ASSUME", { "ASSUME Anything": "FALSE" }],
  ["Only the module Counting may have axioms", { A: "FALSE", Axioms: "<<A>>" }],
  ["a choice between Bool and Int", { Shapes: "queue \\in Seq(BOOLEAN)" }],
  ["needs ASSUME IsFiniteSet(Server)", {}, SPEC.replace("IsFiniteSet(Server)", "TRUE")],
  ["must have the form Spec =>", { [THEOREM]: "[]IsBounded" }],
  ["needs IsShort by its name", { [THEOREM]: "Spec => [](IsBounded /\\ IsShort)" }],
  ["needs Grows by its name in Steps", { [THEOREM]: "Spec => [][Grows]_queue" }],
  ["A conclusion must be", { [THEOREM]: "Spec => []IsBounded /\\ <>IsShort" }],
  ["A conclusion must be", { [THEOREM]: "Spec => Init /\\ IsShort /\\ []IsBounded" }],
  [
    "a comparison of Of_A with Of_B",
    { Apart: "\\A a \\in A, b \\in B : a # b", Consequences: "<<Apart>>" },
    `${SPEC}\nCONSTANTS A, B\nASSUME A # {} /\\ B # {}`,
  ],
  ["must assume ProofInit", { [THEOREM]: "[][Next]_queue => []IsBounded" }],
  ["must assume ProofInit", { [THEOREM]: "Init /\\ [][Next \\/ Grows]_queue => []IsBounded" }],
  ["where v lists every variable", { [THEOREM]: "Init /\\ [][Next]_Limit => []IsBounded" }],
  ["and A belongs to the proof", { A: "TRUE", [THEOREM]: "Spec => []A", Types: "<<A>>" }],
  [
    "the field hint of messages. Declare it in a type invariant such as MessageTypeOK",
    { Shapes: "queue \\in Seq(Nat) /\\ messages \\in SUBSET [term : Nat]" },
    SPEC.replace("VARIABLE queue", "VARIABLES queue, messages").replace(
      "queue = <<>>",
      "queue = <<>> /\\ messages = {[term |-> 0, hint |-> 0]}",
    ),
  ],
  ["does not assign queue", {}, SPEC.replace("Next == Push", "Next == Push \\/ HasRoom")],
])("rejects: %s", async (message, more, spec) => {
  const tree = await treeOf(writeProof(more, spec));
  const translate = () => {
    const syntax = new Syntax(tree);
    return [...obligationsOf(new Translator(syntax), outlineOf(syntax))];
  };
  expect(translate).toThrow(message);
});

describe("lockstep prove", () => {
  async function run(...args: string[]) {
    const written: string[] = [];
    const io = {
      stdout: (text: string) => written.push(text),
      stderr: () => {},
      env: process.env,
      color: false,
    };
    const exitCode = await runWithStreams(proveCommand, [...args, "--workers", "1"], io);
    return { exitCode, stdout: written.join("") };
  }

  test("proves a file, and does not call a run from the cache a proof", async () => {
    const [file, folder] = [writeProof(), writeModules({})];
    const cache = ["--cache", join(folder, "cache")];
    const { exitCode, stdout } = await run(file, "--json", ...cache, "--dump", folder);
    expect(exitCode).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({
      holds: true,
      isComplete: true,
      proofs: [{ theorems: ["IsBounded"] }],
    });
    expect(readdirSync(folder).join()).toContain("QueueProof-IsBounded-Push");
    expect((await run(file, ...cache)).stdout).toContain("some obligations were left out");
  });

  test("prints the theorem, and an ASSUME that only the proof has", async () => {
    const oneServer = "\\A s, p \\in Server : s = p";
    const folder = writeModules({
      Queue: SPEC,
      Aside: `EXTENDS Queue\nASSUME ${oneServer}`,
      QueueProof: proofOf({ [THEOREM]: "Spec => []IsBounded" }).replace("Queue", "Aside"),
    });
    const { stdout } = await run(join(folder, "QueueProof.tla"));
    expect(stdout).toMatch(/THEOREM Bounded ==\s+Spec => \[\]IsBounded\n/);
    expect(stdout).toContain(`ASSUME ${oneServer}   \\* Aside.tla, line 3`);
    expect(stdout).not.toContain("any number");
  });

  test("names the lemma and the action that are not proved", async () => {
    const { exitCode, stdout } = await run(writeProof(), "--forget", "HasRoom");
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(
      /NOT PROVED {2}Push keeps IsBounded\n {2}IsBounded is in \w+\.tla, line \d+\..*\n.* --forget HasRoom --only IsBounded:Push/,
    );
    expect(stdout).not.toMatch(/counterexample|proves:/i);
  });

  test.each([
    [["Rft"], /There is no proof Rft.*Raft/],
    [["--forget", "Room"], /no such rule. It has: HasRoom/],
    [["--only", "Pop"], /matches no obligation/],
    [["--only", "("], /--only \(: Invalid regular expression/],
    [["--z3", "no-such-z3"], /z3 gave no verdict.*ENOENT/s],
  ])("rejects %j", async (args, message) => {
    await expect(run(writeProof(), ...args)).rejects.toThrow(message);
  });
});
