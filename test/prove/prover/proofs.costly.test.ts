/** The proofs of spec/proofs hold, say what the manual claims, and are not vacuous. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { branchesOf } from "../../../src/prove/prover/branches.ts";
import { discharge } from "../../../src/prove/prover/discharge.ts";
import { DEFINED } from "../../../src/prove/prover/kinds.ts";
import { obligationsOf } from "../../../src/prove/prover/obligations.ts";
import { outlineOf } from "../../../src/prove/prover/outline.ts";
import { proofNames, prove } from "../../../src/prove/prover/prove.ts";
import { statementOf } from "../../../src/prove/prover/statement.ts";
import { Syntax } from "../../../src/prove/prover/syntax.ts";
import { FALSE, or, type Term } from "../../../src/prove/prover/terms.ts";
import { Translator } from "../../../src/prove/prover/translator.ts";
import { readManifest } from "../../../src/tla/model-check/manifest.ts";
import { specFile } from "../../../src/tla/setup/spec-folders.ts";
import { readClaims } from "../../docs/claims/claims.ts";
import { isSoak, sample, sampled, thin } from "../../sample.ts";
import { treeOf, Z3 } from "./tools.ts";

const AN_HOUR = { timeout: 3_600_000 };

const OF_RAFT = [
  "IsFiniteSet(Server) /\\ Server # {}",
  "Nil \\notin Server",
  "NoOp \\notin Command",
];

const OF_AVAILABILITY = [
  ...OF_RAFT,
  "Working \\subseteq Server /\\ IsTrueMajority(Working)",
  "Bound \\in Nat /\\ Index \\in Nat",
];

const OF_SAFE_RAFT = [
  "IsFiniteSet(Server)",
  "Nil \\notin Server",
  "Dialect \\in Dialects /\\ IsDialect(Dialect)",
  "Start \\in Starts /\\ IsStart(Dialect, Start)",
];

/** The manual says "for any number of servers". A new ASSUME could make that false. */
const ASSUMPTIONS: Readonly<Record<string, readonly string[]>> = {
  Availability: OF_AVAILABILITY,
  Leases: [...OF_RAFT, "Lease \\in Nat /\\ Silence \\in Nat /\\ Drift \\in Nat"],
  Linearizability: [
    ...OF_RAFT,
    [
      "/\\ Request # {} /\\ State # {} /\\ Result # {}",
      "/\\ Read \\subseteq Request",
      "/\\ FirstState \\in State",
      "/\\ StateAfter \\in [State -> [Request -> State]]",
      "/\\ ResultOf \\in [State -> [Request -> Result]]",
    ].join("\n"),
    "Client # {} /\\ MaxUnderWay \\in Nat",
    "SessionCommand \\subseteq Command",
  ],
  PreVote: OF_RAFT,
  Raft: OF_RAFT,
  RaftComplete: [
    ...OF_RAFT,
    "InitialVoters \\in SUBSET Server \\ {{}}",
    "Configurations \\subseteq Command",
    "MembersChange \\in BOOLEAN",
    "MembersChange \\/ InitialVoters = Server",
  ],
  Refinement: OF_RAFT,
  Replacements: [
    "IsFiniteSet(Server) /\\ Nil \\notin Server",
    "AnyTerms \\in [Server -> Nat] /\\ AnyLogs \\in [Server -> Seq(Entry)]",
    "Lowest \\in Seq([term : Nat, entry : Entry]) /\\ First \\in Seq([term : Nat, entry : Entry])",
    "OneLog \\in Seq(Entry) /\\ OtherLog \\in Seq(Entry)",
    "Earlier \\subseteq Nat /\\ Sent \\subseteq Nat",
  ],
  ReplicatedLog: OF_RAFT,
  RoundTrip: [...OF_RAFT, "Chief \\in Server /\\ Fast \\subseteq Server /\\ Chief \\in Fast"],
  SafeRaft: OF_SAFE_RAFT,
  ServerAvailability: OF_AVAILABILITY,
};

