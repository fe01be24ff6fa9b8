/** Which files of a student are graded. Nothing here runs them. */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { useOfInternals } from "../../../src/cli/lab/internals.ts";
import { readSkeleton } from "../../../src/cli/lab/skeleton.ts";
import { readLabFolder, readSubmission, studentsIn } from "../../../src/cli/lab/submissions.ts";
import { zipOf } from "../../../src/support/zip.ts";
import { solution } from "./first-failure.ts";
import { labFolders } from "./folders.ts";

type Contents = Readonly<Record<string, string | Uint8Array>>;

const { cwd } = labFolders();
const RAFT = solution("raft.py");
const EMPTY = readSkeleton("python").get("raft.py") ?? "";
const NODE = readSkeleton("python").get("node.py") ?? "";
const forWindows = (text: string) => `\uFEFF${text.replaceAll("\n", "\r\n")}`;
const zip = (files: Contents) => zipOf(new Map(Object.entries(files)));
const old = (name: string) => readFileSync(join(import.meta.dirname, "b549071", name));

let count = 0;
function folderOf(files: Contents): string {
  const folder = join(cwd, `student-${++count}`);
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  return folder;
}

/** The text of the graded raft.py, or the problem. */
function gradedIn(source: string): string {
  const found = readSubmission(source);
  return "problem" in found ? found.problem : `${found.files.get("raft.py")}`;
}

/** An archive of one file, with a path that our own writer would correct. */
function withPath(path: string): Buffer {
  const plain = "x".repeat(path.length);
  return Buffer.from(
    zip({ [plain]: RAFT })
      .toString("latin1")
      .replaceAll(plain, path),
    "latin1",
  );
}

/** An archive of one file, with a field of its header in the directory changed. */
function withField(offset: number, value: number, content = RAFT): Buffer {
  const bytes = zip({ "raft.py": content });
  bytes.writeUInt32LE(value, bytes.lastIndexOf("PK\x01\x02") + offset);
  return bytes;
}

test.each<[string, Contents]>([
  ["a skeleton for Windows", { "a/raft.py": forWindows(EMPTY), "b/raft.py": RAFT }],
  [
    "a skeleton in UTF-16",
    { "a/raft.py": Buffer.from(forWindows(EMPTY), "utf16le"), "b/raft.py": RAFT },
  ],
  ["a copy for Windows", { "a/raft.py": RAFT, "b/raft.py": forWindows(RAFT) }],
  ["an archive with an older version", { "raft.py": RAFT, "old.zip": zip({ "raft.py": "old" }) }],
  ["a skeleton, in an archive", { "raft.py": EMPTY, "a.ZIP": withPath("x\\raft.py") }],
  ["what macOS adds", { "a.zip": zip({ "./raft.py": RAFT, "__MACOSX/raft.py": "x" }) }],
])("a solution is found beside %s", (_, files) => {
  expect(gradedIn(folderOf(files))).toBe(RAFT);
});

test("equal files raft with different services are two solutions", () => {
  const files = { "a/raft.py": RAFT, "a/service.py": "y", "b/raft.py": RAFT, "b/service.py": "x" };
  expect(gradedIn(folderOf(files))).toContain("several solutions: a/raft.py, b/raft.py");
});

test.each<Contents>([{}, { "a/service.py": readSkeleton("python").get("service.py") ?? "" }])(
  "of two equal files raft, the one with a written service is graded (%#)",
  (more) => {
    const files = { "a/raft.py": RAFT, "b/raft.py": RAFT, "b/service.py": "x", ...more };
    const found = readSubmission(folderOf(files));
    expect("files" in found && `${found.files.get("service.py")}`).toBe("x");
  },
);

test("testing and grading name a subfolder of sources, and data that the code reads", () => {
  const folder = folderOf({
    "raft.py": `${RAFT}open("./batch.txt")`,
    "batch.txt": "",
    "report.txt": "",
    "util/a.py": "",
    "util/b.py": "",
  });
  for (const found of [readSubmission(folder), readLabFolder(folder, "raft.py")])
    expect(found).toMatchObject({ ignored: ["batch.txt", "util/"] });
});

test.each([
  ["with a new field", `${NODE}x = 1`, ["node.py"]],
  ["for Windows", forWindows(NODE), []],
  ["of an earlier release", old("node.py"), []],
])("node.py %s is named only if the student has changed it", (_, text, changed) => {
  expect(readSubmission(folderOf({ "raft.py": RAFT, "node.py": text }))).toMatchObject({ changed });
});

