/** What tlc-faults.costly.test.ts and its long cases share. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { makeScratchFolder } from "../../../src/support/scratch.ts";

/** Writes a model of two states, with this property. @returns its folder */
export function writeModel(property: string): string {
  const { folder, remove } = makeScratchFolder("lockstep-faults-");
  onTestFinished(remove);
  const write = (name: string, text: string) =>
    writeFileSync(
      join(folder, `${name}.tla`),
      `---- MODULE ${name} ----\nEXTENDS Naturals, Sequences, TLC\nVARIABLE x\n${text}\n====\n`,
    );
  write("Inner", "Can == ENABLED (x' = 1 /\\ SelectSeq(<<1>>, LAMBDA e : e = x') # <<>>)");
  write(
    "M",
    String.raw`I == INSTANCE Inner
Log == [[i \in 1..3 |-> x] EXCEPT ![3] = 2]
Next == x' = 1 - x
Spec == x = 0 /\ [][Next]_x /\ WF_x(Next)
P == ${property}`,
  );
  writeFileSync(join(folder, "M.cfg"), "SPECIFICATION Spec PROPERTY P");
  return folder;
}
