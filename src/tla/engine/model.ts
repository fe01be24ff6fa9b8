/** What a search explores. */
import type { BuildCached } from "./cache/cached-spec.ts";
import type { CompiledSpec } from "./spec.ts";
import type { ModelValue } from "./values.ts";

/** A spec with its constants, as a search takes it. */
export interface Model extends CompiledSpec {
  /** Compiles it again, with caches. Null if that is not possible. Without it, a search is slower. */
  readonly cached?: () => BuildCached | null;
  /** Whether it reads the level of a state, or a register: see tlc-get.ts. */
  readonly usesTlcGet?: boolean;
  /** All model values, by their index. */
  readonly modelValues?: readonly ModelValue[];
}
