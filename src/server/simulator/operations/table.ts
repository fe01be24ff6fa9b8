/** The public operations of a running server and of the clients, each with random arguments. */
import type { AnyBackup } from "../../backup/backup-file.ts";
import type { CallOptions } from "../../call-options.ts";
import type { ClusterClient, SessionClient, StoreClient } from "../../client/index.ts";
import type { MemberChange } from "../../members/types.ts";
import type { NodeServer } from "../../node-server.ts";
import type { Outcome } from "../../running-server.ts";

/** The time limit of the clients, and of a change of the members. */
export const TIMEOUT_MILLISECONDS = 1500;

/** One call: whom it asks, its arguments, and the checks of its result. */
export interface Call {
  readonly server: NodeServer;
  readonly cluster: ClusterClient;
  readonly store: StoreClient;
  readonly session: SessionClient;
  /** A new key, and the command that sets it to itself. */
  readonly key: string;
  readonly command: string;
  /** A key whose write was acknowledged, and the query for it. */
  readonly known: string;
  readonly query: string;
  /** A member, or none. */
  readonly named: string | undefined;
  readonly change: MemberChange;
  /** A call that takes these must obey their signal. */
  options(): CallOptions;
  wrote(): void;
  read(answer: string | null): void;
  backedUp(backup: AnyBackup): Promise<void>;
  /** Throws unless the request was executed. */
  answer(outcome: Outcome): string;
}

const limited = (call: Call) => ({ ...call.options(), timeoutMilliseconds: TIMEOUT_MILLISECONDS });

function listShared(name: string, client: "cluster" | "store") {
  return {
    [`${name}.status`]: (call: Call) => call[client].status(call.named ?? "nobody"),
    [`${name}.members`]: (call: Call) => call[client].members(call.options()),
    [`${name}.changeMembers`]: (call: Call) =>
      call[client].changeMembers(call.change, limited(call)),
    [`${name}.transferLeadership`]: (call: Call) =>
      call[client].transferLeadership(call.named, call.options()),
    [`${name}.backup`]: (call: Call) =>
      call[client].backup(call.named, call.options()).then(call.backedUp),
  };
}

export const OPERATIONS: Readonly<Record<string, (call: Call) => unknown>> = {
  "NodeServer.execute": ({ server, command, options, answer, wrote }) =>
    server.execute(command, options()).then(answer).then(wrote),
  "NodeServer.propose": ({ server, command, answer, wrote }) =>
    new Promise<Outcome>((done) => server.propose(command, done)).then(answer).then(wrote),
  "NodeServer.query": ({ server, query, options, answer, read }) =>
    server.query(query, options()).then(answer).then(read),
  "NodeServer.read": ({ server, query, answer, read }) =>
    new Promise<Outcome>((done) => server.read(query, done)).then(answer).then(read),
  "NodeServer.barrier": ({ server, options, answer }) => server.barrier(options()).then(answer),
  "NodeServer.takeSnapshot": ({ server, options }) => server.takeSnapshot(options()),
  "NodeServer.backup": ({ server, named, options, backedUp }) =>
    server.backup({ ...options(), latest: named === undefined }).then(backedUp),
  "NodeServer.changeMembers": (call) => call.server.changeMembers(call.change, limited(call)),
  "NodeServer.transferLeadership": ({ server, named, options }) =>
    server.transferLeadership(named, options()),
  "NodeServer.waitForLeader": ({ server }) =>
    server.waitForLeader({ timeoutMilliseconds: TIMEOUT_MILLISECONDS }),
  "NodeServer.status": ({ server }) => server.status(),
  "NodeServer.members": ({ server }) => server.members(),
  "NodeServer.metrics": ({ server }) => server.metrics(),
  ...listShared("ClusterClient", "cluster"),
  "ClusterClient.propose": ({ cluster, command, options, wrote }) =>
    cluster.propose(command, options()).then(wrote),
  "ClusterClient.read": ({ cluster, query, options, read }) =>
    cluster.read(query, options()).then(read),
  "SessionClient.propose": ({ session, command, key, named, options, wrote }) =>
    session.propose(command, { ...options(), ...(named === undefined && { key }) }).then(wrote),
  "SessionClient.read": ({ session, query, options, read }) =>
    session.read(query, options()).then(read),
  ...listShared("StoreClient", "store"),
  "StoreClient.get": ({ store, known, read }) => store.get(known).then(read),
  "StoreClient.put": ({ store, key, wrote }) => store.put(key, key).then(wrote),
  "StoreClient.delete": ({ store, key }) => store.delete(key),
  "StoreClient.compareAndSet": ({ store, key, wrote }) =>
    store.compareAndSet(key, null, key).then(wrote),
  "StoreClient.execute": ({ store, key, wrote }) =>
    store.execute({ type: "put", key, value: key }).then(wrote),
};
