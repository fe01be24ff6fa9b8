import { gitHub, type TestedDefect } from "../defect.ts";

const WAL = ["test/server/storage/wal/write-ahead-log.test.ts"];
const DAMAGE = ["test/server/storage/wal/fuzz.costly.test.ts"];

/** A server's real disk: what a crash, a loss of power or a failing disk may do to it. */
export const diskDefects: readonly TestedDefect[] = [
  {
    name: "AnswersBeforeTheFsync",
    does: "A batch counts as durable when it is written, before the fsync.",
    sources: [
      gitHub("etcd-io/etcd", 14370),
      gitHub("tikv/tikv", 994),
      gitHub("lni/dragonboat", 201),
    ],
    planted: [
      {
        file: "src/server/storage/wal/write-ahead-log.ts",
        find: "    await file.sync();\n    this.#position += bytes.length;\n",
        by: "    this.#position += bytes.length;\n",
      },
    ],
    tests: WAL,
  },
  {
    name: "GoesOnAfterAFailedFsync",
    does: "The log accepts more batches after a failed fsync.",
    sources: [gitHub("cockroachdb/cockroach", 37102), gitHub("tursodatabase/turso", 3077)],
    planted: [
      {
        file: "src/server/storage/wal/write-ahead-log.ts",
        find: "    if (this.#failure !== null) throw this.#failure;\n",
        by: "",
      },
    ],
    tests: WAL,
  },
  {
    name: "DoesNotSyncTheFolder",
    does: "The folder is not fsynced after a new segment is renamed, so a power loss can remove the segment.",
    sources: [gitHub("etcd-io/etcd", 6368)],
    planted: [
      {
        file: "src/server/storage/wal/write-ahead-log.ts",
        find: "    await files.rename(spare.file.path, path);\n    await files.syncFolder(folder);\n",
        by: "    await files.rename(spare.file.path, path);\n",
      },
    ],
    tests: WAL,
  },
  {
    name: "CutsAtDamage",
    does: "A damaged record ends the log, and the valid records after it are dropped silently.",
    sources: [gitHub("cockroachdb/pebble", 453), gitHub("ngaut/unistore", 567)],
    planted: [
      {
        file: "src/server/storage/wal/recover.ts",
        find: "  if (next >= 0) {\n",
        by: "  if (next >= bytes.length) {\n",
      },
    ],
    tests: DAMAGE,
  },
  {
    name: "WritesBehindATornTail",
    does: "The log continues after a torn record, where recovery never reads.",
    sources: [gitHub("amelielabs/amelie", 17), gitHub("kuzudb/kuzu", 5852)],
    planted: [
      {
        file: "src/server/storage/wal/write-ahead-log.ts",
        find: "    position: last.end,\n",
        by: "    position: last.usedEnd,\n",
      },
      {
        file: "src/server/storage/wal/write-ahead-log.ts",
        find: "  if (torn > 0) await file.write(Buffer.alloc(torn), last.end);\n",
        by: "",
      },
    ],
    tests: DAMAGE,
  },
  {
    name: "ReplaysNoTruncation",
    does: "Replay writes entries but does not repeat truncations, so removed entries are back.",
    sources: [gitHub("etcd-io/etcd", 22442)],
    planted: [
      {
        file: "src/server/storage/wal/replay.ts",
        find: `    this.#entries.length = from - this.#first;
    for (const entry of batch.entries) this.#entries.push(entry);
`,
        by: `    for (const [offset, entry] of batch.entries.entries()) {
      this.#entries[from - this.#first + offset] = entry;
    }
`,
      },
    ],
    tests: WAL,
  },
  {
    name: "StoresNoVote",
    does: "A record has the term but not the vote.",
    sources: [gitHub("NodeDB-Lab/nodedb", 161), gitHub("datatechnology/cornerstone", 65)],
    planted: [
      {
        file: "src/server/storage/wal/batch.ts",
        find: '  writer.text(vote ?? "");\n',
        by: '  writer.text(vote === null ? "" : "");\n',
      },
    ],
    tests: WAL,
  },
  {
    name: "TrustsARecordWithoutItsChecksum",
    does: "A record is accepted by its length, without its checksum, so a torn one counts.",
    sources: [gitHub("cockroachdb/pebble", 453)],
    planted: [
      {
        file: "src/server/storage/wal/record.ts",
        find: "  if (sum !== bytes.readUInt32LE(at + CHECKSUM_AT)) return null;\n",
        by: "  if (sum < 0) return null;\n",
      },
    ],
    tests: WAL,
  },
];
