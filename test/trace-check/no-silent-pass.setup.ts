import { EngineError } from "../../trace-check/index.ts";
import { record } from "./record.ts";
import { TLC_MILLISECONDS, tlcForTests } from "./tlc.ts";

export const tlc = tlcForTests();
export const options = { timeout: TLC_MILLISECONDS };
const traces = [1, 2].map((seed) => record({ seed, events: 60 }));

/** Checks the traces with some operators of TraceRaft replaced, and returns the engine's result. */
export async function withPlanted(
  operator: string,
  parameters: string,
  body: string,
): Promise<string> {
  const engine = tlc({
    overrides: { [operator]: "Planted" },
    definitions: [`Planted${parameters} == ${body}`],
  });
  try {
    await engine.check(traces);
    return "passed";
  } catch (error) {
    if (error instanceof EngineError) return error.message;
    throw error;
  }
}
