/**
 * The actions that a certificate may take. The proof shows that every behavior of them is safe. But
 * an action that allows too much could explain a faulty program's lines by a safe behavior that
 * never happened. So review this table as strictly as the spec.
 */

/**
 * The type of an argument. A certificate gives a message as the number of the step that sent it. It
 * gives no command: each new entry gets a fresh number, and the lines log the real command. It may
 * leave out `sets`, a list of sets of servers, if there are none.
 */
export type Sort = "server" | "servers" | "sets" | "number" | "boolean" | "message" | "command";

export interface Action {
  /** The arguments after the server. */
  readonly sorts: readonly Sort[];
  readonly sends?: true;
  /**
   * - recovering: only after a restart, until a line has logged the term and the vote again.
   * - lineHasLog: only inside a line that logs the end of the log. Without that, a candidate that
   *   has lost entries would pass as one that claims less than it has.
   */
  readonly only?: "recovering" | "lineHasLog";
}

/** `Apply` is not listed, because the kernel itself takes it where a line logs it. */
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
  ["ChangeConfiguration", { sorts: ["command", "servers", "servers", "sets"] }],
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
