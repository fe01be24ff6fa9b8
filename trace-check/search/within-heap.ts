/** Memory grows with the entries, and one line may have thousands. Each of them is a move. */
import { requireHeap } from "../../src/support/heap.ts";
import type { Move } from "../kernel/certificate.ts";
import type { Kernel } from "../kernel/verify.ts";

const MOVES_BETWEEN_CHECKS = 64;

/** Gives moves to the kernel, and looks at the heap between them. @throws HeapFullError */
export function takeWithinHeap(kernel: Kernel, moves: readonly Move[]): void {
  for (let first = 0; first < moves.length; first += MOVES_BETWEEN_CHECKS) {
    requireHeap();
    kernel.take(moves.slice(first, first + MOVES_BETWEEN_CHECKS));
  }
}
