/** Parses the modules that are compiled into this package. */
import { join } from "node:path";
import { EnvironmentError } from "../../support/environment-error.ts";
import { readSpec } from "../compiler/read.ts";
import { exportXml, ParseError } from "../compiler/sany.ts";
import type { SpecTree } from "../compiler/tree.ts";
import { RefusedError } from "../engine/errors.ts";
import { locateJava } from "../setup/java.ts";
import { locateTlc } from "../setup/tlc.ts";
import { mistakeReport, readTree } from "./in-node.ts";
import { MistakeError, UnreadError } from "./mistake.ts";

/** Parses with our own parser. Only a construct that it does not read needs SANY, and so Java. */
export async function readModule(module: string, folder: string): Promise<SpecTree> {
  try {
    return await readTree(module, [folder]);
  } catch (error) {
    if (error instanceof MistakeError) throw new RefusedError(mistakeReport(error, [folder]));
    if (!(error instanceof UnreadError)) throw error;

    return await readModuleWithSany(module, folder).catch((failure: unknown) => {
      if (!(failure instanceof EnvironmentError)) throw failure;
      throw new RefusedError(`${error.message} Only SANY reads it. ${failure.message}`);
    });
  }
}

/** Parses with SANY, the parser of TLC. */
export async function readModuleWithSany(module: string, folder: string): Promise<SpecTree> {
  const { java } = await locateJava();
  const file = join(folder, `${module}.tla`);
  return readSpec(await exportXml({ java, jar: await locateTlc(), file, libraries: [] }));
}

/** Whether the spec is wrong or unsupported. The message is then for the user. */
export function isFaultOfSpec(error: unknown): error is Error {
  return error instanceof RefusedError || error instanceof ParseError;
}
