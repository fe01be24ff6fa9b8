import { dirname, isAbsolute, relative, resolve, sep } from "node:path";
import {
  type Entry,
  isOfMembers,
  type Message,
  type Server,
  type ServerId,
  type ServerOptions,
} from "../core/index.ts";
import { sameServers } from "../trace/same-servers.ts";
import { textOf } from "./codec/index.ts";
import { ClientEndpoints } from "./endpoints/client-endpoints.ts";
import { MachineGuard } from "./guard/machine-guard.ts";
import { calls } from "./host/core-calls.ts";
import { Host } from "./host/host.ts";
import type { HostOptions } from "./host/host-options.ts";
import { restoreTo } from "./host/machine-calls.ts";
import { PackedEntries } from "./host/packed-entries.ts";
import { assertStoreFitsHeap } from "./host/store-limit.ts";
import { verifyLog } from "./meaning/stored-log.ts";
import { findDemandedLimits } from "./meaning/unrecorded-limits.ts";
import { replaceAdvice } from "./members/advice.ts";
import { askOverTcp } from "./members/ask-server.ts";
import { silentLog } from "./monitoring/log.ts";
import { NodeServer } from "./node-server.ts";
import {
  type AnyServerOptions,
  commandCharactersOf,
  DEFAULT_HOST_LIMITS,
  DEFAULT_SEGMENT_BYTES,
  DEFAULT_TIMING,
  type HostLimits,
  LIMITS_WHEN_TRACED,
  type NodeServerOptions,
  type TlsOptions,
} from "./settings/options.ts";
import { checkOptions } from "./settings/server-settings.ts";
import { onlyGiven, SettingError } from "./settings/settings.ts";
import { assertAddressesFree, assertPathsUsable } from "./settings/startup-checks.ts";
import type { AnyStateMachine, CursorStateMachine } from "./state-machine.ts";
import { openDisk } from "./storage/disk-storage.ts";
import type { Files } from "./storage/files.ts";
import { beginClaim, type Claim } from "./storage/first-start.ts";
import { FolderLock } from "./storage/folder-lock.ts";
import { FolderWatch } from "./storage/folder-watch.ts";
import { openHistory, readKeptLimits } from "./storage/history-file.ts";
import { assertMarkMatches, isClaimed, readOwner, readRestoredBackup } from "./storage/identity.ts";
import { lockedFiles } from "./storage/locked-files.ts";
import { migrateFolder } from "./storage/migrate.ts";
import { nodeFiles } from "./storage/node-files.ts";
import { checkOwnFiles, updateStamp } from "./storage/own-files.ts";
import { baseOf, type Snapshots, WholeSnapshots } from "./storage/snapshots.ts";
import type { Stamp } from "./storage/stamp.ts";
import type { OpenedStorage, StorageOptions } from "./storage/storage.ts";
import { timedFiles } from "./storage/timed-files.ts";
import { openTrace, type TraceLog } from "./trace/trace-log.ts";
import { isPreVote } from "./transport/pre-vote-frames.ts";
import { RenewableTls } from "./transport/renewable-tls.ts";
import { TcpTransport } from "./transport/tcp.ts";
import { type PreVoteMessage, requestBytes, type Transport } from "./transport/transport.ts";

/** The limits of one AppendEntries message. A follower that lags behind gets many such messages. */
const MAX_ENTRIES_PER_REQUEST = 512;
const MAX_CHARACTERS_PER_REQUEST = 128 * 1024;

/**
 * Starts a server: from its folder if it has run before, otherwise as a new one.
 *
 * @throws SettingError for invalid options, FolderInUse, LogDamage, TraceNotResumable,
 * StateMachineFault if it cannot restore its snapshot or the state machine does not fit its log, or an
 * error of the file system; nothing runs then
 */
