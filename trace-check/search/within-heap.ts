/** Memory grows with the entries, and one line may have thousands. Each of them is a move. */
import { requireHeap } from "../../src/support/heap.ts";
import type { Move } from "../kernel/certificate.ts";
import type { Kernel } from "../kernel/verify.ts";

const MOVES_BETWEEN_CHECKS = 64;

/** Most lines have one move, and a look at the heap for each would cost 2 % of a check. */
let movesSinceCheck = 0;

/** Gives moves to the kernel, and looks at the heap between them. @throws HeapFullError */
export function takeWithinHeap(kernel: Kernel, moves: readonly Move[]): void {
  for (let first = 0; first < moves.length; first += MOVES_BETWEEN_CHECKS) {
    const next = moves.slice(first, first + MOVES_BETWEEN_CHECKS);
    movesSinceCheck += next.length;
    if (movesSinceCheck > MOVES_BETWEEN_CHECKS) {
      movesSinceCheck = next.length;
      requireHeap();
    }
    kernel.take(next);
  }
}

const OBJECTS_BETWEEN_CHECKS = 1024;

let objectCount = 0;

/** A search calls it for each entry and each step that it keeps. @throws HeapFullError */
export function noteKeptObject(): void {
  if (++objectCount % OBJECTS_BETWEEN_CHECKS === 0) requireHeap();
}