// Reading a proof takes seconds. `.ci/run` reads those that the claims of the paper name.
sampled(proofNames(), (name) => !/^Re(finement|placements|plicatedLog)$/.test(name))(
  "%s states theorems, and assumes only what is listed here",
  async (name) => {
    const { theorems, assumptions, hypotheses } = statementOf(await treeOf(name));
    const numbers = new Set(
      hypotheses.flatMap(({ text }) => /Hypothesis (\d)/.exec(text)?.[1] ?? []),
    );
    expect(numbers.size).toBe({ Availability: 5, ServerAvailability: 6, RoundTrip: 6 }[name] ?? 0);
    expect(hypotheses.some((each) => each.name === "MarginCoversDrift" && each.isOfClaim)).toBe(
      name === "Leases",
    );
    expect(theorems).not.toEqual([]);
    expect(assumptions.map(({ text }) => text).sort()).toEqual(
      [...(ASSUMPTIONS[name] ?? [])].sort(),
    );
  },
);

test("the proof Raft reads the theorem Safety, which stands beside the spec", async () => {
  const { theorems } = statementOf(await treeOf("Raft"));
  expect(theorems[0]).toMatchObject({ name: "Safety", module: "RaftTheorem" });
});

for (const name of proofNames()) {
  test.each(isSoak ? [0, 1, 2] : [0])(
    `${name} is proved with the seed %i`,
    AN_HOUR,
    async (seed) => {
      const { notProved } = await prove(await treeOf(name), { ...Z3, seed, stopsEarly: true });
      expect(notProved).toEqual([]);
    },
  );
}

test("each claim of the paper names theorems of a proof, a model, or why it has neither", async () => {
  const models = readManifest().map(({ name }) => name);
  const ofTheCode = readFileSync(specFile("CodeLemmas.tla"), "utf8");
  for (const { name, proof, theorems = [], ofCode = [], model, onlyTested } of readClaims()) {
    expect(theorems[0] ?? ofCode[0] ?? model ?? onlyTested, name).toBeDefined();
    for (const claim of ofCode) expect(ofTheCode).toMatch(new RegExp(`^${claim}\\b.* ==`, "m"));
    if (model !== undefined) expect(models).toContain(model);
    for (const theorem of theorems) {
      const tree = await treeOf(proof ?? "");
      const { types, lemmas, consequences, steps } = outlineOf(new Syntax(tree));
      const stated = tree.theorems.map((each) => each.name);
      expect([...stated, ...types, ...lemmas, ...consequences, ...steps]).toContain(theorem);
    }
  }
});

sampled(proofNames(), (name) => name === "Raft")(
  "the hypotheses of %s do not prove FALSE",
  AN_HOUR,
  async (name) => {
    const translator = new Translator(new Syntax(await treeOf(name)));
    const outline = outlineOf(translator.syntax);
    const guards = new Map<string, Term>();
    for (const { action, guard } of branchesOf(translator, "ProofNext")) {
      guards.set(action, or(guards.get(action) ?? FALSE, guard));
    }
    const hypotheses = new Set<Term>();
    // The stages hold only in the end, when most actions are over: see availability.costly.test.ts.
    for (const { given, lemma, action } of obligationsOf(translator, {
      ...outline,
      premise: undefined,
    })) {
      // The last hypothesis of a step is its guard. The guards of two actions may exclude each other.
      const hasGuard = guards.has(action) && lemma !== DEFINED;
      for (const f of hasGuard ? given.slice(0, -1) : given)
        if (f.free.length === 0) hypotheses.add(f);
    }
    // Together with the guard of an action, they would make all its obligations trivial.
    const contradictions = thin(
      sample([...guards], ([action]) => action === "AdvanceCommitIndex"),
      3,
    ).map(([action, guard]) => ({
      lemma: "FALSE",
      action,
      arms: [],
      given: [...hypotheses, guard],
      goals: [FALSE],
    }));
    const outcomes = await discharge(contradictions.values(), { ...Z3, attempts: 1 });
    expect(outcomes).not.toEqual([]);
    expect(outcomes.filter(({ provedBy }) => provedBy !== null)).toEqual([]);
  },
);