export const startServer: {
  // With the type of a method, a function that takes plain `NodeServerOptions` can stand in for it.
  start(given: NodeServerOptions<AnyStateMachine | CursorStateMachine>): Promise<NodeServer>;
}["start"] = async (given) => {
  checkOptions(given);
  assertStoreFitsHeap(given.machine);
  const tls =
    (given.tls ?? null) === null ? null : new RenewableTls(given.id, given.tls as TlsOptions);
  const options = {
    ...given,
    tls,
    folder: absolute(given.folder),
    traceFile: given.traceFile ? absolute(given.traceFile) : (given.traceFile ?? null),
  };
  const files = options.files ?? nodeFiles;
  await assertPathsUsable(files, options);
  await assertAddressesFree(files, options);
  await files.makeFolder(options.folder);
  const lock = await FolderLock.acquire(options.folder);
  try {
    const { id, clusterId, folder, joins = false } = options;
    const named = Object.keys(options.servers);
    // A server that joins is not among the first servers, and stores an empty list of them.
    const own = { clusterId, id, servers: joins ? [] : named };
    const hasRunBefore = await isClaimed(files, folder, own, ownFilesIn(folder, options));
    if (!hasRunBefore && !joins && options.founding !== true) {
      throw new SettingError(
        `${folder} is empty, so this server does not start. To found a new cluster, start each of its servers once with --founding, or the option founding: true. ` +
          `If ${id} has run before, check that its disk is mounted. If its data are lost, ${replaceAdvice(id)}.`,
      );
    }
    const locked = { ...options, files: lockedFiles(files, lock) };
    if (hasRunBefore) await checkFiles(locked.files, folder);
    // After the first start the folder decides, because the given servers may be later members.
    const founders = hasRunBefore ? (await readOwner(files, folder)).servers : own.servers;
    // Keeps the given order of the servers if possible, because a trace's header has it.
    const areFoundersGiven = sameServers(founders, named);
    const isOwnStorage = options.openStorage === undefined;
    const claim = hasRunBefore ? null : await beginClaim(files, folder, own, isOwnStorage);
    return await startFromFolder(locked, areFoundersGiven ? named : founders, lock, claim);
  } catch (error) {
    await lock.release();
    throw error;
  }
};

/** Throws if the files of a claimed folder do not belong together. Otherwise renews its stamp. */
async function checkFiles(files: Files, folder: string): Promise<void> {
  const checked = await checkOwnFiles(files, folder, await migrateFolder(files, folder));
  await assertMarkMatches(files, folder);
  await updateStamp(checked);
}

/** The program may change its directory later. A final separator stays: it names a folder. */
function absolute(path: string): string {
  if (isAbsolute(path)) return path;
  return resolve(path) + (path.endsWith("/") || path.endsWith(sep) ? sep : "");
}

/** The names that a first start may find in the folder: the trace may be inside it. */
function ownFilesIn(folder: string, { traceFile = null }: AnyServerOptions): readonly string[] {
  if (traceFile === null) return [];
  const [name = ""] = relative(folder, traceFile).split(sep);
  return [name];
}

/**
 * Starts a server whose folder is locked: recovers the log and the state machine, makes the core
 * and its host, and only then listens. If a step fails, it closes what it has opened.
 *
 * @param servers the first servers of the cluster; empty if this server joined later
 * @param claim null unless this is the first start from the folder
 */
