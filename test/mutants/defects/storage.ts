import { type Defect, gitHub } from "../defect.ts";

/** Stable storage, as it is simulated: Figure 2, "persistent state". */
export const storageDefects: readonly Defect[] = [
  {
    name: "DoesNotStoreItsVote",
    does: "A server stores its term and its log, but not its vote.",
    kind: "safety",
    sources: [gitHub("datatechnology/cornerstone", 65), gitHub("xnnyygn/xraft", 29)],
    planted: [
      {
        file: "src/fuzz/targets/core/disk.ts",
        find: "    this.#votedFor = record.votedFor;\n",
        by: "",
      },
    ],
    seenBy: "trace check",
  },
  {
    name: "StoresTermAndVoteApart",
    does: "A server stores its vote at once but its term with the next write. A crash between them keeps only the vote.",
    kind: "safety",
    sources: [gitHub("hashicorp/raft", 661), gitHub("willemt/raft", 47)],
    planted: [
      {
        file: "src/fuzz/targets/core/disk.ts",
        find: "    this.#currentTerm = record.currentTerm;\n",
        by: "    if (record.votedFor === this.#votedFor) this.#currentTerm = record.currentTerm;\n",
      },
    ],
    seenBy: "trace check",
  },
  {
    name: "TruncatedEntriesComeBack",
    does: "A truncation of the log is not stored, so the removed entries are back after a restart.",
    kind: "safety",
    sources: [gitHub("etcd-io/etcd", 22442)],
    planted: [
      {
        file: "src/fuzz/targets/core/disk.ts",
        find: `    this.#log.length = record.logChangedFrom - 1;
    for (const entry of record.newEntries) this.#log.push(entry);`,
        by: `    for (const [offset, entry] of record.newEntries.entries()) {
      this.#log[record.logChangedFrom - 1 + offset] = entry;
    }`,
      },
    ],
    seenBy: "trace check",
  },
  {
    name: "AnswersBeforeItStores",
    does: "A server sends a message before it has stored what the message says.",
    kind: "safety",
    sources: [gitHub("etcd-io/etcd", 14370), gitHub("tikv/tikv", 994)],
    planted: [
      {
        file: "src/fuzz/targets/core/world.ts",
        find: "    if (!held) this.persist(serverIndex);\n    return true;",
        by: `    for (const message of held ? (host.server?.output.messages.splice(0) ?? []) : []) {
      this.sent.push(message);
      this.messages?.add(message);
    }
    if (host.server !== null && held) host.server.sentBefore = 0;
    if (!held) this.persist(serverIndex);
    return true;`,
      },
      {
        file: "src/fuzz/targets/core/seeded-run.ts",
        find: "    if (this.#crashes.crashesInNextStep(serverIndex)) {\n",
        by: "    this.#takeEffects();\n    if (this.#crashes.crashesInNextStep(serverIndex)) {\n",
      },
    ],
    seenBy: "trace check",
  },
  {
    name: "GoesOnAfterAFailedWrite",
    does: "A write of the log fails, and the server appends after the gap. A restart finds only what is before the gap.",
    kind: "safety",
    sources: [gitHub("cockroachdb/cockroach", 37102)],
    planted: [
      {
        file: "src/fuzz/targets/core/disk.ts",
        find: "    if (record.logChangedFrom === 0) return;\n",
        by: `    if (record.logChangedFrom === 0) return;
    if (record.lastIndex % 7 === 6) this.#failedFrom = Math.min(this.#failedFrom, record.lastIndex);
`,
      },
      {
        file: "src/fuzz/targets/core/disk.ts",
        find: "  readonly #log: Entry[] = [];\n",
        by: "  readonly #log: Entry[] = [];\n  #failedFrom = Infinity;\n",
      },
      {
        file: "src/fuzz/targets/core/disk.ts",
        find: "    return { currentTerm",
        by: `    if (this.#log.length >= this.#failedFrom) this.#log.length = this.#failedFrom - 1;
    this.#failedFrom = Infinity;
    return { currentTerm`,
      },
    ],
    seenBy: "trace check",
  },
];
