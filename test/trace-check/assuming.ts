/**
 * For tests of what the checker finds. They ask whether a rule is broken, or whether a certificate
 * exists. suite/contract.test.ts tests which of those results are green.
 */
import { type CheckReport, checkTraces as checkStrictly } from "../../src/check.ts";

/** The library's function, after its user has allowed each assumption that the report names. */
export const checkTraces: typeof checkStrictly = async (traces, options = {}) => {
  const report = await checkStrictly(traces, options);
  const names = report.uncertified.flatMap(({ assumption }) => assumption ?? []);
  if (names.length === 0) return report;
  return await checkStrictly(traces, { ...options, allow: [...(options.allow ?? []), ...names] });
};

/** Whether the verdict is PASSED or UNCERTIFIED. */
export function breaksNoRule({ traces, invalid, malformed }: CheckReport): boolean {
  return traces > 0 && invalid === 0 && malformed.length === 0;
}
