import type { Index, Message, Server, Term } from "../../core/index.ts";

/**
 * A leader has another entry than the one that this server committed at that index. Raft rules this out
 * (State Machine Safety, §5.4.3), so a server has lost data that it had acknowledged: its disk was restored
 * from an old copy, two servers have the same name, or there is a bug.
 */
export class BrokenInvariant extends Error {
  constructor(message: string) {
    super(message);
    this.name = "BrokenInvariant";
  }
}

/**
 * Checks a leader's message against the entries committed here, before the core receives it. The
 * check is in the host, not among the core's rules, so that a test can remove any of those rules.
 *
 * @throws BrokenInvariant
 */
export function assertKeepsCommitted(core: Server, message: Message): void {
  // The core rejects a message of an earlier term, whose sender may have had other entries.
  if (message.term < core.currentTerm) return;
  if (message.type === "InstallSnapshotRequest") {
    assertSame(core, message, message.lastIncludedIndex, message.lastIncludedTerm);
  }
  if (message.type !== "AppendEntriesRequest" || message.prevLogIndex > core.commitIndex) return;
  const { prevLogIndex, prevLogTerm, entries } = message;
  assertSame(core, message, prevLogIndex, prevLogTerm);
  const known = Math.min(entries.length, core.commitIndex - prevLogIndex);
  for (let offset = 0; offset < known; offset++) {
    assertSame(core, message, prevLogIndex + offset + 1, entries[offset]?.term ?? 0);
  }
}

/** Throws if this server has committed an entry at `index` whose term is not `sent`. */
function assertSame(core: Server, { from, term }: Message, index: Index, sent: Term): void {
  // Inside the snapshot, only the term of the last entry is known.
  if (index < core.snapshotIndex || index > core.commitIndex) return;
  const committed = core.log.termAt(index);
  if (committed === sent) return;
  throw new BrokenInvariant(
    `server ${from}, which leads term ${term}, has an entry of term ${sent} at index ${index}, where server ${core.id} has committed one of term ${committed}. ` +
      "A committed entry never changes: one of the servers has lost data or runs on another server's folder. " +
      "Keep the folders of all servers, and find out which one is wrong before you start this one again.",
  );
}
