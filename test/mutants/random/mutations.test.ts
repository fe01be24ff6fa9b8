import { expect, test } from "vitest";
import { plant } from "../plant.ts";
import { readSource } from "../workshop.ts";
import { EXPLAINED } from "./explained.ts";
import { mutationsOf } from "./mutations.ts";

test("each mutation changes one place, also where its line is there twice", () => {
  const text = "if (a < 1) b();\nelse c();\nif (a < 1) b();\nthrow new Error(1 + 1);\nd(e ?? 0);\n";
  const mutations = mutationsOf("a.ts", text);
  const changed = mutations.map((mutation) => {
    const planted = plant({ name: "", planted: mutation.planted }, () => text).get("a.ts");
    return { what: mutation.what, line: mutation.line, text: planted };
  });
  expect(new Set(changed.map((one) => one.text)).size).toBe(changed.length);
  expect(changed.map(({ what, line }) => `${line} ${what}`)).toEqual([
    "1 a < 1 → true",
    "1 a < 1 → false",
    "1 < → <=",
    "1 1 → 2",
    "1 b(); → left out",
    "2 c(); → left out",
    "3 a < 1 → true (2)",
    "3 a < 1 → false (2)",
    "3 < → <= (2)",
    "3 1 → 2 (2)",
    "3 b(); → left out (2)",
    "5 d(e ?? 0); → left out",
  ]);
});

test("no mutation changes the signal that a process gets", () => {
  expect(mutationsOf("a.ts", "const lives = process.kill(pid, 0);\n")).toEqual([]);
});

test("each mutation that is explained is one of the source as it is", () => {
  const gone = Object.entries(EXPLAINED).flatMap(([file, lines]) => {
    const all = mutationsOf(file, readSource(file)).map(
      ({ code, what }) => `${file}: ${code} ${what}`,
    );
    return Object.entries(lines)
      .flatMap(([code, reasons]) => Object.keys(reasons).map((what) => `${file}: ${code} ${what}`))
      .filter((name) => !all.includes(name));
  });
  expect(gone).toEqual([]);
});
