/** A report names a known finding, and the trace still fails. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { reportSections } from "../../trace-check/report/formats/sections.ts";
import { checkTraces } from "../trace-check/assuming.ts";

test.each([
  ["recorded/hashicorp-wire-old-term.ndjson.gz", /hashicorp.*old term/],
  ["recorded/hashicorp-old-term.ndjson.gz", /hashicorp.*old term/],
  ["recorded/hashicorp-conflict-kept.ndjson.gz", /hashicorp.*conflict/],
  ["recorded/hashicorp-late-snapshot.ndjson.gz", /hashicorp.*late snapshot/],
  ["recorded/hashicorp-nonvoter.ndjson.gz", /hashicorp.*does not vote/],
  ["recorded/hashicorp-verify-leader.ndjson.gz", /hashicorp.*earlier request/],
  ["../trace-check/clients/samples/raft-rs-repeated-read.ndjson.gz", /raft-rs.*earlier request/],
  ["recorded/ratis-late-snapshot.ndjson.gz", /Ratis.*late snapshot/],
  ["recorded/ratis-joint-phase.ndjson.gz", /Ratis.*joint phase/],
  ["recorded/openraft-resumes-without-entries.ndjson.gz", /openraft.*resumes/],
  ["findings/openraft.old-term.ndjson", /openraft 0.9.*old term/],
  ["findings/jgroups-raft.own-end.ndjson", /jgroups-raft/],
  // Too few voters elect a leader here. That is the rule of the late snapshot, but not its shape.
  ["recorded/ratis-members-forgotten.ndjson.gz", /^$/],
])("%s: %s", async (file, expected) => {
  const { invalid, divergences } = await checkTraces(join(import.meta.dirname, file));
  expect(invalid).toBe(1);
  const known = divergences.flatMap(reportSections).find(({ label }) => label === "known");
  expect(known?.sentences[0]?.text ?? "").toMatch(expected);
});

test("a missing certificate fits a joint phase that ends early, but no other change", async () => {
  const file = join(import.meta.dirname, "recorded/ratis-joint-phase-at-once.ndjson.gz");
  const text = gunzipSync(readFileSync(file)).toString();
  const findNames = async (voters: string) => {
    const ending = '"configuration":{"voters":["n1","n2"]},"term":9';
    const edited = text.replaceAll(ending, ending.replace('"n1","n2"', voters));
    const lines = edited
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line));
    const { divergences, uncertified = [] } = await checkTraces({ lines });
    return [...divergences, ...uncertified].map((it) => it.knownFault);
  };
  expect(await findNames('"n1","n2"')).toEqual(["jointPhaseEndsEarly"]);
  expect(await findNames('"n1","n2","n3"')).toEqual([undefined]);
});
