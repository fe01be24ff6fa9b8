import type { Index } from "../../core/index.ts";
import type { MachineTurns } from "../host/machine-turns.ts";
import type { ServedMachine } from "../state-machine.ts";
import { type EvidenceFile, EvidenceKeeper } from "./evidence.ts";
import { type Restoring, restoreWithEffect } from "./restore-effect.ts";
import { Subject } from "./subject.ts";
import {
  describeReuse,
  findPlainReuse,
  findShownReuse,
  findUser,
  isShared,
  noteUser,
  type Reuse,
  type User,
} from "./used-object.ts";
import {
  askAboutAnswer,
  assertInitial,
  hasStoredAnswer,
  isOtherAnswer,
  keepAnswer,
} from "./used-state.ts";

interface GuardOptions {
  readonly machine: ServedMachine;
  readonly file: EvidenceFile;
  readonly acceptStateOnce?: string | undefined;
  readonly snapshotBytes: number;
}

/** What the guard needs of a running server. */
interface GuardedHost extends User {
  readonly turns: MachineTurns;
  /** Whether the state machine of another server has shown real snapshots. */
  hasPeerShown(): boolean;
  onFailure(error: unknown): void;
}

/** The log stays in memory. So a user who sets such a limit means never to take a snapshot. */
const NO_SNAPSHOTS_BYTES = 1_000_000_000;

/** A snapshot of at most this length costs about as much as a command, unless it is async. */
const CHEAP_LENGTH = 1024;

/**
 * Keeps three mistakes of a program from losing or repeating writes: a stub of `snapshot`, a stub
 * of `restore`, and a used state. It goes by what the state machine has shown, and stores that in
 * the folder.
 */
export class MachineGuard {
  readonly #subject: Subject;
  readonly #keeper: EvidenceKeeper;
  readonly #wantsNoSnapshots: boolean;
  /** The server that had used the object last when this one started. */
  readonly #earlierUser: User | undefined;
  #host: GuardedHost | null = null;
  /** Why the object must not get the first command. A snapshot of the leader would make it usable. */
  #reuse: Reuse | null = null;
  /** Whether the log had no command at the start. */
  #isLogNew = false;
  #hasBegun = false;
  /** Whether the state machine applies the log from its first entry. */
  #isFromFirstEntry = true;
  #hasShownRestore = false;
  /** Whether the object has given the very text that the leader has sent. */
  #hasLeadersText = false;
  #commands = 0;
  /** The count of commands at which the next snapshot is compared with the first one. */
  #nextLook = 1;

