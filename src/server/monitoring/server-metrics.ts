import { statfsSync } from "node:fs";
import { createRequire } from "node:module";
import type { ClientListenerCounters } from "../endpoints/client-listener.ts";
import type { Host } from "../host/host.ts";
import type { Storage } from "../storage/storage.ts";
import type { TraceLog } from "../trace/trace-log.ts";
import type { TransportCounters } from "../transport/tcp.ts";
import type { AliveMemory } from "./heap-watch.ts";
import type { Metric, MetricSample } from "./metrics.ts";

/** What the metrics of a server are read from. */
export interface MetricSources {
  readonly host: Host;
  readonly storage: Storage;
  readonly trace: TraceLog | null;
  /** Null if the server does not use TCP. The same holds for `clients`. */
  readonly transport: TransportCounters | null;
  readonly clients: ClientListenerCounters | null;
  /** Requests that the HTTP API rejected because there were too many clients. */
  readonly rejectedOverHttp: number;
  readonly alive: AliveMemory;
  readonly folder: string;
  /** When the server's certificate expires, in milliseconds since 1970; null without TLS. */
  readonly certificateExpiresAt: number | null;
}

/** All metrics of a server, for `/metrics`. */
export function serverMetrics(sources: MetricSources): readonly Metric[] {
  const { host, storage, trace, transport, clients, alive } = sources;
  const { waiting } = host;
  const { requestSeconds, elections, leaderships, outcomes, persistSeconds, batchCommands } =
    host.counters;
  return [
    ...raftMetrics(host),
    ...versionMetrics(),
    counter(
      "pre_votes_total",
      "Times that this server has asked whether it could win an election.",
      host.counters.preVotes,
    ),
    counter("elections_total", "Elections that this server has begun.", elections),
    counter("leaderships_total", "Times that this server has become leader.", leaderships),
    counter(
      "slow_disk_handovers_total",
      "Times that this server has handed over because its disk was slow.",
      host.counters.slowDiskHandovers,
    ),
    counter(
      "snapshots_installed_total",
      "Snapshots installed from a leader.",
      host.counters.snapshotsInstalled,
    ),
    {
      name: "lockstep_outcomes_total",
      type: "counter",
      help: "Commands and reads that clients brought, by what became of them.",
      samples: Object.entries(outcomes).map(([outcome, value]) => ({ labels: { outcome }, value })),
    },
    {
      name: "lockstep_waiting",
      type: "gauge",
      help: "Commands and reads that wait: to enter the log, to be executed, to be answered.",
      samples: Object.entries(waiting).map(([queue, value]) => ({ labels: { queue }, value })),
    },
    histogram("persist_seconds", "Time to write and fsync a batch.", persistSeconds.samples()),
    histogram("batch_commands", "Commands appended together.", batchCommands.samples()),
    gauge("disk_bytes", "What the log and the snapshots take of the disk.", storage.diskBytes),
    ...freeDiskMetrics(sources.folder),
    {
      name: "lockstep_request_seconds",
      type: "histogram",
      help: "Time from a request to its answer, of those that were executed.",
      samples: Object.entries(requestSeconds).flatMap(([kind, times]) => times.samples({ kind })),
    },
    ...certificateMetrics(sources.certificateExpiresAt),
    ...(trace === null ? [] : traceMetrics(host, trace)),
    ...(transport === null ? [] : transportMetrics(transport)),
    ...(clients === null ? [] : clientMetrics(clients)),
    ...crowdMetrics(sources),
    ...memoryMetrics(alive),
  ];
}

function raftMetrics(host: Host): readonly Metric[] {
  const status = host.status();
  return [
    gauge("current_term", "The current term.", status.currentTerm),
    {
      name: "lockstep_role",
      type: "gauge",
      help: "1 for the role that the server has.",
      samples: ["Follower", "Candidate", "Leader"].map((role) => ({
        labels: { role },
        value: role === status.role ? 1 : 0,
      })),
    },
    gauge(
      "leader_known",
      "1 where the server knows a leader.",
      status.knownLeader === null ? 0 : 1,
    ),
    // These exist for a leader, and for one that has stepped down because it heard no majority.
    ...(status.hearsMajority === undefined
      ? []
      : [
          gauge(
            "majority_heard",
            "Of a leader: 1 where it hears more than half of the servers.",
            status.hearsMajority ? 1 : 0,
          ),
          {
            name: "lockstep_follower_lag",
            type: "gauge",
            help: "Of a leader: entries that a follower is not known to have.",
            samples: host.lags.map(([peer, value]) => ({ labels: { peer }, value })),
          } as const,
          gauge(
            "members_without_data",
            "Of a leader: members that lost what they had acknowledged, and must be replaced.",
            status.lostData?.length ?? 0,
          ),
        ]),
    gauge(
      "other_history_servers",
      "Running servers that are rejected, because they have another cluster identity.",
      status.otherHistory?.length ?? 0,
    ),
    gauge("last_index", "The last index of the log.", status.lastIndex),
    gauge("commit_index", "The last index that is known to be committed.", status.commitIndex),
    gauge("last_applied", "The last index that the state machine has.", status.lastApplied),
    gauge(
      "backlog_seconds",
      "How long the oldest committed entry has waited for the state machine.",
      host.backlogMilliseconds / 1000,
    ),
    gauge(
      "not_ready",
      "1 where the server cannot serve, even with a leader.",
      status.notReady === undefined ? 0 : 1,
    ),
    gauge("snapshot_index", "The last index that the snapshot includes.", status.snapshotIndex),
  ];
}

