/**
 * The form of a question whose answer is TLA+, and the parts from which criteria.ts builds them.
 * `textsOf` in check-definition.ts turns these texts into a module and a configuration.
 *
 * Every name that they define must end in `_`. The checker hides such variables from the reader,
 * and removes the `_` from the names of actions. So the reader sees `ClientWrites_` as
 * `ClientWrites`.
 */

import type { Knowledge } from "./knowledge.ts";
import type { Fault } from "./verdict.ts";

/** One thing that must hold, in each of some small models. */
export type Criterion = {
  readonly fault: Fault;
  /** The `CONSTANTS` of each model, as `Name = value` with one space between two. */
  readonly models: readonly string[];
  /** The lines of a configuration that give the states. */
  readonly steps: string;
  /** Whether the steps only serve to make states, so that the reader sees only the last one. */
  readonly isStateOnly?: boolean;
  /** Whether the first state is built directly, so that the design may never reach it. */
  readonly isMadeUp?: boolean;
  /** What only this criterion needs, before the definitions of its question. */
  readonly definitions?: string;
  /** The message for a right answer. It claims no more than the models show. */
  readonly checked: string;
} & (
  | {
      /** Their names, with one space between two. */
      readonly invariants: string;
      /** The message for a wrong answer. By default, that the invariant is violated. */
      readonly says?: string;
    }
  | { readonly property: string; readonly says: string }
  | {
      /** A set of tuples that must be empty in every state. */
      readonly cases: string;
      /** Describes one of them: $1 stands for its first element, and so on. */
      readonly says: string;
    }
);

export interface Question {
  /** The operator that the reader defines, with its parameters: `IsNew(r)`. */
  readonly head: string;
  /** Whether it gives a number, and not TRUE or FALSE. */
  readonly isNumber?: boolean;
  /** What the answer may read. Null for an action, which is compared step by step. */
  readonly knowledge: Knowledge | null;
  /** TLA+ that all its criteria can use. */
  readonly definitions?: string;
  readonly criteria: readonly Criterion[];
}

/** The name of the operator that the reader defines. */
export const nameOf = ({ head }: Question): string => head.replace(/\(.*/, "");

/** The constant `Server`, with this many servers. */
export const servers = (count: number): string =>
  `Server = {${Array.from({ length: count }, (_, index) => `s${index + 1}`).join(", ")}}`;

/** `S_` lists the `N_` servers, and `First_(k)` is the set of the first k. It needs no Sequences. */
export const SERVER_LIST = String.raw`
Join_(a_, b_) == LET n_ == Cardinality(DOMAIN a_)
                 IN  [k_ \in 1..(n_ + Cardinality(DOMAIN b_)) |-> IF k_ <= n_ THEN a_[k_] ELSE b_[k_ - n_]]
RECURSIVE List_(_)
List_(set_) == IF set_ = {} THEN <<>>
               ELSE LET one_ == CHOOSE s_ \in set_ : TRUE IN Join_(<<one_>>, List_(set_ \ {one_}))
S_ == List_(Server)
N_ == Cardinality(Server)
First_(n_) == {S_[k_] : k_ \in 1..n_}`;

/** The constants of a design with logs. */
export const logs = (count: number, terms: number, entries: number): string =>
  `${servers(count)} MaxTerm = ${terms} MaxLen = ${entries}`;

/** The constants of a design with one value. */
export const copies = (count: number): string => `${servers(count)} Value = {red, blue}`;

/**
 * A view that merges states which differ only in the names of the servers. It counts the servers
 * that are alike, which is much faster than a symmetry. No value may name a server.
 */
export const alike = (ofServer: string, rest: string): string => String.raw`
Alike_ == LET of_ == [s_ \in Server |-> <<${ofServer}>>]
          IN  <<${rest}, {<<of_[s_], Cardinality({t_ \in Server : of_[t_] = of_[s_]})>> : s_ \in Server}>>`;
