/**
 * The known failures that a run goes past, so that they do not hide others. Each has a name:
 *
 * - A safe design, or a rule in one handler, is waived as by `--allow`.
 * - An exception from one place stops its server, as a crash does.
 * - One kind of stall ends its phase without faults, and not the run.
 * - A property of progress on which no other relies is not demanded.
 * - If a failed write is ignored, no write fails.
 *
 * Each run also skips the demands of progress that the user allows, except `BASIC_DEMANDS`.
 *
 * A saved schedule may also name a whole rule, or the message of an exception from any place.
 */
import { type AllowedRule, isAllowable } from "../../../../../../trace-check/index.ts";
import { EXCEPTION, fitsPlace, nameException, nameMessage } from "../../protocol/exceptions.ts";
import { nameNarrowDemand, type Stall } from "./stall-causes.ts";

/** A server that throws again after each restart would keep its run from ending. */
const MAX_EXCEPTIONS = 20;

/** The cause of a restart that loses something only after a fault of the storage. */
export const IGNORES_FAILED_WRITE = "a failed write is ignored";

/** The other demands build on these. If one is allowed and missed, its run ends early. */
export const BASIC_DEMANDS = ["LeaderIsElected", "CommandsCommit", "FollowersCatchUp"];

/** The name by which a run skips one kind of stall. */
export function nameStallCase(property: string, stall: string): string {
  return `${property}@${stall}`;
}

/** Whether a server may stop in any call. Its calls cannot be sent in batches then. */
export function skipsExceptions(names: readonly string[] | undefined): boolean {
  return names?.some((name) => name.startsWith(EXCEPTION)) === true;
}

/** Those of these names that `--allow` takes. */
export function listRules(names: readonly string[] = []): readonly string[] {
  return names.filter(isAllowable);
}

/**
 * What one run may skip, and what it has skipped.
 *
 * For example, an exception ends most runs of `--keep-going`, so later runs get its name as a skip.
 * There the server that throws only stops, and the run may reach a second bug. A skip is the
 * search's own choice, and follows a failure. An allowed name comes from the user.
 */
export class Skips {
  readonly #names: readonly string[];
  /** The user's names. */
  readonly allow: readonly string[];
  readonly #exceptions: string[] = [];
  readonly #checks = new Set<string>();
  readonly #demands = new Set<string>();

  constructor(names: readonly string[] = [], allow: readonly string[] = []) {
    this.#names = names;
    this.allow = allow;
  }

  has(name: string): boolean {
    if (this.#names.includes(name)) return true;
    return this.isAllowed(name) && !isAllowable(name) && !BASIC_DEMANDS.includes(name);
  }

  isAllowed(name: string): boolean {
    return this.allow.includes(name);
  }

  /** Whether the user allows a demand to be missed in this way. It is still made. */
  allowsStall(property: string, stall: Stall): boolean {
    const name = nameNarrowDemand(property, stall);
    return name !== undefined && this.isAllowed(name);
  }

  /** The user's name for the place of this exception, if it has one. */
  findAllowedPlace(explanation: string): string | undefined {
    return this.allow.find((name) => fitsPlace(name, explanation));
  }

  /** Whether some kind of stall of this property is skipped. */
  hasStallOf(property: string): boolean {
    return this.#names.some((name) => name.startsWith(nameStallCase(property, "")));
  }

  /** Whether the run goes on after this exception. */
  skipException(explanation: string): boolean {
    const isKnown =
      this.#names.includes(nameException(explanation)) || this.has(nameMessage(explanation));
    if (!isKnown || this.#exceptions.length === MAX_EXCEPTIONS) return false;
    this.#exceptions.push(explanation);
    return true;
  }

  /** Whether a phase without faults leaves out this demand. */
  skipDemand(property: string): boolean {
    if (this.has(property)) this.#demands.add(property);
    return this.has(property);
  }

  /** Whether the run goes on although this check of a state has failed. */
  skipCheck(property: string): boolean {
    if (this.has(property)) this.#checks.add(property);
    return this.has(property);
  }

  /**
   * What a replay must skip to take the same course.
   *
   * @param ending whether the replay demands progress, and the explanation of its failure
   */
  listUsed(
    allowed: readonly AllowedRule[],
    ending: { heals: boolean; failure: string },
  ): readonly string[] {
    const others = this.#names.filter(
      (name) =>
        allowed.some(({ rule, count }) => rule === name && count > 0) ||
        (ending.heals && this.#demands.has(name)),
    );
    // An edit moves the lines. So a place is stored only if the failure has the same message.
    const exceptions = this.#exceptions.map((each) =>
      nameMessage(each) === nameMessage(ending.failure) ? nameException(each) : nameMessage(each),
    );
    return [...others, ...this.#checks, ...new Set(exceptions)];
  }
}
