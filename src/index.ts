/** `lockstep-raft` as a library: a replicated server in a few lines, with a state machine of one's own. */

export type * from "./core-types.ts";
export { type AnyBackup, saveBackup } from "./server/backup/backup-file.ts";
export { type RecoverOptions, recoverCluster } from "./server/backup/recover.ts";
export { type Restored, type RestoreOptions, restoreBackup } from "./server/backup/restore.ts";
export {
  type AnswerTo,
  type BytesCursorStateMachine,
  BytesMachine,
  type BytesStateMachine,
  type Data,
} from "./server/bytes.ts";
export type { CallOptions } from "./server/call-options.ts";
export type { Abort } from "./server/client/abort.ts";
export {
  ClientError,
  type ClientErrorCode,
  type ClusterBackup,
  ClusterClient,
  type ClusterClientOptions,
  type CompareAndSetResult,
  type Executed,
  type OnceOptions,
  type ReadOptions,
  type SendOptions,
  SessionClient,
  type SessionClientOptions,
  StoreClient,
  type StoreClientOptions,
} from "./server/client/index.ts";
export type { ExecutedOperation } from "./server/client/store-client.ts";
export type { Backup } from "./server/host/backup.ts";
export { BrokenInvariant } from "./server/host/committed-entries.ts";
export { StateMachineFault } from "./server/host/machine-calls.ts";
export type { ChangeOptions } from "./server/members/carry-out.ts";
export {
  type ClusterMembers,
  type Member,
  type MemberChange,
  MembersError,
  type MembersProgress,
  type MembersStep,
  type MembersStepAnswer,
} from "./server/members/types.ts";
export type { Log, LogFields, LogLevel } from "./server/monitoring/log.ts";
export type { Metric, MetricSample } from "./server/monitoring/metrics.ts";
export { NodeServer, NoSuccessor } from "./server/node-server.ts";
export type {
  HandoverAnswer,
  Outcome,
  RunningServer,
  ServerEvent,
  ServerStatus,
} from "./server/running-server.ts";
export { SessionMachine } from "./server/session-machine.ts";
export type {
  HostLimits,
  NodeServerOptions,
  Timing,
  TlsOptions,
} from "./server/settings/options.ts";
export { AddressInUse, SettingError } from "./server/settings/settings.ts";
export { startServer } from "./server/start-server.ts";
export {
  type AnyStateMachine,
  type AsyncStateMachine,
  type CommandContext,
  type CursorStateMachine,
  KeyValueMachine,
  type KeyValueOptions,
  type ReplicatedStateMachine,
  type SessionLimits,
} from "./server/state-machine.ts";
export { openStorage } from "./server/storage/disk-storage.ts";
export type { Files, OpenFile } from "./server/storage/files.ts";
export { FolderInUse } from "./server/storage/folder-lock.ts";
export { nodeFiles } from "./server/storage/node-files.ts";
export type { Recovery } from "./server/storage/recover-folder.ts";
export {
  type Batch,
  type CarriedLines,
  type LogBase,
  LogDamage,
  type OpenedStorage,
  type Storage,
  type StorageOptions,
  type StoredState,
  type TraceLines,
} from "./server/storage/storage.ts";
export { Unfinished } from "./server/storage/unfinished.ts";
export { TraceNotResumable } from "./server/trace/trace-file.ts";
export type {
  LogEnd,
  Members,
  PeerState,
  PreVoteMessage,
  Transport,
} from "./server/transport/transport.ts";
export { NoLeader, type WaitOptions } from "./server/wait-for-leader.ts";
export type { Operation, StoreAnswer, StoreOptions } from "./store/index.ts";
