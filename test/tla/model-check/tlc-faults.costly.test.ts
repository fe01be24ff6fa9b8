/** The pinned TLC passes some models that violate a property. It does not have the last word. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { confirmPass } from "../../../src/cli/model/confirm.ts";
import { zipOf } from "../../../src/support/zip.ts";
import { parseConfiguration } from "../../../src/tla/compiler/configuration.ts";
import { findCustomModel } from "../../../src/tla/model-check/custom/find-model.ts";
import { ModelFormulas } from "../../../src/tla/model-check/custom/model-formulas.ts";
import { listFaults } from "../../../src/tla/model-check/custom/tlc-faults.ts";
import { folderOf, readManifest } from "../../../src/tla/model-check/manifest.ts";
import { runTlc } from "../../../src/tla/model-check/run-tlc.ts";
import { readTree } from "../../../src/tla/parser/in-node.ts";
import { specFolders } from "../../../src/tla/setup/spec-folders.ts";
import { locateTlc } from "../../../src/tla/setup/tlc.ts";
import { readTlcBuild } from "../../../src/tla/setup/tlc-build.ts";
import { sampled } from "../../sample.ts";
import { runHere } from "./run-here.ts";
import { writeModel } from "./tlc-faults.setup.ts";

/** What becomes of a pass of TLC with so many states. */
async function confirm(folder: string, distinctStates = 2) {
  const report = {
    result: "pass",
    violated: null,
    problem: null,
    counterexample: [],
    distinctStates,
    generatedStates: 3,
    depth: 2,
    actions: new Map(),
  } as const;
  return await confirmPass(
    { engine: "tlc", report, seconds: 1, workers: 1 },
    {
      custom: findCustomModel([join(folder, "M.cfg")]),
      build: readTlcBuild(await locateTlc()),
      readSpec: () => readTree("M", [folder]),
    },
  );
}

sampled(
  [
    ["[](SubSeq(Log, 2, 3)[2] = x)", "#1145"],
    ["[]([1..x -> {1}] # [1..x -> {2}])", "#1407"],
  ] as const,
  (_, position) => position === 0,
)("%s fails, although TLC passes it", async (property, issue) => {
  const { code, stdout } = await runHere(writeModel(property), ["M.cfg"]);
  expect(stdout).toMatch(/P is violated.*by the compiled engine.*TLC passes this model/s);
  expect([code, stdout]).toEqual([1, expect.stringContaining(issue)]);
});

sampled(
  [
    ["[]<>(x = 1)", 1, "all"],
    ["[][x' # x]_x", 2, "all"],
  ] as const,
  (_, position) => position === 0,
)("%s gets %i of two workers", async (property, workers, confirmed) => {
  const { stdout } = await runHere(writeModel(property), ["M.cfg", "--workers", "2", "--json"]);
  expect(JSON.parse(stdout).models).toMatchObject([
    { ok: true, workers, confirmation: { confirmed } },
  ]);
});

test.for([
  ["[](Log[3] = 2)", "all", []],
  ["\\A i \\in 0..1 : <>(x = i)", "all", []],
  ["[](ENABLED Next)", "all", []],
  ["[]I!Can", "all", []],
  // The compiled engine does not support JavaTime.
  ["<>(<<JavaTime>> \\in [{1} -> {1}])", "safety", []],
  ["<>(Log[1] = JavaTime)", "safety", ["#1302"]],
  ["<>(Tail(Log)[2] = JavaTime)", "safety", ["#1145", "#1302"]],
  ["<>([1..x -> {1}] # [1..x -> {JavaTime}])", "safety", ["#1407"]],
  ["(\\A i \\in 1..32 : SF_x(x' = i)) => <>(x = JavaTime)", "safety", ["#742"]],
  ["[](I!Can /\\ JavaTime > 0)", "nothing", ["#725"]],
] as const)("of %s, %s is confirmed, with the doubts %j", async ([property, confirmed, issues]) => {
  const { confirmation } = await confirm(writeModel(property));
  expect(confirmation?.confirmed).toBe(confirmed);
  expect(confirmation?.doubts).toMatchObject(
    issues.map((issue) => ({ name: issue.replace("#", "TlcBug") })),
  );
});

test.for([
  ["<>(x = 0) /\\ \\E i \\in 2..33 : <>[](x = i) /\\ []<>(x > i)", "#742"],
  ["(\\A i \\in 1..32 : SF_x(x' = i % 2)) => <>(x = 40)", "#742"],
  ["<>~I!Can", "#725"],
] as const)("a wrong pass of %s becomes a violation", async ([property, issue]) => {
  expect((await confirm(writeModel(property))).report).toMatchObject({
    violated: "P",
    warnings: expect.arrayContaining([expect.stringContaining(issue)]),
  });
});

const DISAGREE = (text: string) => ({
  report: { result: "pass" },
  confirmation: {
    confirmed: "nothing",
    doubts: [{ name: "EnginesDisagree", text: expect.stringContaining(text) }],
  },
});

