/** Changes the messages of a wire trace, or its certificate. */

import { checkPaths, createCompiledEngine, verifyFiles } from "../../../trace-check/index.ts";
import { checkTraces } from "../assuming.ts";
import type { Line } from "../damage/correct-runs.ts";

export type Rewrite = (message: Line) => Line;

export const rewritten = (lines: readonly Line[], rewrite: Rewrite): Line[] =>
  JSON.parse(JSON.stringify(lines), (key, it) =>
    /^(sent|received)$/.test(key) ? rewrite(it) : it,
  );

/** These entries, or those of the command that the report proposes. */
export async function confirmed(lines: readonly Line[], read: string[] = []): Promise<string[]> {
  const { uncertified, malformed } = await checkTraces({ lines }, { read });
  const command = uncertified[0]?.reason.split("then run: ")[1] ?? malformed[0]?.command;
  if (command === undefined) return read;
  return [...command.matchAll(/--read (?:'([^']+)'|(\S+))/g)].map(
    ([, quoted, word]) => `${quoted ?? word}`,
  );
}

/** The kernel's verdict on other lines, with a changed copy of this trace's certificate. */
export async function verified(
  lines: readonly Line[],
  others: readonly Line[],
  change = (it: Line) => it,
) {
  const sourceOf = (all: readonly unknown[]) => ({
    file: "trace",
    content: Buffer.from(all.map((line) => `${JSON.stringify(line)}\n`).join("")),
  });
  let certificate: Line[] = [];
  await checkPaths([sourceOf(lines)], {
    engine: createCompiledEngine(),
    read: await confirmed(lines),
    onCertificate: (all) => {
      certificate = [...all].map((line) => JSON.parse(line));
    },
  });
  const [header = {}, ...moves] = certificate;
  return (await verifyFiles([sourceOf(others)], sourceOf([change(header), ...moves])))[0];
}