describe("a zip archive", () => {
  const many = Array.from({ length: 17 }, (_, at) => [`${at}/raft.py`, " ".repeat(1 << 20)]);
  test.each([
    ["leads out of its folder", withPath("../raft.py")],
    ["leads out of its folder", withPath("a\\..\\..\\x")],
    ["leads out of its folder", withPath(join(cwd, "raft.py"))],
    ["is not a zip archive", Buffer.from(RAFT)],
    ["is damaged", zip({ "raft.py": RAFT }).subarray(40)],
    ["is damaged", zip({ "raft.py": RAFT }).fill(0, 14, 18)],
    ["is damaged", withField(24, 10, " ".repeat(2 << 20))],
    ["is encrypted", withField(8, 1)],
    ["not an ordinary file", withField(38, 0o120777 * 0x10000)],
    ["at most 1 MiB", zip({ "raft.py": " ".repeat(2 << 20) })],
    ["more than 16 MiB", zip(Object.fromEntries(many))],
    ["archives in an archive", zip({ "inner.zip": zip({ "raft.py": RAFT }) })],
  ])("gets the problem: %s", (problem, bytes) => {
    expect(gradedIn(folderOf({ "work.zip": bytes }))).toContain(problem);
    expect(existsSync(join(cwd, "raft.py"))).toBe(false);
  });

  test("is a student of a class", () => {
    const folder = folderOf({ "ann.zip": zip({ "raft.py": RAFT }), "bob/raft.py": RAFT });
    const found = studentsIn(folder, "grades").students.map(readSubmission);
    expect(found).toMatchObject([{ name: "ann", language: "python" }, { name: "bob" }]);
  });

  test.runIf(spawnSync("zip", ["-v"]).status === 0).each(["-0", "-9"])(
    "of zip %s is read",
    (level) => {
      const folder = folderOf({ "my lab/raft.py": RAFT });
      execFileSync("zip", [level, "-r", "work.zip", "my lab"], { cwd: folder });
      expect(gradedIn(join(folder, "work.zip"))).toBe(RAFT);
    },
  );
});

describe("the skeleton's records", () => {
  test.each([
    ["python", "import node; node.Node._Node__watch = None", "_Node__watch"],
    ["python", 'self.effects["watched"].clear()', "effects"],
    ["python", 'getattr(self, "effects").clear()', "effects"],
    ["python", "import __main__", "__main__"],
    ["typescript", "this.effects.watched = [];", "effects"],
    ["typescript", "this.endStart();", "endStart"],
    ["typescript", "const { effects, log } = this;", "effects"],
    ["go", "r.savedState = r.durableState()", "savedState"],
    ["go", "r.Node.effects.watched = nil", "Node.effects"],
  ] as const)("are found in %s: %s", (language, line, name) => {
    expect(useOfInternals(language, "f", `\r\n${line}`)).toContain(`f:2 uses ${name},`);
  });

  test.each([
    ["python", '# self.effects\nprint("no side.effects here")\nif __name__ == "__main__": pass'],
    ["typescript", "/* this.effects */ const effects = 1; // this.effects"],
    ["go", "type Raft struct {\n\tsavedState Disk\n}\nfunc f(r *Raft) { r.savedState = Disk{} }"],
  ] as const)("are not a comment or a name of one's own in %s", (language, text) => {
    expect(useOfInternals(language, "f", text)).toBeNull();
  });

  // A search that begins again at each sign needs minutes for these.
  test.each([
    ["typescript", "/* "],
    ["python", '"\\'],
    ["go", "\n"],
  ] as const)("are found in %s behind 1 MiB of %j, unless that is a comment", (language, part) => {
    const text = `${part.repeat((1 << 20) / part.length)}\n\nx.effects`;
    expect(useOfInternals(language, "f", text) === null).toBe(part === "/* ");
  });

  test.each([
    ["python", "py"],
    ["typescript", "ts"],
    ["go", "go"],
  ] as const)("are not used by the skeleton and the solution in %s", (language, extension) => {
    for (const file of [`raft.${extension}`, `service.${extension}`])
      for (const text of [solution(file), readSkeleton(language).get(file) ?? "x.effects"])
        expect(useOfInternals(language, file, text)).toBeNull();
  });
});