test("a violation that may come from another witness of a CHOOSE is a doubt", async () => {
  const folder = writeModel('[]((CHOOSE s \\in {"b", "a"} : TRUE) = "b")');
  expect(await confirm(folder)).toMatchObject(DISAGREE("witnesses"));
});

test("an error of the compiled engine is a doubt", async () => {
  expect(await confirm(writeModel("[](<<1>>[x] = 1)"))).toMatchObject(DISAGREE("has stopped"));
});

test("a pass of the compiled engine decides, also with another count", async () => {
  expect(await confirm(writeModel("[](x < 2)"), 1)).toMatchObject({
    report: { warnings: [expect.stringContaining("but 2 distinct states")] },
    confirmation: { confirmed: "all", doubts: [] },
  });
});

test("a violation is a doubt if TLC may run Java in place of the text", async () => {
  const folder = writeModel("[](x = 0)");
  expect((await confirm(folder)).report.result).toBe("fail");
  writeFileSync(join(folder, "M.class"), "");
  expect(await confirm(folder)).toMatchObject(DISAGREE("P is violated"));
});

test("a pass in doubt is red, until each doubt is accepted by its name", async () => {
  const folder = writeModel("[](SubSeq(Log, 2, 3)[2] = x + RandomElement({0}))");
  const run = (...names: string[]) =>
    runHere(folder, ["M.cfg", ...names.flatMap((name) => ["--allow", name])]);
  const { code, stdout } = await run("TlcBug1302");
  expect([code, stdout]).toEqual([1, expect.stringMatching(/^\? M: .* in doubt.*#1145/s)]);
  expect(stdout).toContain("M.cfg --allow TlcBug1145 --allow TlcBug1302\n");
  expect(await run("TlcBug1145", "TlcBug1302")).toMatchObject({ code: 0 });
});

test("the compiled engine decides a simulation that a bug of TLC may have passed", async () => {
  const simulate = (property: string) =>
    runHere(writeModel(property), ["M.cfg", "--simulate", "3"]);
  expect(await simulate("[](SubSeq(Log, 2, 3)[2] = x)")).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/P is violated.*by the compiled engine/),
  });
  expect(await simulate("[](Log[3] = 2)")).toMatchObject({ code: 0 });
});

test("the manifest names each model with liveness as such, so that it gets one worker", async () => {
  const trees = new Map<string, Awaited<ReturnType<typeof readTree>>>();
  for (const model of readManifest()) {
    const configuration = parseConfiguration(
      readFileSync(join(folderOf(model), model.config), "utf8"),
    );
    if (configuration.properties.length === 0 || model.workers === 1) continue;
    const tree = trees.get(model.module) ?? (await readTree(model.module, specFolders()));
    trees.set(model.module, tree);
    const hasLiveness = new ModelFormulas(tree, configuration).listLiveness().length > 0;
    expect(hasLiveness, model.name).toBe(model.kind === "liveness");
  }
});

const LATER = {
  "META-INF/MANIFEST.MF": "Build-TimeStamp: 2026-04-29T13:50:30.0Z\r\n",
  "tlc2/TLC.class": "-noGenerateSpecTE",
  "tlc2/tool/liveness/TableauNodePtrTable.class": "\0\x04DONE",
};

const OLD_BUT_BUILT_LATE = {
  "META-INF/MANIFEST.MF": LATER["META-INF/MANIFEST.MF"],
  "tlc2/TLCGlobals.class": "Version 2.16 of 31 December 2020",
  "tlc2/tool/liveness/TableauNodePtrTable.class": "\0\x06UNDONE",
};

test.skipIf(process.platform === "win32").for([
  ["2026.04.29", LATER, 1, "-noGenerateSpecTE -tool -workers 2"],
  ["2.16", OLD_BUT_BUILT_LATE, 5, "states -tool -workers 1"],
] as const)(
  "TLC %s gets its own flags, and no statistics",
  async ([version, files, faults, flags]) => {
    const folder = writeModel("<>(x = 1)");
    const [jar, java] = [join(folder, "tla2tools.jar"), join(folder, "java")];
    writeFileSync(jar, zipOf(new Map(Object.entries(files))));
    const script = `#!/bin/sh
    for each; do case $each in -Duser.home=*) cat "\${each#*=}/.tlaplus/esc.txt"; esac; done; echo "$@"`;
    writeFileSync(java, script, { mode: 0o755 });
    const build = readTlcBuild(jar);
    expect([build.version, listFaults(build).length]).toEqual([version, faults]);
    const custom = findCustomModel([join(folder, "M.cfg")]);
    const { problem } = await runTlc({ ...custom, java, jar, workers: 2, coverage: false });
    expect(problem).toContain("NO_STATISTICS");
    expect(problem).toContain(flags);
  },
);
