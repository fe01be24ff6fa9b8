/** The form of a rule for wire traces. */
import type { Reader } from "../../verdict/doubt.ts";

export interface WireRule extends Reader {
  /** The section of the Raft paper. */
  readonly section: string;
  readonly sentence: string;
  /** What a correct server does. */
  readonly instead: string;
  /** How a correct server looks as if it broke the rule. */
  readonly hint?: string;
}
