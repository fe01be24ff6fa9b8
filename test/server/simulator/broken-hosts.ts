/** Hosts that break a rule of HOST_CONTRACT. The monitor must name that rule. */
import type { Replacement } from "../../mutants/defect.ts";
import { at } from "./defects.ts";

const RECEIVE = "calls.receive(this.#core, message);";
const GETS_SNAPSHOT = "transport.peer?.(peer)?.getsSnapshot";
const STORED = "{ currentTerm, votedFor, snapshot, log: entries }";
const EXECUTABLE = "executableIndex(core, this.#durable)";

export const BROKEN_HOSTS: Readonly<Record<string, readonly [rule: number, ...Replacement[]]>> = {
  "a server is created again": [1, at("start-server", "if (opened.isNew) return", "return")],
  "each founder is the only first voter": [
    1,
    at(
      "start-server",
      "servers,\n    joins:",
      "servers: servers.filter((id) => id === options.id),\n    joins:",
    ),
  ],
  "the host clears the vote": [
    2,
    at("host/pre-vote", "core.knownLeader = null;", "core.knownLeader = core.votedFor = null;"),
  ],
  "a client's command has members": [
    2,
    at("host/log-intake", "(core, commands)", '(core, [...commands, "§members {}"])'),
  ],
  "the host calls the core past the monitor": [
    2,
    at("host/host", "calls.heartbeat(this.#core);", "heartbeat(this.#core);"),
    at(
      "host/host",
      "import { calls }",
      'import { heartbeat } from "../../core/index.ts";\nimport { calls }',
    ),
  ],
  "the transport raises a commit index": [
    3,
    at(
      "host/host",
      RECEIVE,
      'calls.receive(this.#core, "leaderCommit" in message ? { ...message, leaderCommit: 1e6 } : message);',
    ),
  ],
  "messages do not wait for their batch": [
    4,
    at(
      "host/persistence",
      "let { messages } = output;",
      "let { messages } = output; this.#outbox?.send(messages, null);",
    ),
  ],
  "the log is not flushed": [
    4,
    at(
      "storage/wal/write-ahead-log",
      "await file.sync();\n    this.#position +=",
      "this.#position +=",
    ),
  ],
  "a restart forgets the vote": [
    5,
    at("start-server", STORED, STORED.replace("votedFor", "votedFor: null")),
  ],
  "a restart drops the last entry": [
    5,
    at("start-server", STORED, STORED.replace("entries", "entries.slice(0, -1)")),
  ],
  "a batch is two records, so a crash keeps a part of it": [
    5,
    at(
      "storage/disk-storage",
      "(batch, onFlushed) => log.append(batch, onFlushed)",
      `async (batch, onFlushed) => {
        if (batch.base === null && batch.trace === null && batch.entries.length > 1) {
          await log.append({ ...batch, entries: batch.entries.slice(0, 1) });
        }
        await log.append(batch, onFlushed);
      }`,
    ),
  ],
  "an entry is executed before it is durable": [
    6,
    at("host/persistence", EXECUTABLE, "core.lastApplied"),
  ],
  "a commit does not wait for the term and the members that it counts": [
    6,
    at(
      "host/persistence",
      EXECUTABLE,
      "executableIndex(core, { ...this.#durable, committed: Infinity })",
    ),
  ],
  "an entry is left out": [
    6,
    at(
      "host/execution",
      "if (command === null ||",
      'if ((index === 9 && core.role !== "Leader") || command === null ||',
    ),
  ],
  "a snapshot has an earlier state than its index": [
    6,
    at("host/loop", "compaction.begin(executed)", "compaction.begin(this.#core.lastApplied)"),
  ],
  "a read is not confirmed": [
    7,
    at("host/reads", "this.#enter(read);", "this.#enter(read); this.#answerable.push(read);"),
  ],
  "a read does not wait for its index": [
    7,
    at("host/reads", "this.#makeReady(executed)", "this.#makeReady(Infinity)"),
  ],
  "a message has another field": [
    8,
    at("host/host", RECEIVE, "calls.receive(this.#core, { ...message, arrivedAt: 0 });"),
  ],
  "a callback changes the server": [
    8,
    at("host/host", GETS_SNAPSHOT, `this.#core.round++ < 0 || ${GETS_SNAPSHOT}`),
  ],
  "the log is in a container that is not proved": [
    8,
    at("start-server", "new PackedEntries()", "new (class extends PackedEntries {})()"),
  ],
};
