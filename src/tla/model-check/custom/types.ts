import type { Configuration } from "../../compiler/configuration.ts";
import type { Model } from "../manifest.ts";

/** A release whose SafeRaft.tla is kept in spec/released. */
export type Release = "0.7.0" | "0.6.0" | "0.3.0";

/** A model that the manifest does not list, with all that is needed to run it. */
export interface CustomModel {
  readonly model: Model;
  /** As it was named on the command line: its configuration, its module or both. */
  readonly files: readonly string[];
  /** The folder of the module: TLC runs there. */
  readonly folder: string;
  /** Where other modules are looked for, after that folder: those of `--library`, then Lockstep's own. */
  readonly libraries: readonly string[];
  /** Jars with more modules. */
  readonly jars: readonly string[];
  /** The folders with the modules of those jars. They are the last of `libraries`. */
  readonly unpacked: readonly string[];
  /** The flags that name the libraries, for commands that are suggested. */
  readonly flags: readonly string[];
  readonly configuration: Configuration;
  /** Present if it gets an earlier SafeRaft. `why` is null if its `.cfg` asks for that. */
  readonly earlier?: { readonly release: Release; readonly why: string | null };
  /** Present if it gets the `modules` of an earlier release, because it defines a later `name`. */
  readonly clash?: {
    readonly name: string;
    readonly release: string;
    readonly modules: readonly string[];
  };
  /** Present if it gets the current SafeRaft, but fits the `possible` earlier ones too. */
  readonly undated?: {
    readonly possible: readonly Release[];
    /** Whether the current `Next` makes its search much slower. */
    readonly isSlow: boolean;
    /** Whether it calls or replaces an operator whose meaning has changed. */
    readonly usesRedefined: boolean;
  };
}
