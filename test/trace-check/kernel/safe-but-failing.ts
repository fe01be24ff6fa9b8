/** Traces that a rule fails, and that a behavior of the spec explains. By name: why each is safe. */
export const COVERED_BY_THE_PROOF: Readonly<Record<string, string>> = {
  "test/trace-check/handlers/samples/variants/05-follower-commits-later.unsafe.ndjson":
    "The leader has heard from a majority, so the entries are committed. Its heartbeat does not log leaderCommit, and may have said so.",
};