  constructor({ machine, file, acceptStateOnce, snapshotBytes }: GuardOptions) {
    this.#subject = new Subject(machine);
    this.#keeper = new EvidenceKeeper(file, acceptStateOnce);
    this.#wantsNoSnapshots = snapshotBytes >= NO_SNAPSHOTS_BYTES;
    this.#earlierUser = findUser(this.#subject);
    if (this.#keeper.isAccepted("unused")) this.#keeper.add({ answers: undefined });
  }

  /** Whether the state machine has shown that its `snapshot` is no stub, now or before a restart. */
  get hasShownSnapshots(): boolean {
    return (
      this.#subject.sightings.haveDiffered ||
      this.#keeper.known.hasRealSnapshots === true ||
      (this.#hasLeadersText && this.#host?.hasPeerShown() === true)
    );
  }

  /** Whether the snapshot that was just read may be a stub. It must then not stand for the commands. */
  suspectsStub(): boolean {
    this.#keepShown();
    return this.#commands > 0 && !this.#trustsSnapshots;
  }

  /** For a start without a snapshot. Rejects with a StateMachineFault if a replay meets a used state. */
  async startFromFirstEntry({ hasCommands }: { readonly hasCommands: boolean }): Promise<void> {
    const subject = this.#subject;
    this.#isLogNew = !hasCommands;
    this.#reuse = findPlainReuse(subject);
    const needsLook = this.#reuse === null && !subject.isReusable;
    const now = needsLook ? await subject.look({ needsRightType: !this.#wantsNoSnapshots }) : null;
    if (now !== null) this.#reuse = findShownReuse(subject, now);
    if (hasCommands && this.#reuse !== null) throw describeReuse(this.#reuse);

    if (now !== null && this.#reuse === null && !subject.isOurStore) {
      if (hasCommands) await assertInitial(this.#keeper, now);
      this.#keeper.add({ initial: now });
    }
    await this.#keeper.save();
  }

  /** For a start from a snapshot. Rejects with a StateMachineFault if `restore` has no effect. */
  async startFromSnapshot(
    restoring: Omit<Restoring, "mayBeAhead">,
    { hasCommands }: { readonly hasCommands: boolean },
  ): Promise<void> {
    if (isShared(this.#subject)) throw describeReuse("shared");
    // A restored backup has no first snapshot to compare with, and no later command to be ahead by.
    const mayBeAhead = hasCommands || this.#keeper.known.initial !== undefined;
    await this.#restore({ ...restoring, mayBeAhead });
  }

  /** The server runs from now on. Throws a StateMachineFault if another one runs its restored object. */
  attach(host: GuardedHost): void {
    this.#host = host;
    // Two servers that start at the same time have both passed this check before their `restore`.
    if (!this.#isFromFirstEntry) this.#begin();
  }

  /** The same as `startFromSnapshot`, for a snapshot of the leader. */
  async install(restoring: Restoring): Promise<void> {
    this.#reuse = null;
    this.#isFromFirstEntry = false;
    this.#begin();
    this.#hasLeadersText = (await this.#restore(restoring)) === "sameText";
  }

  /** Called before each command. The state machine may be busy afterwards. */
  prepare(index: Index): void {
    if (this.#hasBegun) return;
    this.#begin();
    // Any other object has had this look at the start, because its first command depends on it.
    if (!this.#subject.isReusable || this.#subject.mayBeEmpty) return;
    if (this.#subject.sightings.first === null) this.#look(index, () => this.#keepInitial());
    else this.#keepInitial();
  }

  /** Whether the guard needs the answer to this entry, even if no client waits for it. */
  awaits(index: Index): boolean {
    return this.#comparesAnswers && hasStoredAnswer(this.#keeper, index);
  }

  /**
   * The user's object has executed a command. It may be busy afterwards.
   *
   * @param answer null if nobody has waited for it
   */
  noteCommand(index: Index, answer: string | null): void {
    this.#subject.sightings.isUsed = true;
    this.#commands++;
    if (this.#trustsSnapshots) return;

    if (answer !== null && this.#comparesAnswers) this.#compareAnswer(index, answer);
    if (this.#commands >= this.#nextLook) this.#look(index, () => this.#keepShown());
  }

  /** Resolves when no write of the evidence is under way. */
  close(): Promise<void> {
    return this.#keeper.close();
  }

  get #trustsSnapshots(): boolean {
    return this.#subject.mayBeEmpty || this.hasShownSnapshots;
  }

  get #comparesAnswers(): boolean {
    return this.#isFromFirstEntry && !this.#subject.isReusable && !this.#trustsSnapshots;
  }

  /** This server is about to change the object for the first time. */
  #begin(): void {
    if (this.#hasBegun || this.#host === null) return;
    const subject = this.#subject;
    const wasTaken = findUser(subject) !== this.#earlierUser && !subject.isReusable;
    const reuse = wasTaken ? "shared" : this.#reuse;
    if (reuse !== null && (this.#isFromFirstEntry || isShared(subject))) throw describeReuse(reuse);
    this.#hasBegun = true;
    noteUser(subject, this.#host);
  }

  async #restore(restoring: Restoring) {
    const subject = this.#subject;
    const restore = (): Promise<void> => {
      subject.sightings.isUsed = true;
      return restoring.restore();
    };
    this.#isFromFirstEntry = false;
    const hasOptedOut = subject.isReusable && subject.mayBeEmpty;
    const needsNoCheck = hasOptedOut || subject.isOurStore || this.#hasShownRestore;
    const effect = needsNoCheck
      ? await restore()
      : await restoreWithEffect(subject, this.#keeper, { ...restoring, restore });
    this.#hasShownRestore ||= effect === "changed";
    this.#addShown();
    await this.#keeper.save();
    return effect;
  }

  #compareAnswer(index: Index, answer: string): void {
    const keeper = this.#keeper;
    if (!hasStoredAnswer(keeper, index)) {
      if (keepAnswer(keeper, index, answer)) this.#saveBeside();
    } else if (isOtherAnswer(keeper, index, answer)) {
      this.#host?.turns.inspect(index, () => askAboutAnswer(keeper, index));
    }
  }

  /** Commands go on beside a stable cursor. While one is open, the look waits for a later command. */
  #look(index: Index, onSeen: () => void): void {
    const turns = this.#host?.turns;
    if (turns?.isFree !== true || turns.isClosed) return;

    const { first } = this.#subject.sightings;
    const look = () => {
      const seen = this.#subject.look({ maxLength: first?.length });
      // A queue may be empty again after its next command, so a cheap look follows each one.
      const isCheap = !(seen instanceof Promise) && seen.length <= CHEAP_LENGTH;
      const pause = isCheap && !this.#wantsNoSnapshots ? 1 : Math.ceil(this.#commands / 2);
      this.#nextLook = this.#commands + pause;
      return seen;
    };
    turns.run("snapshot", index, look, onSeen);
  }

  #keepInitial(): void {
    const { first, isFirstInitial } = this.#subject.sightings;
    if (!this.#isLogNew || !isFirstInitial || first === null) return;
    this.#keeper.add({ initial: first });
    this.#saveBeside();
  }

  /** Returns whether that is news. */
  #addShown(): boolean {
    if (this.#keeper.known.hasRealSnapshots === true || !this.hasShownSnapshots) return false;
    this.#keeper.add({ hasRealSnapshots: true, answers: undefined });
    return true;
  }

  #keepShown(): void {
    if (this.#addShown()) this.#saveBeside();
  }

  /** No command waits for this write: if a crash loses it, a replay shows the same again. */
  #saveBeside(): void {
    const host = this.#host;
    if (host?.isRunning()) this.#keeper.save().catch(host.onFailure);
  }
}
