/** No model, proof or trace spec passes while it ignores an edit of spec/. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { reviewEdits } from "../../src/cli/model/review-edits.ts";
import { describeProof } from "../../src/prove/prover/describe-proof.ts";
import { proofNames } from "../../src/prove/prover/prove.ts";
import { withoutMarks } from "../../src/support/keep-whole.ts";
import { parseConfiguration } from "../../src/tla/compiler/configuration.ts";
import { describeTraceSpecs } from "../../src/tla/compiler/describe-trace-specs.ts";
import { definitionsByName, subexpressions } from "../../src/tla/compiler/tree.ts";
import { acceptEdits, readHome } from "../../src/tla/edits/accepted.ts";
import { outlineModule } from "../../src/tla/edits/outline.ts";
import { type Check, findUnchecked } from "../../src/tla/edits/unchecked.ts";
import { Uses } from "../../src/tla/edits/uses.ts";
import { describeModel } from "../../src/tla/model-check/describe-model.ts";
import { readManifest } from "../../src/tla/model-check/manifest.ts";
import { readTree } from "../../src/tla/parser/in-node.ts";
import { readModules } from "../../src/tla/setup/read-modules.ts";
import { runHere } from "../tla/model-check/run-here.ts";
import { edit, folders, home, originals, read, scratch } from "./edits.setup.ts";
import { readRules } from "./rule-names.ts";

const RESTARTS = "\\/ \\E s \\in Server : Restart(s)";
const accept = () => edit("accepted.json", /.*/s, acceptEdits(home).text);

function addAction(module: string, relation: string): void {
  const action = "Seize == \\E s \\in Server : role[s] = Candidate /\\ Lead(s)";
  edit(`${module}.tla`, new RegExp(`^${relation}(\\(.*\\))? ==`, "m"), `${action}\n$& Seize \\/`);
}

const models = readManifest();
const OTHERS = [
  ...proofNames().map((name) => `${name}Proof`),
  "CodeLemmas",
  "TraceRaft",
  "TraceSafeRaft",
];
const PASSING = [
  ...models.flatMap((each) => (each.expected === "pass" ? each.name : [])),
  ...OTHERS,
];

function describeCheck(name: string): Check {
  const model = models.find((each) => each.name === name);
  if (model !== undefined) {
    const check = describeModel(model.module, parseConfiguration(read(model.config)), folders);
    return model.simulate === undefined ? check : { ...check, view: null };
  }
  const traceSpecs = name.startsWith("Trace") ? describeTraceSpecs(folders) : [];
  return (
    traceSpecs.find(({ root }) => root === name) ?? describeProof(name, readModules(name, folders))
  );
}

const report = (name: string) =>
  withoutMarks(findUnchecked(describeCheck(name)).problems.join("\n"));
const NOTHING = { problems: [], warnings: [] };

