/** Traces that a rule fails, and that a behavior of the spec explains. By name: why each is safe. */
export const COVERED_BY_THE_PROOF: Readonly<Record<string, string>> = {
  "a vote that is gone, in a line without a term":
    "The server may be in a later term. The verdict lists its vote as unread.",
  "test/peers/recorded/hashicorp-suite-late-snapshot-sent.ndjson.gz":
    "A replaced leader sends a snapshot of committed entries, which any server may send. Its old term is listed as unread. `verify` fails it by IsLeader.",
  "test/trace-check/handlers/samples/variants/05-follower-commits-later.unsafe.ndjson":
    "The leader has heard from a majority, so the entries are committed. Its heartbeat does not log leaderCommit, and may have said so.",
  "test/trace-check/verdict/samples/agree-whole-reply-never-sent.ndjson":
    "The kernel assumes no order between servers, so n2 may take entry 2 and reply after its last line. `verify` fails it by WasSent.",
};

/** Traces whose fault is only in lines that the kernel does not read. By name: the field of those lines. */
const ONLY_FOR_THE_RULES: Readonly<Record<string, "stored" | "chaos">> = {
  "docs/examples/wire-early-vote.ndjson": "stored",
  "test/peers/recorded/hashicorp-restored-members.ndjson.gz": "stored",
  "test/peers/recorded/ratis-sole-voter-read.ndjson.gz": "chaos",
};

/** The failing traces that have a certificate. */
export const CERTIFIABLE = Object.keys({ ...COVERED_BY_THE_PROOF, ...ONLY_FOR_THE_RULES });
