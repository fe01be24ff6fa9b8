/** Short traces with writes. Each has a safe design, and its unsafe twin. */
import type { Line } from "../../damage/correct-runs.ts";
import { change, EMPTY, entry, names, type Point, Script } from "../script.ts";

export const ALL_STORES = { stores: ["term", "vote", "entries", "snapshots"] };

const entriesOf = (terms: readonly number[]) => terms.map((term) => entry(term));

export class DiskScript extends Script {
  constructor(servers = "123", header: Line = {}) {
    super(servers, { ...ALL_STORES, ...header });
  }

  /** Each argument is one atomic write. */
  store(server: number, ...writes: readonly (Line | Line[])[]): this {
    for (const stored of writes) this.lines.push({ server: `n${server}`, stored });
    return this;
  }

  /** The request arrives, its receiver writes, and its reply arrives. */
  serve(request: Line, ...writes: readonly (Line | Line[])[]): this {
    this.receive(request);
    this.store(Number(request.to.slice(1)), ...writes);
    this.receive(this.agree(request));
    return this;
  }

  /** An election in the order of the book. */
  win(leader: number, voters: string, term: number, last = EMPTY): this {
    const ballot = { term, vote: `n${leader}` };
    this.store(leader, ballot);
    for (const voter of voters) this.serve(this.ask(leader, Number(voter), term, last), ballot);
    return this;
  }

  /** The leader stores entries of its term, and these followers do. */
  spread(leader: number, to: string, after: Point, terms: readonly number[]): this {
    const write = { first: after[0] + 1, terms };
    this.store(leader, write);
    for (const each of to)
      this.serve(this.append(leader, Number(each), terms[0] ?? 0, after, entriesOf(terms)), write);
    return this;
  }
}

const led = () => new DiskScript().win(1, "23", 1);

/** n1 has three entries of term 1, and the first is committed. n2 leads term 2, with a second entry of its own. */
function conflict(): DiskScript {
  const script = led().spread(1, "2", EMPTY, [1]).commit(1, 1, [1, 1]);
  script.spread(1, "", [1, 1], [1, 1]).win(2, "3", 2, [1, 1]);
  return script.spread(2, "", [1, 1], [2]);
}

/** The same, and then n2 has committed its entry and sends its snapshot to n1. */
function sendSnapshot(...writes: readonly Line[]): DiskScript {
  const script = conflict();
  script.serve(script.append(2, 3, 2, EMPTY, entriesOf([1, 2])), { first: 1, terms: [1, 2] });
  return script.serve(script.snapshot(2, 1, 2, [2, 2]), ...writes);
}

function replace(...writes: readonly (Line | Line[])[]): DiskScript {
  const script = conflict();
  return script.serve(script.append(2, 1, 2, EMPTY, entriesOf([1, 2])), TERM_2, ...writes);
}

/** n3 has not heard of term 1, and gets its entries. */
function sendToLate(...writes: readonly Line[]): DiskScript {
  const script = new DiskScript().win(1, "2", 1).spread(1, "", EMPTY, [1, 1]);
  return script.serve(script.append(1, 3, 1, EMPTY, entriesOf([1, 1])), ...writes);
}

const TERM_1 = { term: 1, vote: "" };
const TERM_2 = { term: 2, vote: "" };
const BOTH = { first: 1, terms: [1, 1] };
const SNAPSHOT = { snapshot: 2, snapshotTerm: 2 };
const voters = (digits: string) => ({ configuration: { voters: names(digits) } });

/** Four voters, and a committed entry of n1. */
const ofFour = () =>
  new DiskScript("1234", { votersChange: true })
    .win(1, "234", 1)
    .spread(1, "234", EMPTY, [1])
    .commit(1, 1, [1, 1]);

export interface Twin {
  /** What the unsafe twin breaks, or the assumption that it needs. */
  readonly fault: string;
  /** The assumption that the safe design needs. */
  readonly allow?: string;
  /** Whether spec/checker/WireDisks.tla leaves its case out. */
  readonly isOutsideModule?: true;
  write(isSafe: boolean): DiskScript;
}

