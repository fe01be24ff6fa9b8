/** Each client has a case that makes the same calls. They must give the same lines. */
import { join } from "node:path";
import { expect } from "vitest";

export const WITH_ECHO = { LOCKSTEP: join(import.meta.dirname, "echo-plan.mjs") };

const LINES = [
  /^The plan has advice\.$/m,
  /^begin 2147483647\nat 2147483647 \d{13}\nlog 2147483647 \{"server":"n1",("seq":1,)?"note":"n1,n2"\}$/m,
  /^log 2147483647 \{"server":"n2",("seq":1,)?"stored":\[?\{"term":5\}\]?\}$/m,
  /^answered 2147483647 \{(?=.*"id": ?"c1")(?=.*"unknown": ?true).*\}$/m,
  /^error 2147483647 "[\w.:]*(Error|error|Exception): the planted bug.*" 1$/m,
];

/** The case notes the voters, stores a term, and reports an unknown outcome and an error of n2. */
export function expectEcho({ output }: { readonly output: string }): void {
  for (const line of LINES) expect(output).toMatch(line);
}
