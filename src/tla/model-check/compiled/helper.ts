/** The program of a thread that helps a search: see helper-threads.ts. */

import { workerData } from "node:worker_threads";
import { BatchVisitor } from "../../engine/batch.ts";
import { loadModel } from "../../engine/load.ts";
import { ownChoices } from "../../engine/logic.ts";
import type { Answer, HelperData, Request } from "./helper-threads.ts";

const { code, port, answers }: HelperData = workerData;
// The search decides whether it takes a batch with such a choice.
ownChoices.places = new Set();
const visitor = new BatchVisitor(loadModel(code));

port.on("message", ({ batch, states, seen }: Request) => {
  port.postMessage({ batch, visited: visitor.visit(states, seen) } satisfies Answer);
  Atomics.add(answers, 0, 1);
  Atomics.notify(answers, 0);
});
