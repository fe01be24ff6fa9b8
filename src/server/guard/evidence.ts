/** What a server's folder remembers of its state machine: the field `machine` of `server.json`. */
import { randomBytes } from "node:crypto";
import type { Index } from "../../core/index.ts";
import { StateMachineFault } from "../host/machine-calls.ts";
import type { Fingerprint } from "../machine/fingerprint.ts";

/** What the server cannot tell: whether a state is unused, or whether it is the restored one. */
export type Question = "unused" | "restored";

/** A folder of an earlier release has none of these, and gains them as it runs. */
export interface Evidence {
  /** Two snapshots have differed, so `snapshot` is no stub. */
  readonly hasRealSnapshots?: true;
  /** A `restore` has changed the snapshot, so it is no stub. */
  readonly hasRealRestore?: true;
  /** The snapshot before the first command. */
  readonly initial?: Fingerprint;
  /** The digests of the first answers. They show a used state while the snapshots show nothing. */
  readonly answers?: Readonly<Record<Index, string>> | undefined;
  /** The digests of two texts with the same state: a stored one, and the snapshot after its `restore`. */
  readonly restored?: { readonly stored: string; readonly shown: string };
  /** The question that has stopped the server, and the code with which one start may answer it. */
  readonly asked?: { readonly question: Question; readonly code: string } | undefined;
}

/** Where the evidence is kept. */
export interface EvidenceFile {
  readonly evidence: Evidence;
  /** Resolves when it is durable. */
  saveEvidence(evidence: Evidence): Promise<void>;
}

const CODE_BYTES = 4;

/** The evidence of one start, and that start's option `acceptStateOnce`. */
export class EvidenceKeeper {
  #known: Evidence;
  #saved: Evidence;
  #saving: Promise<void> = Promise.resolve();
  readonly #file: EvidenceFile;
  readonly #accepted: Question | null;

  constructor(file: EvidenceFile, code: string | undefined) {
    this.#file = file;
    this.#saved = file.evidence;
    this.#known = file.evidence;
    const { asked } = file.evidence;
    this.#accepted = asked !== undefined && asked.code === code ? asked.question : null;
    // The start saves this before its first command. So an option that stays in the program does nothing.
    if (this.#accepted !== null) this.add({ asked: undefined });
  }

  get known(): Evidence {
    return this.#known;
  }

  /** Whether the user has answered this question for this start. */
  isAccepted(question: Question): boolean {
    return this.#accepted === question;
  }

  /** Adds facts. They are durable after the next `save`. */
  add(facts: Evidence): void {
    this.#known = { ...this.#known, ...facts };
  }

  /** Resolves when all facts so far are durable. It writes only if one is new. */
  save(): Promise<void> {
    this.#saving = this.#saving.then(async () => {
      const known = this.#known;
      if (JSON.stringify(known) !== JSON.stringify(this.#saved))
        await this.#file.saveEvidence(known);
      this.#saved = known;
    });
    return this.#saving;
  }

  /** Resolves when no write is under way. */
  async close(): Promise<void> {
    await this.#saving.catch(() => {});
  }

  /**
   * Rejects with a StateMachineFault that ends with the option for one start. A supervisor may
   * repeat the start many times, so the code stays until it is used.
   *
   * @param advice what the server has seen, and what to do first
   * @param unless when the option is right
   */
  async ask(question: Question, advice: string, unless: string): Promise<never> {
    const { asked } = this.#known;
    const code =
      asked?.question === question ? asked.code : randomBytes(CODE_BYTES).toString("hex");
    this.add({ asked: { question, code } });
    await this.save();
    throw new StateMachineFault(
      `${advice} ${unless}, give startServer the option acceptStateOnce: "${code}". That code works for one start`,
    );
  }
}