async function startFromFolder(
  given: AnyServerOptions & { readonly tls: RenewableTls | null },
  servers: readonly string[],
  lock: FolderLock,
  claim: Claim | null,
): Promise<NodeServer> {
  const options = { ...given, files: timedFiles(given.files ?? nodeFiles) };
  const { id, clusterId, folder, traceFile = null, log = silentLog } = options;
  if (traceFile !== null) await nodeFiles.makeFolder(dirname(traceFile));
  const { first, later = [] } = options.traceMembers ?? {};
  // A header with `voters` allows changes of the members. A server that has joined knows the first
  // voters only from `traceMembers`.
  const traced = {
    servers: [...(first ?? servers), ...later],
    voters: first ?? (servers.length > 0 ? servers : undefined),
  };
  // The trace is opened before the log. While the log is read, `onTrace` collects the events that
  // the trace lacks, and `begin` appends them.
  const trace =
    traceFile === null ? null : openTrace({ path: traceFile, id, clusterId, ...traced });
  const opened = await openLogFor(options, trace?.onTrace ?? (() => {}), claim?.stamp ?? null);
  const { storage, cut } = opened;
  // What a failed start must close, in reverse order. Add each new part as soon as it is open.
  const parts: { close(): void | Promise<void> }[] = [storage];
  try {
    // The folder is claimed only now that its log exists: see `isClaimed`.
    await claim?.finish(opened);
    const traceLog = (await trace?.begin(opened)) ?? null;
    // A later start must not continue a trace that lacks the events of this run.
    if (traceLog === null && !opened.isNew) await markUntraced(opened);
    if (cut !== null) log("warn", "cut the torn end of the log", { what: cut });
    const { snapshot } = opened.state;
    const snapshots = opened.snapshots ?? new WholeSnapshots(storage, snapshot);
    const history = await openHistory(options.files, folder, storage);
    const { snapshotBytes } = limitsOf(options, false);
    const guard = new MachineGuard({ ...options, file: history, snapshotBytes });
    const hasCommands = opened.state.entries.some(isCommand);
    if (snapshot !== null) {
      const text = snapshots.textOf(baseOf(snapshot)) ?? textOf(snapshot.data);
      const index = snapshot.lastIncludedIndex;
      const restore = () => restoreTo(options.machine, text, index);
      await guard.startFromSnapshot({ index, restore }, { hasCommands });
    }
    const stored = { entries: opened.state.entries, base: snapshot?.lastIncludedIndex ?? 0 };
    const keptLimits = await readKeptLimits(options.files, folder);
    const knownLimits = await verifyLog(options.machine, { ...stored, keptLimits });
    if (snapshot === null) await guard.startFromFirstEntry({ hasCommands });
    const core = createCore(options, servers, opened, traceLog);
    const traceable = trace && { servers: traced.servers, hasChanges: trace.hasChanges };
    // `server.json` learns only now that the folder has a flush mark.
    await history.repair();
    await history.keepLimits(knownLimits);
    const overTcp = options.openTransport === undefined && {
      history,
      askServer: askOverTcp(options),
    };
    let folderWatch: FolderWatch | undefined;
    const diskWaits = () => [folderWatch?.runningSince ?? null, options.files.waitingSince()];
    // The callbacks here and below use `server` and `folderWatch`, which are made further down.
    const host = createHost(
      options,
      core,
      {
        storage,
        snapshots,
        guard,
        trace: traceLog,
        traceable,
        diskWaits,
        diskClock: options.files.clock,
        knownLimits,
        ...overTcp,
      },
      async (error) => {
        const limits = findDemandedLimits(error);
        // If this write fails too, the first error is still the one to report.
        if (limits !== undefined) await history.keepLimits(limits).catch(() => {});
        await server.fail(error);
      },
    );
    const restoredFrom = await readRestoredBackup(options.files, folder);
    const transport = await openTransport(options, {
      founders: servers,
      restoredFrom,
      host,
      snapshots,
    });
    parts.push(transport);
    const endpoints: ClientEndpoints = await ClientEndpoints.open(options, host, transport, () =>
      server.metrics(),
    );
    parts.push(endpoints, { close: () => host.stop(0) });
    const checkFolder = async (): Promise<void> => {
      lock.assertHeld();
      await storage.check?.();
      if (!(await history.repair())) return;
      const remedy = "it was written again from memory; find out what changed it";
      log("error", "server.json was damaged or missing", { folder, remedy });
    };
    folderWatch = new FolderWatch(checkFolder, (error) => void server.fail(error));
    parts.push(folderWatch);
    const server: NodeServer = NodeServer.of({
      host,
      transport,
      endpoints,
      storage,
      files: options.files,
      trace: traceLog,
      lock,
      folderWatch,
      log,
      tls: options.tls,
      folder,
      onEvent: options.onEvent ?? (() => {}),
    });
    host.start(transport);
    const { address, httpAddress: http } = server;
    const { currentTerm: term, log: entries } = core;
    const { pid } = process;
    log("info", "started", { pid, address, http, folder, term, lastIndex: entries.lastIndex });
    return server;
  } catch (error) {
    for (const part of parts.reverse()) await part.close();
    throw error;
  }
}

function isCommand({ command }: Entry): boolean {
  return command !== null && !isOfMembers(command);
}

function createHost(
  options: AnyServerOptions,
  core: Server,
  stored: Pick<
    HostOptions,
    | "storage"
    | "snapshots"
    | "guard"
    | "trace"
    | "traceable"
    | "history"
    | "askServer"
    | "diskWaits"
    | "diskClock"
    | "knownLimits"
  >,
  onFailure: (error: Error) => void,
): Host {
  const { clusterId, machine, log = silentLog, id, listen, servers } = options;
  const addresses = { ...(listen === undefined ? {} : { [id]: listen }), ...servers };
  const timing = { ...DEFAULT_TIMING, ...onlyGiven(options.timing) };
  const limits = limitsOf(options, stored.trace !== null);
  const addressOptions = { addresses, listen: listen ?? null };
  const { onEvent = () => {}, slowDiskHandover = true } = options;
  const snapshotsEarly = onlyGiven(options.limits).snapshotBytes === undefined;
  const parts = { core, ...stored, machine, log, onFailure, onEvent };
  return new Host({
    clusterId,
    timing,
    limits,
    snapshotsEarly,
    slowDiskHandover,
    ...addressOptions,
    ...parts,
  });
}

