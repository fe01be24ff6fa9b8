import type { Configuration } from "../../compiler/configuration.ts";
import type { Model } from "../manifest.ts";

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
}
