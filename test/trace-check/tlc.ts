import { beforeAll } from "vitest";
import {
  createTlcEngine,
  type Engine,
  locateTlcInstallation,
  type TlcInstallation,
} from "../../trace-check/index.ts";
import type { TlcEngineOptions } from "../../trace-check/search/tlc/engine.ts";

/** Long enough for a few starts of Java on a loaded machine. */
export const TLC_MILLISECONDS = 600_000;

/** An engine for the tests of a file; TLC is looked for once. */
export function tlcForTests(): (options?: TlcEngineOptions) => Engine {
  let installation: TlcInstallation | undefined;
  beforeAll(async () => {
    installation = await locateTlcInstallation(process.env);
  }, TLC_MILLISECONDS);
  return (options) => {
    if (installation === undefined) throw new Error("TLC was not located");
    return createTlcEngine(installation, options);
  };
}
