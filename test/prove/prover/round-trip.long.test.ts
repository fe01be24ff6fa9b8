/** The theorem of one round trip needs its assumptions, and does not prove a smaller bound. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { prove } from "../../../src/prove/prover/prove.ts";
import { specFile } from "../../../src/tla/setup/spec-folders.ts";
import { STOPPING_TIME, WEAKER_ASSUMPTIONS } from "./round-trip.edits.ts";
import { treeOf, writeModules, Z3 } from "./tools.ts";

const readBody = (name: string) =>
  readFileSync(specFile(`${name}.tla`), "utf8").replaceAll(/^(-+ MODULE .*|={4,})$/gm, "");

test.each(WEAKER_ASSUMPTIONS)(
  "an obligation fails if '%s' becomes '%s'",
  { timeout: 600_000 },
  async (find, by, lost) => {
    expect(readBody("RaftRoundTrip")).toContain(find);
    const folder = writeModules({
      RaftRoundTrip: readBody("RaftRoundTrip").replace(find, by),
      RoundTripProof: readBody("RoundTripProof"),
    });

    const tree = await treeOf(join(folder, "RoundTripProof.tla"));
    const options = { ...Z3, only: new RegExp(`^${lost}`), attempts: 1, stopsEarly: true };
    expect((await prove(tree, options)).notProved).not.toEqual([]);

    // The edit is the cause, and not the single attempt.
    expect((await prove(await treeOf("RoundTrip"), options)).notProved).toEqual([]);
  },
);

test.each(STOPPING_TIME)(
  "time stops if '%s' becomes '%s', and %s is lost",
  { timeout: 600_000 },
  async (find, by, lost) => {
    expect(readBody("Raft")).toContain(find);
    const folder = writeModules({
      Raft: readBody("Raft").replace(find, by),
      RoundTripProof: readBody("RoundTripProof"),
    });

    const tree = await treeOf(join(folder, "RoundTripProof.tla"));
    const options = { ...Z3, only: new RegExp(`^${lost}:follows`), attempts: 2, stopsEarly: true };
    expect((await prove(tree, options)).notProved).not.toEqual([]);
    expect((await prove(await treeOf("RoundTrip"), options)).notProved).toEqual([]);
  },
);
