import { lacksDescriptors } from "../storage/folder-watch.ts";
import { CALL_MILLISECONDS } from "./last-call.ts";
import type { HostParts } from "./parts.ts";

/** A repair may fail once, as when its draft is removed too. A stop does not try for ever. */
const MAX_REPAIRS = 3;

const POLL_MILLISECONDS = 5;

/** How often a stop looks at its files while the process has no free descriptor. */
const MAX_LOOKS = 200;

interface LastRepairOptions {
  readonly parts: Pick<HostParts, "compaction" | "persistence" | "turns">;
  /** Looks for lost files. A lost snapshot is reported to the compaction. */
  checkFolder(): Promise<void>;
  schedule(): void;
  hasFailed(): boolean;
}

/**
 * Replaces a lost or damaged snapshot before a stop, because memory may have the only copy of the
 * state.
 *
 * @returns an error if the folder stays without its snapshot, otherwise null
 */
export async function repairBeforeStop(options: LastRepairOptions): Promise<Error | null> {
  const { compaction, persistence, turns } = options.parts;
  for (let repairs = 0; !options.hasFailed(); repairs++) {
    // Read before `hurry`, which clears it.
    const { failure } = compaction;
    compaction.hurry();
    const error = await lookForLoss(options);
    if (!compaction.needsRepair) return error;
    if (repairs === MAX_REPAIRS) return notRepaired(failure ?? "each new snapshot was lost too");
    while (compaction.needsRepair && compaction.failure === null && !options.hasFailed()) {
      const reason = turns.overdue(CALL_MILLISECONDS) ?? turns.silentCursor(CALL_MILLISECONDS);
      if (reason !== null) return notRepaired(reason);
      options.schedule();
      await pause();
    }
    // The new snapshot counts only when the log names it.
    await persistence.idle();
  }
  return null;
}

/** A lost snapshot then shows in `needsRepair`. Returns an error if the files could not be read. */
async function lookForLoss({ parts, checkFolder }: LastRepairOptions): Promise<Error | null> {
  for (let looks = 1; ; looks++) {
    try {
      await checkFolder();
      if (!parts.compaction.needsRepair) await parts.compaction.verify();
      return null;
    } catch (error) {
      // A lack of file descriptors says nothing about the files and may pass, so only that is
      // retried.
      if (!lacksDescriptors(error) || looks === MAX_LOOKS) return notVerified(error as Error);
    }
    await pause();
  }
}

/** The error of a stop that could not read its files. Only a lack of descriptors needs explaining. */
export function notVerified(error: Error): Error {
  if (!lacksDescriptors(error)) return error;
  return new Error(
    `the files could not be verified before the stop: ${error.message}. ` +
      "Raise the limit of open files (ulimit -n), and start the server again: it checks its folder.",
  );
}

function pause(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, POLL_MILLISECONDS));
}

function notRepaired(reason: string): Error {
  return new Error(
    `the snapshot is damaged or missing, and no new one could be written before the stop: ${reason}. ` +
      "This server cannot start from its folder. Replace it, or restore a backup if it was the only server.",
  );
}
