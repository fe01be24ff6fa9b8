/** No correct program is stopped without a way on. No faulty one loses or repeats a write in silence. */
import { describe, expect, test } from "vitest";
import { SessionMachine } from "../../../src/index.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { CORRECT, FAULTY, type Machine, type Program } from "./programs.ts";
import { Scenario } from "./scenario.ts";

const REPLAYS = ["a replay of idle commands", "a replay"];

/** The server cannot tell these from a fault, so it asks. */
const NEED_THE_OPTION: Partial<Record<keyof typeof CORRECT, string[]>> = {
  "a new version with another empty state": ["an upgrade"],
  "a random id in each snapshot": REPLAYS,
};

const NO_EFFECT = /restore has not changed the state/;
const USED = /would get the commands twice/;

/** A fault stops the server with such an error. Null if the server only keeps its log. */
const ERRORS: Record<keyof typeof FAULTY, RegExp | null> = {
  "snapshot gives nothing": null,
  "snapshot gives a constant": null,
  "snapshot throws": /snapshot threw/,
  "restore of a queue is a stub": NO_EFFECT,
  "restore of a lock is an async stub": NO_EFFECT,
  "restore fills another object": NO_EFFECT,
  "restore of a Map is a stub": NO_EFFECT,
  "restoreParts is a stub": NO_EFFECT,
  "restore of a cursor is a stub": NO_EFFECT,
  "restore of a reusable object is a stub": NO_EFFECT,
  "restore is a stub, and no two snapshots are equal": NO_EFFECT,
  "restore of SQLite is a stub": NO_EFFECT,
  "SQLite is not cleared": USED,
  "SQLite is not cleared, and has stubs": /has another answer than before/,
  "a file is not cleared": USED,
};

describe.concurrent.each([
  ["alone", (machine: Machine) => machine],
  ["in a SessionMachine", (machine: Machine) => new SessionMachine(machine)],
])("%s", (_, wrap) => {
  async function play(program: Program, acceptsAt: readonly string[] | "each step") {
    return await new Scenario(
      makeTemporaryFolder(),
      (start) => wrap(program(start)) as Machine,
      acceptsAt,
    ).run();
  }

  test.each(Object.entries(CORRECT))("%s runs to the end", async (name, program) => {
    const accepted = NEED_THE_OPTION[name as keyof typeof CORRECT] ?? [];
    expect(await play(program, "each step")).toEqual({ accepted, rejected: [], fault: null });
  });

  test.each(Object.entries(FAULTY))("%s, and the server notices", async (name, program) => {
    const { fault, rejected } = await play(program, name.endsWith("are equal") ? REPLAYS : []);
    const error = ERRORS[name as keyof typeof FAULTY];
    if (error === null)
      expect({ fault, first: rejected[0] }).toEqual({ fault: null, first: "a snapshot" });
    else expect(fault).toMatch(error);
  });
});
