/** Any names and any nesting give the same verdict, if the mapping says what they mean. */

import { expect, test } from "vitest";
import {
  isKind,
  listFields,
  type Place,
  ROLES,
} from "../../../trace-check/kernel/read/canonical.ts";
import { writePath } from "../../../trace-check/kernel/read/notation.ts";
import { typeNamed } from "../../../trace-check/read/lenient/messages.ts";
import { isLong } from "../../sample.ts";
import { fullRun, type Line, type Random, randomFrom } from "../damage/correct-runs.ts";
import { scriptedTraces } from "../kernel/traces.ts";
import { check } from "./outcome.ts";

const ODD = ["", "", "", ".", "-1", " #", ":", "=", ",", "é"];

/** Gives each field of the format a random path, and writes the entries that undo it. */
function disguise([header = {}, ...lines]: readonly Line[], random: Random) {
  const mapping: string[] = [];
  const choices = new Map<string, unknown>();
  const choose = <Choice>(key: string, make: () => Choice): Choice => {
    if (!choices.has(key)) choices.set(key, make());
    return choices.get(key) as Choice;
  };
  const makeName = () => Array.from({ length: 8 }, () => "bcdfghjkqwxz"[random(12)]).join("");
  const rename = (word: string) =>
    choose(word, () => {
      const name = makeName();
      mapping.push(`${name}=${word}`);
      return name;
    });
  const move = (object: Line, fields: readonly string[], prefix: string): Line => {
    const moved: Line = {};
    for (const [field, value] of Object.entries(object)) {
      if (value === undefined) continue;
      if (!fields.includes(field)) {
        moved[field] = value;
        // With `entry.command`, a mapping compares no other field.
        if (prefix !== "entry." && field !== "type")
          choose(prefix + field, () => mapping.push(`${prefix}ignore=${field}`));
        continue;
      }
      const { path, shift, negates } = choose(prefix + field, () => {
        const boxes = Array.from({ length: random(3) }, () => `box${random(2)}`);
        const path = [...boxes, makeName() + ODD[random(ODD.length)]];
        const shift = /(Log|commit)Index$/.test(field) ? random(3) : 0;
        const negates = field === "voteGranted" && random(2) === 0;
        mapping.push(
          `${prefix}${field}=${negates ? "!" : ""}${writePath(path)}${shift ? -shift : ""}`,
        );
        return { path, shift, negates };
      });
      let box = moved;
      for (const name of path.slice(0, -1)) box = box[name] ??= {};
      box[`${path.at(-1)}`] = negates ? !value : shift ? value + shift : value;
    }
    return moved;
  };
  const each = (value: Line | undefined, change: (it: Line) => unknown) =>
    Array.isArray(value) ? value.map(change) : value && change(value);
  const inPlace = (place: Place) => (it: Line) => move(it, listFields(place), `${place}.`);
  const entry = (it: Line): unknown =>
    typeof it !== "object" ? it : Array.isArray(it) ? it.map(entry) : move(it, ["term"], "entry.");
  const message = (it: Line): Line => {
    if (typeNamed(it.type) && !isKind(it.type)) return message({ ...it, type: typeNamed(it.type) });
    if (!isKind(it.type)) {
      choose(it.type, () =>
        mapping.push(`${it.type}=${/prevote/i.test(it.type) ? "PreVote" : "ignore"}`),
      );
      return it;
    }
    const type = rename(it.type);
    return move(
      { ...it, type, entries: each(it.entries, entry) },
      listFields("message", it.type).slice(1),
      `${type}:`,
    );
  };
  const state = (it: Line) =>
    inPlace("state")({
      ...it,
      role: ROLES.includes(it.role) ? rename(it.role) : it.role,
      log: each(it.log, entry),
    });
  const disguised = lines.map((it) =>
    inPlace("line")({
      ...it,
      sent: each(it.sent, message),
      received: each(it.received, message),
      state: each(it.state, state),
      asked: each(it.asked, inPlace("asked")),
      answered: each(it.answered, inPlace("answered")),
      applied: header.format.endsWith("wire") ? each(it.applied, inPlace("applied")) : it.applied,
    }),
  );
  return { lines: [header, ...disguised], mapping };
}

const TRACES: readonly (readonly [string, readonly Line[]])[] = scriptedTraces()
  .filter((_, position) => isLong || position % 8 === 0)
  .flatMap((it) => [it, it.twin ?? []].flat())
  .map(({ name, files: [file] }) => [
    name,
    Buffer.from(file?.bytes ?? [])
      .toString()
      .trim()
      .split("\n")
      .map((it) => JSON.parse(it)),
  ]);

test("verdict and line stay the same, also in the canonical trace and for the kernel alone", async () => {
  const verdicts = new Set<string>();
  for (const [seed, [name, known]] of [...TRACES, ["our core", fullRun(1)] as const].entries()) {
    const expected = (await check(known)).verdict;
    const { lines, mapping } = disguise(known, randomFrom(seed + 1));
    const { verdict, reason, canonical, verify } = await check(lines, mapping);
    expect.soft(verdict, `${name} ${reason}`).toBe(expected);
    expect.soft((await check(canonical, [])).verdict, name).toBe(expected);
    if (verdict === "certified")
      expect.soft(await verify(), name).toMatchObject({ isCertified: true });
    verdicts.add(verdict);
  }
  expect(verdicts).toContain("certified");
  expect(verdicts.size).toBeGreaterThan(10);
});

test("a misspelled entry is an error that names it, unless harm shows without it", async () => {
  for (const [seed, [name, known]] of TRACES.entries()) {
    const random = randomFrom(seed + 1);
    const { lines, mapping } = disguise(known, random);
    const renames = mapping.filter((it) => /[b-z]{8}[^:]*$/.test(it) && !it.includes("ignore"));
    const right = renames[random(renames.length)] as string;
    const wrong = right.replace(/[bcdfghjkqwxz]([bcdfghjkqwxz]{7}[^:]*)$/, "a$1");
    const misspelled = mapping.with(mapping.indexOf(right), wrong);
    const { verdict, reason, result } = await check(lines, misspelled);
    const harm = result.divergences[0]?.harm;
    if (harm) {
      const expected = (await check(known)).result.divergences[0]?.harm;
      expect.soft(harm.line, name).toBe(expected?.line);
      continue;
    }
    expect.soft([verdict, reason], name).toEqual(["no verdict", expect.stringContaining(wrong)]);
  }
});

test("without a mapping, such names never fail a correct trace, and never pass a faulty one", async () => {
  for (const [seed, [name, known]] of TRACES.entries()) {
    const expected = (await check(known)).verdict;
    const { lines, mapping } = disguise(known, randomFrom(seed + 1));
    // The lines must be readable, or every verdict would be an error.
    const read = mapping.filter((it) =>
      /^(line|asked|answered|applied|state)\.|=(Follower|Candidate|Leader)$|:(from|to|id)=/.test(
        it,
      ),
    );
    const { verdict, result } = await check([{ ...lines[0], read }, ...lines.slice(1)]);
    expect.soft(result.malformed[0]?.isInternal, name).toBeUndefined();
    if (expected === "certified") expect.soft(verdict, name).not.toContain(" in line ");
    else if (known[0]?.format.endsWith("wire")) expect.soft(verdict, name).not.toBe("certified");
  }
});
