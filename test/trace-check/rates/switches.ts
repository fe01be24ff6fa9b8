/** What varies between the generated runs. A number is the share of the runs with a switch, in 1,000. */

export const WORKLOADS = {
  five: 350,
  snapshots: 350,
  members: 350,
  retries: 350,
  equalCommands: 350,
  reads: 350,
};

export const DESIGNS = {
  noop: 600,
  preVote: 350,
  pipelining: 350,
  /** Entries reach the disk later, and their acknowledgements wait for that. */
  asyncWrites: 350,
  heartbeats: 350,
  applyThread: 350,
  sendThread: 350,
  /** The state machine survives a restart. */
  durableMachine: 350,
  forwarding: 350,
  sessions: 350,
  smallMessages: 350,
  /** A leader steps down if it hears no quorum. */
  stepsDown: 350,
  storedCommit: 350,
  /** Kudu: a follower may store only the first entries of a request, and report success. */
  partialAccept: 150,
  /** Tarantool: a server uses its term and its vote before it stores them, and sends only after. */
  volatileVote: 150,
  /** MicroRaft: of four servers, two commit and three elect. */
  evenQuorum: 150,
  /** MicroRaft: a follower sends the snapshot in the leader's place. */
  snapshotByFollower: 300,
  /** NATS: one index has several commands. */
  batches: 150,
};

/** Ways of logging that the manual allows. */
export const STYLES = {
  fileEach: 400,
  noIds: 250,
  noMatchIndex: 300,
  noApplied: 300,
  noClients: 250,
  digests: 300,
  /** The state machine gets the empty entries too. */
  appliesEmpty: 300,
  zeroBased: 150,
  encoded: 200,
  wrapped: 150,
  /** The servers have run before, and the trace has their initial states. */
  resumed: 150,
  /** A state has only the changed end of its log. */
  logChanges: 400,
  /** Kudu: each reply has the highest index that this leader has brought, also a rejection. */
  cumulativeMatch: 150,
  /** Kudu: an entry has the leader's time, and a type. */
  stampedEntries: 150,
  /** Tarantool: servers and roles are numbers, and 0 is no vote. */
  numbers: 150,
};

/** A run has at most one of these. Each comes with its mapping: see `names.ts`. */
export const NAMES = ["shortNames", "littleRaftNames", "kuduNames"] as const;

/** Logging that the manual advises against. It needs no certificate, but must not accuse. */
export const SLIPS = ["rotated", "askedUnwrapped", "appliedDecoded", "namesUnmapped"] as const;

/** "handler" has the whole state, "no-log" has only the log's end, and "no-state" has none. */
export const FORMATS = { wire: 3, handler: 3, "no-log": 1, "no-state": 1 };

export type Format = keyof typeof FORMATS;
export type Slip = (typeof SLIPS)[number];
export type Switch =
  keyof (typeof WORKLOADS & typeof DESIGNS & typeof STYLES) | (typeof NAMES)[number] | Slip;
export type Switches = Partial<Record<Switch, boolean>>;

/** Each bug, with the switches that it needs. */
export const BUGS = {
  votesTwice: {},
  voteNotStored: {},
  votesForAnyLog: {},
  comparesLengthOnly: {},
  countsOldVote: {},
  countsVoteTwice: { five: true },
  smallQuorum: {},
  commitsOldTerm: { noop: false, smallMessages: true },
  skipsPrevTerm: {},
  alwaysTruncates: {},
  commitsPastMatch: { smallMessages: true },
  acksBeforeDisk: { asyncWrites: true },
  matchIsOwnEnd: {},
  obeysOldLeader: {},
  swapsVoters: { members: true, five: true },
  appliesUncommitted: {},
  appliesOnlyLast: {},
  appliesAgainAfterRestart: { durableMachine: true },
  snapshotNotLoaded: { snapshots: true },
  snapshotAtCommit: { snapshots: true, applyThread: true },
  readsLocally: { reads: true },
  readsBeforeOwnCommit: { reads: true, noop: false },
  answersOnAppend: {},
  answersByIndex: {},
  dropsEqualCommand: { equalCommands: true, sessions: false },
} satisfies Record<string, Switches>;

export type Bug = keyof typeof BUGS;
