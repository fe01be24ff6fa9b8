/** What liveness-rules.costly.test.ts and its long cases share. */
import { join } from "node:path";
import { prove } from "../../../src/prove/prover/prove.ts";
import { RefusedError } from "../../../src/tla/engine/errors.ts";
import { outputOfTlc, treeOf, writeModules, Z3 } from "./tools.ts";

/**
 * Noise flips a bit and undoes the work of all servers, until luck has used up its fuel. Then each
 * server can finish. For each part of the spec: first the text that the proof is for, then other texts
 * with which the spec is still live, and texts with which it is not.
 */
export const PARTS: Readonly<
  Record<string, { live: readonly string[]; notLive: readonly string[] }>
> = {
  Start: { live: ["fuel <= 2", "fuel <= 1"], notLive: ["TRUE"] },
  Noise: {
    live: ["fuel > 0 /\\ Flip /\\ fuel' = fuel", "fuel > 1 /\\ Flip /\\ fuel' = fuel"],
    notLive: ["fuel > 0 /\\ Flip /\\ fuel' = 2", "fuel > 0 /\\ Flip /\\ fuel' = 3"],
  },
  Lucky: {
    live: ["fuel > 0 /\\ Flip /\\ fuel' = fuel - 1", "fuel > 0 /\\ Flip /\\ fuel' = 0"],
    notLive: ["fuel > 0 /\\ Flip /\\ \\E n \\in 0 .. fuel : fuel' = n"],
  },
  Luck: {
    live: ["[]<><<bit' # bit>>_vars => []<><<Lucky>>_vars"],
    notLive: [
      "[]<><<bit' > bit /\\ fuel > 1>>_vars => []<><<Lucky>>_vars",
      "[]<><<bit' # bit>>_vars => []<><<bit' > bit>>_vars",
      "[]<><<bit' # bit>>_fuel => []<><<Lucky>>_vars",
      "[]<><<bit' # bit>>_vars => []<>(fuel > 0)",
    ],
  },
  "Finish(s)": {
    live: [
      "fuel < 3 /\\ done' = done \\cup {s} /\\ UNCHANGED <<fuel, bit>>",
      "fuel < 3 /\\ (\\E n \\in 0 .. fuel : done' = done \\cup {s}) /\\ UNCHANGED <<fuel, bit>>",
    ],
    notLive: [
      "fuel < 2 /\\ done' = done \\cup {s} /\\ UNCHANGED <<fuel, bit>>",
      "fuel < 3 /\\ done' = {s} /\\ UNCHANGED <<fuel, bit>>",
      "fuel < 3 /\\ (done' = done \\cup {s} \\/ done' = done) /\\ UNCHANGED <<fuel, bit>>",
      "fuel < 3 /\\ (\\E n \\in 1 .. fuel : done' = done \\cup {s}) /\\ UNCHANGED <<fuel, bit>>",
    ],
  },
  "Other(s)": {
    live: ["UNCHANGED vars"],
    notLive: [
      "done' = done \\ {s} /\\ UNCHANGED <<fuel, bit>>",
      "fuel' = 3 /\\ UNCHANGED <<done, bit>>",
    ],
  },
  Fairness: {
    live: ["\\A s \\in Server : WF_vars(Due(Finish(s)))", "\\A s \\in Server : WF_vars(Finish(s))"],
    notLive: [
      "\\A s \\in Server : WF_vars(Due(Other(s)))",
      "\\A s \\in Server \\ Lazy : WF_vars(Due(Finish(s)))",
      "\\A s \\in Server : WF_fuel(Finish(s))",
      "\\A s \\in Server : WF_vars(~ENABLED (Other(s) /\\ vars' = vars) /\\ Finish(s))",
      "\\A s \\in Server : WF_vars(~ENABLED (Finish(s) /\\ fuel' = fuel) /\\ Finish(s))",
      "\\E s \\in Server : WF_vars(Due(Finish(s)))",
    ],
  },
  Goal: { live: ["Server \\subseteq done"], notLive: ["Server \\subseteq done /\\ fuel = 0"] },
};

type Choice = Readonly<Record<string, string>>;

export const FIRST: Choice = Object.fromEntries(
  Object.entries(PARTS).map(([name, { live }]) => [name, live[0] ?? ""]),
);

const PROOF = String.raw`EXTENDS Work
THEOREM Hypotheses => <>[]Goal /\ <>[][IsQuiet]_vars
ProofInit == Init
ProofNext == Next
Shapes == fuel \in Nat /\ bit \in Nat /\ done \in SUBSET Server
InRange == fuel \in 0 .. 3 /\ bit \in 0 .. 1
Types == <<InRange>>
Lemmas == <<>>
Consequences == <<>>
Steps == <<>>
StageServers == Server
IsLow == fuel <= 2
Kept == <<IsLow>>
IsQuietRank == fuel
IsQuietLuck == Luck
Finished(s) == s \in done
FinishedHelp(s) == Finish(s)
FinishedBy == <<IsLow, IsQuiet>>
GoalBy == <<"Finished">>
Stages == <<IsQuiet, "Finished", Goal>>`;

export function specOf(choice: Choice): string {
  return String.raw`EXTENDS Naturals, FiniteSets
CONSTANTS Server, Nil, Lazy
ASSUME IsFiniteSet(Server) /\ Nil \notin Server /\ Lazy \subseteq Server
VARIABLES fuel, bit, done
vars == <<fuel, bit, done>>
Flip == bit' = 1 - bit /\ done' = {}
IsDue(A) == ~ENABLED (A /\ vars' = vars)
Due(A) == IsDue(A) /\ A
${Object.entries(choice)
  .map((pair) => pair.join(" == "))
  .join("\n")}
Init == (\E n \in 0 .. 3 : fuel = n) /\ bit = 0 /\ done = {}
Next == Noise \/ Lucky \/ \E s \in Server : Finish(s) \/ Other(s)
Spec == Init /\ [][Next]_vars
IsQuiet == bit' = bit
Hypotheses == Spec /\ <>(Start /\ [][Next]_vars) /\ Luck /\ Fairness`;
}

export async function isProved(choice: Choice): Promise<boolean> {
  const folder = writeModules({ Work: specOf(choice), WorkProof: PROOF });
  const tree = await treeOf(join(folder, "WorkProof.tla"));
  try {
    const { notProved } = await prove(tree, { ...Z3, attempts: 1, stopsEarly: true });
    return notProved.length === 0;
  } catch (error) {
    if (error instanceof RefusedError) return false;
    throw error;
  }
}

/** TLC takes no `<>` in a specification. The stable steps are all steps, so `<>Start` says the same. */
export async function isLive(choice: Choice): Promise<boolean> {
  const checked = String.raw`Checked == <>Start /\ Luck /\ Fairness => <>[]Goal /\ <>[][IsQuiet]_vars`;
  const config =
    "SPECIFICATION Spec PROPERTY Checked CONSTANTS Server = {a, b} Lazy = {a} Nil = Nil";
  try {
    await outputOfTlc(`${specOf(choice)}\n${checked}`, config);
    return true;
  } catch (error) {
    if (String(error).includes("Temporal properties were violated")) return false;
    throw error;
  }
}

export const variants = (kind: "live" | "notLive") =>
  Object.entries(PARTS).flatMap(([part, texts]) =>
    texts[kind].filter((text) => text !== FIRST[part]).map((text) => ({ part, text })),
  );
