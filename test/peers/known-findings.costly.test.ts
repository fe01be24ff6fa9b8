/** A report names a known finding, and the trace still fails. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../trace-check/index.ts";
import { reportSections } from "../../trace-check/report/formats/sections.ts";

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