/** Empty in a program that was bundled into one file, which has no package.json. */
function versionMetrics(): readonly Metric[] {
  try {
    const { version } = createRequire(import.meta.url)("lockstep-raft/package.json");
    const labels = { version, node: process.versions.node };
    const help = "1, with the releases of lockstep and of Node.";
    return [{ name: "lockstep_info", type: "gauge", help, samples: [{ labels, value: 1 }] }];
  } catch {
    return [];
  }
}

/** Empty if the system does not report the free space. */
function freeDiskMetrics(folder: string): readonly Metric[] {
  try {
    const { bavail, bsize } = statfsSync(folder);
    return [gauge("disk_free_bytes", "What is free on the disk of the log.", bavail * bsize)];
  } catch {
    return [];
  }
}

function certificateMetrics(expiresAt: number | null): readonly Metric[] {
  if (expiresAt === null) return [];
  const help = "When the certificate or its authority expires, in seconds since 1970.";
  return [gauge("certificate_expiry_timestamp_seconds", help, expiresAt / 1000)];
}

function traceMetrics(host: Host, trace: TraceLog): readonly Metric[] {
  return [
    gauge("trace_bytes", "The length of the trace.", trace.bytes),
    gauge(
      "untraced_peers",
      "Peers without a trace: above 0, this trace cannot be checked.",
      host.status().untracedPeers?.length ?? 0,
    ),
  ];
}

function transportMetrics(transport: TransportCounters): readonly Metric[] {
  const { messagesSent, messagesReceived, messagesDropped, connectedTo } = transport;
  return [
    counter("messages_sent_total", "Messages sent to other servers.", messagesSent),
    counter("messages_received_total", "Messages of other servers.", messagesReceived),
    counter(
      "messages_dropped_total",
      "Messages without a connection or queue space.",
      messagesDropped,
    ),
    gauge("peers_connected", "The other servers that are connected.", connectedTo.length),
  ];
}

function clientMetrics({ connections, requests }: ClientListenerCounters): readonly Metric[] {
  return [
    gauge("client_connections", "Clients that are connected over TCP.", connections),
    counter("client_requests_total", "Requests of clients over TCP.", requests),
  ];
}

/** The metrics that show whether there are too many clients. */
function crowdMetrics({ transport, rejectedOverHttp }: MetricSources): readonly Metric[] {
  const { clientsRejected = 0, descriptorLimit = Number.POSITIVE_INFINITY } = transport ?? {};
  const limitHelp = "The most files and connections that the process may have open.";
  return [
    {
      name: "lockstep_clients_refused_total",
      type: "counter",
      help: "Times that a client was rejected because there were too many.",
      samples: [
        { labels: { protocol: "tcp" }, value: clientsRejected },
        { labels: { protocol: "http" }, value: rejectedOverHttp },
      ],
    },
    ...(Number.isFinite(descriptorLimit)
      ? [gauge("descriptor_limit", limitHelp, descriptorLimit)]
      : []),
  ];
}

/** Resident memory includes what V8 keeps for later. Only live memory shows a leak. */
function memoryMetrics(alive: AliveMemory): readonly Metric[] {
  const { rss, heapTotal, heapUsed, external, arrayBuffers } = process.memoryUsage();
  return [
    gauge("memory_bytes", "The resident memory of the process.", rss),
    gauge("heap_total_bytes", "What V8 has reserved for its heap.", heapTotal),
    gauge("heap_used_bytes", "What is in V8's heap, garbage included.", heapUsed),
    gauge("external_bytes", "What is kept outside V8's heap by what is in it.", external),
    gauge("array_buffer_bytes", "Buffers: a part of what is outside the heap.", arrayBuffers),
    gauge("heap_alive_bytes", "Heap in use after a full collection.", alive.heapBytes),
    gauge(
      "external_alive_bytes",
      "Bytes outside the heap after a full collection.",
      alive.externalBytes,
    ),
    counter("full_collections_total", "Full garbage collections.", alive.fullCollections),
  ];
}

function counter(name: string, help: string, value: number): Metric {
  return { name: `lockstep_${name}`, type: "counter", help, samples: [{ value }] };
}

function gauge(name: string, help: string, value: number): Metric {
  return { name: `lockstep_${name}`, type: "gauge", help, samples: [{ value }] };
}

function histogram(name: string, help: string, samples: readonly MetricSample[]): Metric {
  return { name: `lockstep_${name}`, type: "histogram", help, samples };
}