export const TWINS: Readonly<Record<string, Twin>> = {
  "a vote waits for its write": {
    fault: "VoteIsStored",
    write(isSafe) {
      const script = new DiskScript().store(1, { term: 1, vote: "n1" });
      return script.serve(script.ask(1, 2, 1), TERM_1, ...(isSafe ? [{ vote: "n1" }] : []));
    },
  },
  "a winner stores its own vote only if it needs it": {
    fault: "VoteIsStored",
    write(isSafe) {
      const script = new DiskScript().store(1, { term: 1 });
      for (const voter of isSafe ? [2, 3] : [2])
        script.serve(script.ask(1, voter, 1), { term: 1, vote: "n1" });
      return script.spread(1, "2", EMPTY, [1]);
    },
  },
  "the term comes before the vote is cleared": {
    fault: "VoteIsStored",
    allow: "VoteWasAsked",
    write(isSafe) {
      const script = led().store(3, { term: 2, vote: "n3" });
      const writes = [{ term: 2 }, { vote: "" }];
      const ordered = isSafe ? writes : writes.toReversed();
      return script.serve(script.ask(3, 2, 2), ...ordered, { vote: "n3" });
    },
  },
  "the term of a vote is stored with its candidate": {
    fault: "VoteWasAsked",
    write(isSafe) {
      const script = led().store(2, { voteTerm: 1 }).store(3, { term: 2, vote: "n3" });
      const torn = isSafe ? [] : [{ voteTerm: 2 }];
      return script.serve(script.ask(3, 2, 2), { term: 2 }, ...torn, { voteTerm: 2, vote: "n3" });
    },
  },
  "a follower stores its leader as its vote": {
    fault: "VoteIsStored",
    write(isSafe) {
      const script = new DiskScript("12345").win(5, "4", 1).win(1, "23", 1);
      script.store(1, { first: 1, terms: [1] });
      const writes = [{ vote: isSafe ? "n1" : "" }, { first: 1, terms: [1] }];
      return script.serve(script.append(1, 4, 1, EMPTY, [entry(1)]), ...writes);
    },
  },
  "only a rejection leaves before its term is stored": {
    fault: "TermIsStored",
    write(isSafe) {
      const script = led().spread(1, "23", EMPTY, [1]).store(3, { term: 2, vote: "n3" });
      const request = script.receive(script.ask(3, 2, 2, [1, 1]));
      script.receive(isSafe ? script.reject(request) : script.agree(request));
      return isSafe ? script.restart(2).spread(1, "2", [1, 1], [1]) : script;
    },
  },
  "a candidate stores its term before it asks": {
    fault: "CampaignIsStored",
    write(isSafe) {
      const ballot = { term: 1, vote: "n1" };
      const script = new DiskScript().store(1, ...(isSafe ? [ballot] : []));
      return script
        .serve(script.ask(1, 2, 1), ballot)
        .store(1, ballot)
        .spread(1, "2", EMPTY, [1]);
    },
  },
  "a candidate that asks before its write does not lead before it": {
    fault: "TermIsStored",
    allow: "CampaignIsStored",
    write(isSafe) {
      const [script, ballot] = [new DiskScript(), { term: 1, vote: "n1" }];
      script.serve(script.ask(1, 2, 1), ballot).store(1, ...(isSafe ? [ballot] : []));
      return script.commit(1, 1, EMPTY);
    },
  },
  "such a candidate stores no later entry before a term, also after a restart": {
    fault: "TermIsStored",
    allow: "CampaignIsStored",
    write(isSafe) {
      const script = new DiskScript();
      script.ask(1, 2, 1);
      script.restart(1).win(2, "3", 2).spread(2, "", EMPTY, [2]);
      const writes = [TERM_2, { first: 1, terms: [2] }];
      const request = script.append(2, 1, 2, EMPTY, [entry(2)]);
      return script.serve(request, ...(isSafe ? writes : writes.toReversed()));
    },
  },
  "the term comes before its entries": {
    fault: "TermCoversLog",
    write: (isSafe) => (isSafe ? sendToLate(TERM_1, BOTH) : sendToLate(BOTH, TERM_1)),
  },
  "entries come before their term, and the reply waits for both": {
    fault: "TermIsStored",
    allow: "TermCoversLog",
    write: (isSafe) => sendToLate(BOTH, ...(isSafe ? [TERM_1] : [])),
  },
  "an acknowledgement waits for a write that is tried again": {
    fault: "EntryIsStored",
    write: (isSafe) => sendToLate(TERM_1, { first: 1, terms: [1] }, ...(isSafe ? [BOTH] : [])),
  },
  "entries are appended in their order": {
    fault: "LogHasNoGap",
    write(isSafe) {
      const writes = [1, 2].map((first) => ({ first, terms: [1] }));
      return sendToLate(TERM_1, ...(isSafe ? writes : writes.toReversed()));
    },
  },
  "a reply without an id names how much it has stored": {
    fault: "EntryIsStored",
    write(isSafe) {
      const script = led().spread(1, "", EMPTY, [1, 1]);
      const request = script.receive(script.append(1, 2, 1, EMPTY, entriesOf([1, 1])));
      script.store(2, { first: 1, terms: [1] });
      script.receive(script.agree(request, { id: undefined, matchIndex: isSafe ? 1 : 2 }));
      return script;
    },
  },
  "a leader sends entries while it writes them": {
    fault: "CommitIsStored",
    write(isSafe) {
      const script = led();
      for (const follower of isSafe ? [2, 3] : [2])
        script.serve(script.append(1, follower, 1, EMPTY, entriesOf([1, 1])), BOTH);
      return script.apply(1, 1, "set 1").store(1, BOTH);
    },
  },
  "a heartbeat succeeds from memory, and no leader counts it": {
    fault: "CommitIsStored",
    write(isSafe) {
      const script = led().spread(1, "", EMPTY, [1, 1]);
      const request = script.receive(script.append(1, 2, 1, EMPTY, entriesOf([1, 1])));
      script.serve(script.append(1, 2, 1, [2, 1])).store(2, BOTH);
      if (isSafe) script.receive(script.agree(request));
      return script.commit(1, 1, [2, 1]);
    },
  },
  "a deletion before the conflict is one write with the new entries": {
    fault: "EntryIsStored",
    write(isSafe) {
      const changes = [{ deleteFrom: 1 }, { first: 1, terms: [1, 2] }];
      return isSafe ? replace(changes) : replace(...changes);
    },
  },
  "old entries are deleted before new ones are appended": {
    fault: "LogHasNoOldTail",
    write: (isSafe) =>
      isSafe
        ? replace({ deleteFrom: 2 }, { first: 2, terms: [2] })
        : replace({ first: 2, terms: [2] }, { deleteFrom: 3 }),
  },
  "old entries are deleted from the end": {
    fault: "LogHasNoGap",
    write(isSafe) {
      const deletions = (isSafe ? [3, 2] : [2, 3]).map((it) => ({ deleteFrom: it, deleteTo: it }));
      return replace(...deletions, { first: 2, terms: [2] });
    },
  },
  "a reply is logged after a later leader has replaced its entries": {
    fault: "EntryIsStored",
    write(isSafe) {
      const script = new DiskScript("12345").win(1, "234", 1).spread(1, "3", EMPTY, [1]);
      script.spread(1, "", [1, 1], [1]);
      const old = script.receive(script.append(1, 2, 1, EMPTY, entriesOf([1, 1])));
      script.store(2, BOTH).win(3, "45", 2, [1, 1]).spread(3, "", [1, 1], [2]);
      script.receive(script.append(3, 2, 2, [1, 1], [entry(2)]));
      script.store(2, TERM_2, { deleteFrom: isSafe ? 2 : 1 }).agree(old);
      return script;
    },
  },
  "a snapshot is stored before its entries are cut": {
    fault: "EntryIsStored",
    write(isSafe) {
      const writes = [{ snapshot: 2, snapshotTerm: 1 }, { deleteTo: 2 }];
      const script = led().spread(1, "2", EMPTY, [1, 1]).commit(1, 1, [2, 1]);
      return script.store(1, ...(isSafe ? writes : writes.toReversed()));
    },
  },
  "a received snapshot is stored before the log is deleted": {
    fault: "EntryIsStored",
    write: (isSafe) =>
      isSafe
        ? sendSnapshot(TERM_2, SNAPSHOT, { deleteFrom: 1 })
        : sendSnapshot(TERM_2, { deleteFrom: 1 }, SNAPSHOT),
  },
  "the term comes before a snapshot": {
    fault: "TermIsStored",
    write: (isSafe) =>
      sendSnapshot(...(isSafe ? [TERM_2, SNAPSHOT] : [SNAPSHOT, TERM_2]), { deleteFrom: 1 }),
  },
  "a log that conflicts with a snapshot is deleted before the reply": {
    fault: "LogHasNoOldTail",
    write: (isSafe) => sendSnapshot(TERM_2, SNAPSHOT, isSafe ? { deleteFrom: 1 } : { deleteTo: 2 }),
  },
  "a learner's disk does not count": {
    fault: "CommitIsStored",
    write(isSafe) {
      const script = new DiskScript("1234", { voters: names("123") }).win(1, "23", 1);
      script.serve(script.append(1, 4, 1, EMPTY, entriesOf([1, 1])), TERM_1, BOTH);
      script.serve(script.append(1, isSafe ? 3 : 4, 1, EMPTY, entriesOf([1, 1])), BOTH);
      script.serve(script.append(1, 2, 1, EMPTY, entriesOf([1, 1])), BOTH);
      return script.commit(1, 1, [2, 1]);
    },
    isOutsideModule: true,
  },
  "a leader counts by a change of the voters that it has stored": {
    fault: "CommitIsStored",
    write(isSafe) {
      const [script, write] = [ofFour(), { first: 2, terms: [1], ...voters("123") }];
      script.serve(script.append(1, 2, 1, [1, 1], [change(1, "123")]), write);
      return script.store(1, ...(isSafe ? [write] : [])).commit(1, 1, [2, 1]);
    },
  },
  "a leader commits by a change of the voters that it has not yet sent": {
    fault: "CommitIsStored",
    allow: "hiddenChange",
    isOutsideModule: true,
    write(isSafe) {
      const [script, write] = [ofFour(), { first: 2, terms: [1] }];
      script.serve(script.append(1, 2, 1, [1, 1], [entry(1)]), write);
      const own = isSafe ? [write, { first: 3, terms: [1], ...voters("123") }] : [];
      return script.store(1, ...own).commit(1, 1, [2, 1]);
    },
  },
  "a leader is elected by a change only if its write has succeeded": {
    fault: "VotersAreStored",
    allow: "hiddenChange",
    write(isSafe) {
      // Before that, n1 has stored a change that keeps the voters.
      const script = ofFour().store(1, { first: 2, terms: [1], ...voters("1234") });
      for (const follower of [2, 3, 4])
        script.serve(script.append(1, follower, 1, [1, 1], [change(1, "1234")]), {
          first: 2,
          terms: [1],
          ...voters("1234"),
        });
      script.commit(1, 1, [2, 1]).store(1, { first: 3, terms: [1], ...(isSafe && voters("123")) });
      script.win(1, "2", 2, [3, 1]).store(1, { first: 4, terms: [2] });
      script.append(1, 2, 2, [3, 1], [entry(2)]);
      return script;
    },
  },
  "a snapshot is stored with the voters of its last entry": {
    fault: "SnapshotHasVoters",
    isOutsideModule: true,
    write: (isSafe) =>
      ofFour().store(1, { snapshot: 1, snapshotTerm: 1, ...voters(isSafe ? "1234" : "123") }),
  },
  "a killed process may not have logged its last write": {
    fault: "EntryIsStored",
    isOutsideModule: true,
    write(isSafe) {
      const script = led().spread(1, "", EMPTY, [1]);
      const request = script.receive(script.append(1, 2, 1, EMPTY, [entry(1)]));
      script.restart(2).store(2, { unlogged: true });
      script.serve(script.append(1, 2, 1, EMPTY, request.entries));
      // No request had brought the next entry before the kill.
      script.spread(1, "", [1, 1], [1]);
      const writes = isSafe ? [{ first: 2, terms: [1] }] : [];
      return script.serve(script.append(1, 2, 1, [1, 1], [entry(1)]), ...writes);
    },
  },
  "after a late start, a disk may have old entries, and no new ones": {
    fault: "EntryIsStored",
    isOutsideModule: true,
    write(isSafe) {
      const script = new DiskScript("123", { lateStart: true }).win(1, "2", 5, [7, 4]);
      script.win(1, "2", 6, [7, 4]).spread(1, "", [7, 4], [6]);
      const writes = isSafe ? [{ first: 8, terms: [6] }] : [];
      return script.serve(script.append(1, 2, 6, [7, 4], [entry(6)]), ...writes);
    },
  },
  "the first entry has index 0": {
    fault: "EntryIsStored",
    isOutsideModule: true,
    write(isSafe) {
      const script = new DiskScript("123", { firstIndex: 0 }).win(1, "2", 1, [-1, 0]);
      const write = { first: 0, terms: [1] };
      const request = script.store(1, write).append(1, 2, 1, [-1, 0], [entry(1)], -1);
      return script.serve(request, ...(isSafe ? [write] : []));
    },
  },
  "the entries of the start need no line": {
    fault: "EntryIsStored",
    isOutsideModule: true,
    write(isSafe) {
      const script = new DiskScript("123", { startIndex: 1 }).win(1, "2", 2, [1, 1]);
      const write = { first: 2, terms: [2] };
      const request = script.store(1, write).append(1, 2, 2, [1, 1], [entry(2)]);
      return script.serve(request, ...(isSafe ? [write] : []));
    },
  },
};

/** The lines with `seq`, so that a restart is no new process. */
export function numberLines([header = {}, ...lines]: readonly Line[]): Line[] {
  const counts = new Map<string, number>();
  const count = (server: string) => counts.set(server, (counts.get(server) ?? 0) + 1).get(server);
  return [
    header,
    ...lines.map((line) => ({ server: line.server, seq: count(line.server), ...line })),
  ];
}
