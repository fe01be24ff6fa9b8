/**
 * The actions that a certificate may take. The proof makes any behavior of them safe. But an action
 * that is too generous could explain a faulty program's lines by a safe run that never happened. So
 * review this table as strictly as the spec.
 */

/**
 * The sort of an argument. A certificate gives a message as the number of the step that sent it. It
 * gives no command: each new entry gets a new one, and the lines show what that stands for.
 */
export type Sort = "server" | "servers" | "number" | "boolean" | "message" | "command";

export interface Action {
  /** The arguments after the server. */
  readonly sorts: readonly Sort[];
  readonly sends?: true;
  /**
   * - recovering: only after a restart, until a line has shown the term and the vote again.
   * - lineHasLog: only inside a line that shows the end of the log. Elsewhere, a candidate that has
   *   lost entries would pass as one that claims less than it has.
   */
  readonly only?: "recovering" | "lineHasLog";
}

/** `Apply` is missing, because the kernel takes it itself where a line shows it. */
export const ACTIONS = new Map<unknown, Action>([
  // Elections
  ["RaiseTerm", { sorts: ["number"] }],
  ["RecordVote", { sorts: ["server"] }],
  ["Campaign", { sorts: [] }],
  ["AskForVote", { sorts: ["server"], sends: true }],
  ["AskForVoteWith", { sorts: ["server", "number", "number"], sends: true, only: "lineHasLog" }],
  ["GrantVote", { sorts: ["message"], sends: true }],
  ["CountVote", { sorts: ["message"] }],
  ["Lead", { sorts: [] }],
  ["StepDown", { sorts: [] }],
  ["Resume", { sorts: [] }],
  // A leader
  ["Propose", { sorts: ["command"] }],
  ["ChangeConfiguration", { sorts: ["command", "servers", "servers"] }],
  ["SendEntries", { sorts: ["server", "number", "number", "number"], sends: true }],
  ["CountAck", { sorts: ["message"] }],
  ["Commit", { sorts: ["number"] }],
  ["CommitOnAll", { sorts: ["number"] }],
  // A follower
  ["Agree", { sorts: ["message", "number"] }],
  ["Release", { sorts: ["message", "number"] }],
  ["Drop", { sorts: ["number"] }],
  ["Take", { sorts: ["message"] }],
  ["Acknowledge", { sorts: ["server", "number"], sends: true }],
  ["LearnCommit", { sorts: ["message", "number"] }],
  // Snapshots
  ["SendSnapshot", { sorts: ["server", "number", "boolean"], sends: true }],
  ["MatchCommit", { sorts: ["message"] }],
  ["ReleaseBySnapshot", { sorts: ["message", "number"] }],
  ["InstallSnapshot", { sorts: ["message"] }],
  // Restarts
  ["StoreLog", { sorts: [], sends: true }],
  ["RecoverLog", { sorts: ["message"], only: "recovering" }],
  ["TakeBack", { sorts: ["number", "number"], only: "recovering" }],
]);