function limitsOf(options: AnyServerOptions, isTraced: boolean): HostLimits {
  const limits = { ...DEFAULT_HOST_LIMITS, ...onlyGiven(options.limits) };
  if (!isTraced) return limits;
  const { maxCharacters, snapshotBytes } = LIMITS_WHEN_TRACED;
  return {
    ...limits,
    maxCharacters: Math.min(limits.maxCharacters, maxCharacters),
    snapshotBytes: Math.min(limits.snapshotBytes, snapshotBytes),
  };
}

function openLogFor(
  options: AnyServerOptions,
  onTrace: StorageOptions["onTrace"],
  firstStamp: Stamp | null,
): Promise<OpenedStorage & { readonly snapshots?: Snapshots }> {
  const where = {
    files: options.files ?? nodeFiles,
    folder: options.folder,
    segmentBytes: options.segmentBytes ?? DEFAULT_SEGMENT_BYTES,
    onTrace,
  };
  return options.openStorage?.(where) ?? openDisk(where, firstStamp);
}

/** Records in the log that the server has now run without a trace. */
async function markUntraced({ storage, state }: OpenedStorage): Promise<void> {
  if (!state.isTraced) return;
  const { currentTerm, votedFor } = state;
  const nothing = { base: null, logChangedFrom: 0, entries: [], trace: null };
  await storage.persist({ currentTerm, votedFor, ...nothing });
}

function createCore(
  options: AnyServerOptions,
  servers: readonly string[],
  opened: OpenedStorage,
  trace: TraceLog | null,
): Server {
  const coreOptions: ServerOptions = {
    id: options.id,
    servers,
    joins: !servers.includes(options.id),
    maxEntriesPerRequest: MAX_ENTRIES_PER_REQUEST,
    maxCharactersPerRequest: MAX_CHARACTERS_PER_REQUEST,
    makeEntries: () => new PackedEntries(),
    observer: trace === null ? null : (server, step) => trace.observe(server, step),
    ...(options.rules === undefined ? {} : { rules: options.rules }),
  };
  if (opened.isNew) return calls.createServer(coreOptions);
  const { currentTerm, votedFor, snapshot, entries } = opened.state;
  return calls.restart(coreOptions, { currentTerm, votedFor, snapshot, log: entries });
}

async function openTransport(
  options: AnyServerOptions,
  {
    founders,
    restoredFrom,
    host,
    snapshots,
  }: {
    founders: readonly ServerId[];
    restoredFrom: string | null;
    host: Host;
    snapshots: Snapshots;
  },
): Promise<Transport> {
  const onMessage = (message: Message | PreVoteMessage): void =>
    isPreVote(message) ? host.receivePreVote(message) : host.receive(message);
  if (options.openTransport !== undefined) return await options.openTransport(onMessage);
  const { id, clusterId, tls = null, log = silentLog, through } = options;
  // A server that joined later waits to be dialled, or uses the addresses in its log.
  const servers = founders.length === 0 ? {} : options.servers;
  const listen = options.listen ?? options.servers[id] ?? "";
  const limits = { maxRequestBytes: requestBytes(commandCharactersOf(options)) };
  const common = { id, clusterId, listen, servers, tls, onMessage, log, limits };
  return await TcpTransport.open({
    ...common,
    founders,
    restoredFrom,
    admission: host.admission,
    isOutsider: (server) => host.isOutsider(server),
    describeSelf: () => ({
      whyUnfitToLead: host.whyUnfitToLead,
      isBacklogFull: host.isBacklogFull,
      wrappers: options.machine.snapshotWrappers ?? [],
      report: host.report,
    }),
    onPreVote: onMessage,
    ...(through === undefined ? {} : { through }),
    receiveSnapshot: snapshots.receive?.bind(snapshots),
  });
}
