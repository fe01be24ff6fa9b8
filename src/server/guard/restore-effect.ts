/** A `restore` that does nothing would lose each command of the snapshot. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Index } from "../../core/index.ts";
import { type Fingerprint, NO_TEXT } from "../machine/fingerprint.ts";
import type { Evidence, EvidenceKeeper } from "./evidence.ts";
import type { Subject } from "./subject.ts";

/** One call of `restore`. */
export interface Restoring {
  readonly index: Index;
  /** Whether the object may have applied later entries before this start. */
  readonly mayBeAhead: boolean;
  restore(): Promise<void>;
}

/** What the snapshots around a `restore` have shown. A change that the user has accepted counts too. */
export type Effect = "changed" | "sameText" | "unknown";

/** Long enough for a time in a snapshot to change. */
const CLOCK_MILLISECONDS = 2;

/** Restores. Rejects with a StateMachineFault if the state is unchanged, and unlike the stored text. */
export async function restoreWithEffect(
  subject: Subject,
  keeper: EvidenceKeeper,
  { index, mayBeAhead, restore }: Restoring,
): Promise<Effect> {
  // An object that skips known indexes may rightly keep a later state. It must not stay empty.
  const maySkip = subject.isReusable && mayBeAhead;
  const before = maySkip ? keeper.known.initial : await subject.look();
  const stored = await findRestoredText(subject, restore);
  if (before === undefined) return "unknown";

  const after = await subject.look({ maxLength: before.length });
  if (after === NO_TEXT) return "unknown";
  const isStoredText = after.digest === stored.digest;
  if (isStoredText && after.digest === before.digest) return "sameText";

  const isUnchanged = !isStoredText && (await isSameState(subject, { before, after, stored }));
  if (isUnchanged && isKnownEqual(keeper.known, stored, after)) return "unknown";
  if (isUnchanged && !keeper.isAccepted("restored")) await askAboutRestore(keeper, index);
  // The next start may find this very state, and then sees no change.
  if (!isStoredText && (isUnchanged || !maySkip))
    keeper.add({ restored: { stored: stored.digest, shown: after.digest } });
  if (maySkip) return "unknown";
  if (!isUnchanged) keeper.add({ hasRealRestore: true });
  return "changed";
}

/** Whether an earlier start has shown that these two texts can be of one state. */
function isKnownEqual(known: Evidence, stored: Fingerprint, after: Fingerprint): boolean {
  if (known.restored?.stored === stored.digest && known.restored.shown === after.digest)
    return true;
  // A Map or a table may have another order. A stub would leave that too, but this is none.
  return (
    known.hasRealRestore === true && after.length === stored.length && after.sum === stored.sum
  );
}

/** The text that the user's object has got, without the parts of its wrappers. */
async function findRestoredText({ sightings }: Subject, restore: () => Promise<void>) {
  let stored = NO_TEXT;
  sightings.onRestored = (text) => {
    stored = text;
  };
  try {
    await restore();
  } finally {
    sightings.onRestored = null;
  }
  return stored;
}

/** A snapshot with a time or a random id never repeats. Then only its length shows a change. */
async function isSameState(
  subject: Subject,
  { before, after, stored }: Record<"before" | "after" | "stored", Fingerprint>,
): Promise<boolean> {
  if (after.digest === before.digest) return true;
  if (after.length !== before.length || after.length === stored.length) return false;
  await sleep(CLOCK_MILLISECONDS);
  const again = await subject.look({ maxLength: after.length });
  return again.length === after.length && again.digest !== after.digest;
}

function askAboutRestore(keeper: EvidenceKeeper, index: Index): Promise<never> {
  return keeper.ask(
    "restored",
    `the state machine's restore has not changed the state, and that is unlike the snapshot up to index ${index}. Nothing is lost. ` +
      "Let restore replace the state, and let snapshot return it: one of them may be a stub.",
    "If the state is that of the snapshot, and only its text has changed",
  );
}
