import { expect, test, vi } from "vitest";
import { requireHeap } from "../../src/support/heap.ts";
import type { Move } from "../../trace-check/kernel/certificate.ts";
import type { Kernel } from "../../trace-check/kernel/verify.ts";
import { takeWithinHeap } from "../../trace-check/search/within-heap.ts";

vi.mock("../../src/support/heap.ts");

test.for([1, 64, 640])("with %i moves a line, the heap is looked at once in 64 moves", (size) => {
  vi.mocked(requireHeap).mockClear();
  const kernel = { take: () => {} } as unknown as Kernel;
  for (let moves = 0; moves < 6400; moves += size) takeWithinHeap(kernel, Array<Move>(size));
  expect(vi.mocked(requireHeap).mock.calls.length).toBeOneOf([99, 100]);
});
