/** What the lab checks besides the specification, from what the skeleton has observed. */
import type { Fields, Summary } from "../../../fuzz/targets/adapter/protocol/answer.ts";
import type {
  AdvisedViolation,
  ExtraChecker,
} from "../../../fuzz/targets/adapter/world/checks/extra-checker.ts";
import type { MoveRecord } from "../../../fuzz/targets/adapter/world/move-record.ts";
import { ServiceClients } from "../clients.ts";
import { checkApplied } from "./applied.ts";
import { causeOfException } from "./exception-causes.ts";
import { checkLuck, checkNotes } from "./luck.ts";
import { causeOfWrongRead } from "./read-causes.ts";
import { RepeatsChecker } from "./repeats.ts";
import { checkSaving } from "./saving.ts";
import { ServiceChecker } from "./service.ts";
import { checkTimer } from "./timers.ts";

/** The checker of one run. For a student's own adapter, it checks only the fields given. */
export class LabChecker implements ExtraChecker {
  readonly clients: ServiceClients | undefined;
  readonly causeOf: ExtraChecker["causeOf"] = (property, moves) =>
    causeOfException(property, moves, { hasService: this.#service !== undefined }) ??
    causeOfWrongRead(property, moves);
  readonly checkNotes: ExtraChecker["checkNotes"] = checkNotes;
  readonly #service: ServiceChecker | undefined;
  /**
   * By server and index: the commands that its log has or had, also those in its snapshot.
   * Undefined for an empty entry, and for one that the server has only got within a snapshot.
   */
  readonly #commands: (string | undefined)[][] = [];
  /** By server and index: the terms of the entries that its log has or had. */
  readonly #terms: number[][] = [];
  readonly #repeats = new RepeatsChecker();

  constructor({ hasService }: { hasService: boolean }) {
    this.clients = hasService ? new ServiceClients() : undefined;
    this.#service = this.clients && new ServiceChecker(this.clients);
  }

  /**
   * The first fault of a move. Several checks remember earlier moves, so each move must come here
   * once, in order.
   *
   * @param before the state of the server before the move
   * @param answer what the adapter has answered. Without `applied`, `timerReset` or
   * `sentBeforeSave`, the check of that field is skipped.
   */
  check(
    record: MoveRecord,
    before: Summary,
    answer: Fields,
    noted: readonly { readonly kind: string }[],
  ): AdvisedViolation | null {
    const { applied, timerReset: isReset, service, sentBeforeSave } = answer;
    const commands = this.#followLog(record);
    const terms = this.#followTerms(record);
    const seen = { applied: Array.isArray(applied) ? applied : [], commands };
    return (
      (applied === undefined ? null : checkApplied(record, before, seen)) ??
      (typeof isReset === "boolean" ? checkTimer(record, before, isReset) : null) ??
      this.#checkSent(record, sentBeforeSave) ??
      checkLuck(record, before, noted, terms) ??
      this.#service?.check(record, service, commands) ??
      null
    );
  }

  #checkSent(record: MoveRecord, sentBeforeSave: unknown): AdvisedViolation | null {
    const unsaved = Array.isArray(sentBeforeSave) ? checkSaving(record, sentBeforeSave) : null;
    return unsaved ?? this.#repeats.check(record);
  }

  /** Adds the entries that the move shows to the server's commands, and returns all of them. */
  #followLog({ host, log }: MoveRecord): readonly (string | undefined)[] {
    const commands = this.#commands[host.serverIndex] ?? [];
    this.#commands[host.serverIndex] = commands;
    log?.entries.forEach(({ command }, at) => {
      // The checker gives a command as JSON. The lab's commands need no escapes.
      commands[log.from + at] = command?.startsWith('"') ? command.slice(1, -1) : undefined;
    });
    return commands;
  }

  #followTerms({ host, log }: MoveRecord): readonly number[] {
    const terms = this.#terms[host.serverIndex] ?? [];
    this.#terms[host.serverIndex] = terms;
    log?.entries.forEach(({ term }, at) => {
      terms[log.from + at] = term ?? 0;
    });
    return terms;
  }
}