describe("the spec as it is", () => {
  test("is accepted; if not, see docs/change-the-spec.md", () => {
    expect(JSON.parse(read("accepted.json"))).toEqual(JSON.parse(acceptEdits(home).text));
  });

  test("has no check that leaves something out without naming it", () => {
    for (const name of [...models.map((each) => each.name), ...OTHERS]) {
      // These forget a rule under a reduction. They cannot pass, but their violation stands.
      if (/^(LivenessForget|ReplicatedLogForgetLogIsUpToDate)/.test(name))
        expect(report(name), name).toMatch(/^The .cfg replaces .*\nTo test a changed rule.*$/);
      else expect(findUnchecked(describeCheck(name)), name).toEqual(NOTHING);
    }
  });

  test("has each name of copies.json", () => {
    for (const [key, copy] of Object.entries(readHome(new Map()).copies)) {
      const [module = "", name = ""] = key.split(".");
      const scope = new Uses(readModules(module, folders)).scope(module);
      expect(
        [name, ...Object.values(copy).flat()].filter((each) => !scope.has(each)),
        key,
      ).toEqual([]);
    }
  });

  test("has no property in RaftProperties that Smoke, Plain or the proof lacks", () => {
    edit("accepted.json", /"RaftProperties": \{[^}]*/, '"RaftProperties": {');
    expect(report("Smoke") + report("Plain")).toBe("");
    // The proof has the step of each temporal property.
    const lacking = report("RaftProof").match(/^\w+(?= \()/gm);
    expect(lacking).toEqual(read("RaftProperties.tla").match(/^\w+(?= +== \[\]\[)/gm));
  });
});

describe("a new action is reported, also after the edit is accepted", () => {
  test.each([
    [
      "Raft",
      [
        "First",
        "FirstFour",
        "FirstFive",
        "Plain",
        "SideBySide",
        "RefinesSafe",
        "RaftProof",
        "RefinementProof",
        "ReplicatedLogProof",
        "RoundTripProof",
      ],
    ],
    // A refinement shows that Raft takes only steps of SafeRaft. One more such step does no harm.
    [
      "SafeRaft",
      [
        "SideBySide",
        "Replacements",
        "RefinesSafe",
        "RefinesSafeSimulation",
        "RefinesSafeApplied",
        "RefinementProof",
        "ReplacementsProof",
        "SafeRaftProof",
      ],
    ],
  ])("in Next of %s, by each check that lists the actions", (module, others) => {
    addAction(module, "Next");
    accept();
    const silent = PASSING.filter(
      (name) =>
        describeCheck(name).modules.has(module) && !/^Seize .* leaves it out/m.test(report(name)),
    );
    // A model that is made from another has the same actions.
    const origins = silent.map(
      (name) => readRules().find(({ model }) => model === name)?.modelLike ?? name,
    );
    expect([...new Set(origins)]).toEqual(others);
  });

  test.each([
    ["Raft", "Receive", ["PlainThree", "Smoke", "RaftCompleteProof"]],
    ["RaftReads", "ReadStep", ["Reads", "Complete", "RaftCompleteProof", "TraceRaft"]],
    ["RaftSnapshots", "SnapshotsNext", ["Snapshots", "Complete", "CodeLemmas"]],
    ["RaftLeadership", "LeadershipStep", ["Leadership", "RaftCompleteProof"]],
    [
      "RaftMembership",
      "MembershipStep",
      ["MembershipJoint", "MembershipApplied", "MembershipLiveness"],
    ],
    ["RaftReduced", "ReducedNext", ["Smoke", "Liveness", "MembershipJoint"]],
    ["RaftComplete", "CompleteNext", ["Complete", "RefinesSafeSimulation"]],
    ["SafeClients", "ClientsNext", ["SafeClients", "TraceSafeRaft"]],
  ])("in %s, %s", (module, relation, checks) => {
    addAction(module, relation);
    accept();
    for (const name of checks) expect(report(name), name).toMatch(/^Seize .* leaves it out/m);
  });

  test("if another action calls it behind a guard", () => {
    edit("Raft.tla", ": Restart(s)", "$& \\/ Lead(s)");
    accept();
    expect(report("PreVote")).toMatch(/^Lead .* leaves it out/m);
  });

  test("until the model takes it or names it", () => {
    addAction("Raft", "Next");
    accept();
    edit("MCPlain.tla", "BoundedNext ==", "$& Seize \\/");
    edit("copies.json", /RestrictedNext".*?"leavesOut": \[/s, '$&"Seize", ');
    expect(report("PlainThree") + report("PreVote")).toBe("");
  });
});

test("a new handler must be in Next, and not only in Receive", () => {
  const handler = String.raw`HandlePing(s, m) == CanReceive(m) /\ m.type = "Ping" /\ Ignore`;
  edit("Raft.tla", /^Receive\(s, m\) ==/m, `${handler}\n$&\n  \\/ HandlePing(s, m)`);
  expect(report("RaftProof")).toMatch(/^HandlePing .* is an action of Receive.* Add it to Next /);

  edit("Raft.tla", RESTARTS, "$&\n  \\/ \\E s \\in Server, m \\in messages : HandlePing(s, m)");
  expect(report("RaftProof")).toBe("");
});

test.each([
  [
    "an inline disjunct",
    ": Restart(s)",
    "$& \\/ Lead(s)",
    "Next",
    ["Smoke", "PreVote", "AvailabilityProof"],
  ],
  [
    "a quantifier",
    "command \\in Command :",
    "command \\in {NoOp} :",
    "Next",
    ["PlainThree", "RaftCompleteProof"],
  ],
  ["a removed disjunct", RESTARTS, "", "Next", ["TraceRaft", "CodeLemmas"]],
  ["Init", "|-> Follower]", "|-> Leader]", "Init", ["MembershipJoint", "MembershipApplied"]],
  ["Spec", "Spec == Init", "Spec == TypeOK", "Spec", ["Smoke", "PreVote"]],
  ["a copied action", "/\\ IsMajority(votesGranted[s])", "", "BecomeLeader", ["Smoke", "Complete"]],
  [
    "a rule that the reduction hides",
    "vote \\in {Nil, m.from}",
    "TRUE",
    "VoteIsFree",
    ["Smoke", "Liveness"],
  ],
  ["a replaced definition", "(match + 1) ..", "0 ..", "NextIndexChoices", ["PreVote", "TraceRaft"]],
])("an edit of %s is reported where it is ignored", (_, from, to, definition, checks) => {
  edit("Raft.tla", from, to);
  for (const name of checks)
    expect(report(name), name).toMatch(new RegExp(`^${definition} .* has changed`, "m"));
  expect(report("Plain") + report("RaftProof")).toBe("");
});

test("a new property is reported until a check names it, and cannot be accepted before", () => {
  edit("RaftProperties.tla", /^====/m, "NoLeader == elections = {}\n$&");
  for (const name of ["Smoke", "Plain", "RaftProof", "TraceRaft"])
    expect(report(name)).toMatch(/^NoLeader .* is new/);
  expect(accept).toThrow("Nothing uses NoLeader");
  edit("MCSmoke.cfg", "INVARIANTS", "$& NoLeader");
  expect(report("Smoke")).toBe("");
  accept();
  expect(report("Plain")).toBe("");
});

test("a changed property is reported by the trace spec, which has its own form of it", () => {
  edit("RaftProperties.tla", "LogMatching ==", "$& FALSE /\\");
  expect(report("TraceRaft")).toMatch(/^LogMatching .* its own version in IncrementalOthers/);
});

test("a new variable is reported until the VIEW has it", () => {
  edit("Raft.tla", "historyVars ==", "VARIABLE lease\n$&");
  accept();
  expect(report("Reads")).toContain("leaves out the variable lease");
  edit("Raft.tla", "vars == <<messages", "$&, lease");
  expect(report("Reads")).toBe("");
});

test("comments, empty lines, CRLF and a BOM are not edits", () => {
  edit("Raft.tla", ": Timeout(s)", "$& \\* Seize\n\n(* a (* b *) X == 1 *)");
  edit("Raft.tla", /\n/g, "\r\n");
  for (const file of ["Raft.tla", "copies.json"]) edit(file, /^/, "\uFEFF");
  expect(report("Smoke")).toBe("");
});

test("layout is an edit only where it can change a list", () => {
  edit("Raft.tla", "VoteIsFree(s, m, vote) ==", "$&\n");
  expect(report("Smoke")).toBe("");
  edit("Raft.tla", ` ${RESTARTS}`, RESTARTS);
  expect(report("Smoke")).toMatch(/^Next .* has changed/);
});

test("a misspelled field of copies.json is an error", () => {
  edit("copies.json", '"lists"', '"list"');
  expect(report("Smoke")).toMatch(/copies.json cannot be read: "list"/);
});

test("a module beside a model gets a warning if it is our Raft.tla with an edit, and else none", () => {
  const configuration = parseConfiguration(read("MCSmoke.cfg"));
  const find = (root: string) =>
    findUnchecked(describeModel(root, configuration, [scratch, ...folders]));
  writeFileSync(join(scratch, "Raft.tla"), read("Raft.tla").replace(RESTARTS, ""));
  expect(find("MCSmoke")).toEqual({ problems: [], warnings: [expect.stringMatching(/^Next /)] });
  writeFileSync(join(scratch, "Raft.tla"), "---- MODULE Raft ----\nNext == TRUE\n====");
  expect(find("Raft")).toEqual(NOTHING);
});

test("a user's model may choose its own faults before timing is kind", () => {
  for (const name of ["Liveness", "MembershipLiveness"]) {
    edit(`MC${name}.cfg`, /UnkindNext <- \w+/, "");
    expect(report(name)).toBe("");
  }
});

test.each([
  ["SafeRaft.tla", "AskForVote(s, p) ==", "$& TRUE \\/", /^AskForVote .* No proof/],
  ["TraceRaft.cfg", /$/, "VoteIsFree <- ForgottenVoteIsFree", /TraceRaft.cfg.* No proof/],
  ["SafeRaft.tla", "\\/ GrantVote(s, m)", "$& /\\ FALSE", /^Next .* its own version/],
  ["SafeRaft.tla", "Acknowledge(s, p, i) ==", "$& i > LastIndex(s) \\/", /only with the arguments/],
  ["SafeRaft.tla", 'Receives(s, m, "Ask")', "TRUE", /^GrantVote .* only with the arguments/],
  ["SafeRaft.tla", "ElectionSafety ==", "$& TRUE \\/", /^ElectionSafety .* claims or assumes/],
  ["SafeRaft.tla", /^={4,}/m, "ASSUME FALSE\n$&", /^ASSUME .* claims or assumes/],
  ["SafeRaftProof.tla", /^THEOREM Clients.*/m, "", /^what SafeRaftProof states/],
  ["Raft.tla", "  /\\ CanReceive(m)", "  /\\ CanReceive(m) \\/ TRUE", /^HandleRequestVoteRequest /],
  [
    "Raft.tla",
    "\n\n\\* s receives the answer to its",
    "\n  \\/ Ignore$&",
    /^HandleRequestVoteRequest /,
  ],
  [
    "Raft.tla",
    "  /\\ m.type = RequestVoteRequest\n",
    "$&  /\\ ~\\E r \\in messages : r.from = s\n",
    /forgets old ones/,
  ],
  ["Raft.tla", "VoteRequest(s, m) ==", "VoteRequest(m, s) ==", /^HandleRequestVoteRequest /],
  ["Raft.tla", "  /\\ prevLogIndex + count <= LastIndex(s)\n", "", /^SendAppendEntries /],
  ["Raft.tla", "  /\\ MayApply(s, index)\n", "$&  \\/ TRUE\n", /^Apply /],
  ["Raft.tla", " /\\ m.lastLogTerm \\in 0 .. m.term", "", /^MessageTypeOK /],
  ["Raft.tla", "m.voteGranted \\in BOOLEAN", "$& /\\ m.x \\in Nat => TRUE", /^MessageTypeOK /],
])("no proof covers an edit of %s at %s", (file, find, replacement, line) => {
  edit(file, find, replacement);
  expect(reviewEdits(home).uncovered).toEqual([expect.stringMatching(line)]);
});

test.each([
  ["Raft.tla", "vote \\in {Nil, m.from}", "TRUE", "RaftCompleteProof"],
  ["SafeRaft.tla", /^ASSUME DialectIsValid.*/m, "", "SafeRaftProof"],
  ["Raft.tla", "voteGranted |-> granted", "voteGranted |-> FALSE", "RaftCompleteProof"],
  ["Raft.tla", "m.voteGranted \\in BOOLEAN", "$& /\\ m.hint \\in Nat", "RaftCompleteProof"],
  ["Raft.tla", "leaderCommit |-> commitIndex[s]", "$&, hint |-> 0", "RaftCompleteProof"],
  ["Raft.tla", "  /\\ MayApply(s, index)\n", "$&  /\\ index < 9\n", "RaftCompleteProof"],
])("a proof decides on an edit of %s at %s", (file, find, replacement, proof) => {
  edit(file, find, replacement);
  expect(reviewEdits(home)).toMatchObject({
    uncovered: [],
    proofs: expect.arrayContaining([proof]),
  });
});

describe("lockstep model", () => {
  const run = (...words: string[]) => runHere(scratch, words);
  const check = (file: string) =>
    run(join(scratch, file), "--engine", "compiled", "--workers", "1");

  test("finds what a new action violates in Plain", async () => {
    addAction("Raft", "Next");
    const { code, stdout } = await check("spec/models/MCPlain.cfg");
    expect(stdout).toContain("ElectionSafety is violated");
    expect(code).toBe(1);
  });

  test("fails a model of --new that ignores an edit, until the edit is accepted", async () => {
    await run("--new", "spec/models/Mine");
    edit("Raft.tla", ": AppendNoOp(s)", "$& /\\ TRUE");
    const { code, stdout } = await check("spec/models/Mine.cfg");
    expect(stdout).toMatch(/Mine: a part of the spec was not checked.*\n +Next .* RestrictedNext/);
    expect(code).toBe(1);
    originals.set(join(home, "data/accepted.json"), read("accepted.json"));
    expect((await run("--accept", home)).stdout).toContain(
      "Accepted: Next of Raft.tla. Safety is proved",
    );
    expect((await check("spec/models/Mine.cfg")).code).toBe(0);
  });

  test("runs the proof that has lost an assumption, also with --trust", async () => {
    edit("SafeRaft.tla", /^ASSUME DialectIsValid.*/m, "");
    await expect(run("--accept", home, "--trust")).rejects.toThrow("without ASSUME Dialect");
  });

  test("accepts neither another folder nor an unused definition", async () => {
    await expect(run("--accept", join(home, "models"))).rejects.toMatchObject({ exitCode: 2 });
    edit("Raft.tla", "Spec ==", "Unused == TRUE\n$&");
    await expect(run("--accept", home)).rejects.toMatchObject({ exitCode: 2 });
  });
});

describe("the outline of a module", () => {
  test("has each form of definition", () => {
    const text = `A == 0 ---- MODULE M ----
      a ++ b == "(*"
      LOCAL F(G(_),
              x) == LET H == 1 IN H
      f[n \\in S] == 1  B == 2
      ASSUME Named == TRUE
      I == INSTANCE N
      ==== C == 3`;
    const names = outlineModule("M", text).units.map(({ name }) => name);
    expect(names).toEqual(["+", "F", "f", "B", "ASSUME Named", "I"]);
  });

  test.each(["MCComplete", "MCMembershipLiveness", "MCSafeClients"])(
    "finds the same uses as the parser in %s",
    async (root) => {
      const tree = await readTree(root, folders);
      const modules = readModules(root, folders);
      const uses = new Uses(modules);
      const defined = [...definitionsByName(tree).values()].filter(({ place }) =>
        modules.has(place.module),
      );
      const restart = defined.find(({ name }) => name === "Restart");
      expect(defined.length).toBeGreaterThan(100);
      for (const { id, name } of defined) {
        const ids = new Set([id]);
        for (const each of ids) {
          const body = tree.definitions.get(each)?.body;
          for (const node of body ? subexpressions(body) : [])
            if ("operator" in node && node.operator.kind === "definition")
              ids.add(node.operator.id);
          // The one difference, on purpose: see `outlineUses`.
          if (/^(CommitIndex|LastApplied)Grows/.test(name)) ids.delete(restart?.id ?? -1);
        }
        const found = [...uses.reach(uses.find(root, [name]))].filter(
          ({ kind }) => kind === "definition",
        );
        const expected = defined.filter((each) => ids.has(each.id));
        expect(found.map((each) => each.name).sort(), name).toEqual(
          expected.map((each) => each.name).sort(),
        );
      }
    },
  );
});
