/** The program of a `WorkerProcess`. Import only its types. */

import { Watch } from "../../../trace-check/index.ts";
import type { Runner } from "../../fuzz/engine/target.ts";
import type { Reply, WorkerMessage } from "../../fuzz/engine/worker-process.ts";
import type { Plan } from "../../fuzz/moves/planner.ts";
import { TriedSenders } from "../../fuzz/targets/adapter/faults/senders.ts";
import { BlockingPipe } from "../../fuzz/targets/adapter/protocol/blocking-pipe.ts";
import { ChildAdapter, type ChildOptions } from "../../fuzz/targets/adapter/protocol/child.ts";
import { AdapterError } from "../../fuzz/targets/adapter/protocol/protocol.ts";
import { connectAdapter } from "../../fuzz/targets/adapter/search/campaign.ts";
import { adapterRunner, type RunnerOptions } from "../../fuzz/targets/adapter/search/runner.ts";
import { RunQuestion } from "../../fuzz/targets/adapter/world/checks/checked-trace.ts";
import type { Subject } from "../../fuzz/targets/adapter/world/world.ts";
import { type CoreRunSettings, coreRunner } from "../../fuzz/targets/core/core-runner.ts";
import type { ServerSettings } from "../../server/simulator/target.ts";
import { markedMessageOf } from "../../support/keep-whole.ts";
import type { TraceHeader } from "../../trace/format.ts";
import type { LabJob } from "../lab/lanes.ts";
import { collectYoungGarbage, tuneV8 } from "../tune-v8.ts";
import { runUnlessEndless } from "./time-limit.ts";

/** Which Raft a worker runs, and how. */
export type SearchJob =
  | { readonly kind: "whole-servers"; readonly settings: ServerSettings }
  | { readonly kind: "core"; readonly settings: CoreRunSettings; readonly isWatched: boolean }
  | {
      readonly kind: "adapter";
      readonly child: ChildOptions;
      readonly checkOptions: Omit<Subject, "adapter" | "offers" | "senders">;
      readonly runner: RunnerOptions;
    };

/** A worker of the lab gets the position of a test in place of a plan. */
export type Job = SearchJob | LabJob;

async function openRunner(job: Job): Promise<Runner<never, unknown>> {
  if (job.kind === "lab") {
    const lane = new (await import("../lab/lanes.ts")).LocalLane(job);
    adapter = { end: () => lane.end() };
    return (position: number) => lane.run(position);
  }
  if (job.kind === "whole-servers") {
    // The single file leaves this module out.
    const { WholeServers } = await import("../../server/simulator/target.ts");
    return new WholeServers(job.settings).runner;
  }
  if (job.kind === "core") {
    const watch = (name: string, header: TraceHeader) => new Watch(name, header);
    return coreRunner({
      ...job.settings,
      runUnlessEndless,
      watch: job.isWatched ? watch : undefined,
    });
  }
  const child = new ChildAdapter(job.child, await BlockingPipe.open());
  adapter = child;
  const subject = await connectAdapter(child, job.checkOptions.checkMode);
  const senders = new TriedSenders(subject);
  const run = adapterRunner({ ...subject, ...job.checkOptions, senders }, job.runner);
  return (plan: Plan) => run(plan).finally(collectYoungGarbage);
}

let adapter: Pick<ChildAdapter, "end"> | undefined;
let job: Job;
let runner: Runner<never, unknown> | undefined;

async function replyTo(plan: never): Promise<Reply<unknown>> {
  try {
    runner ??= await openRunner(job);
    return { result: await runner(plan) };
  } catch (error) {
    if (error instanceof AdapterError) {
      const kind = error instanceof RunQuestion ? "question" : "error";
      return { error: markedMessageOf(error), kind };
    }
    const stack = error instanceof Error ? error.stack : undefined;
    return { error: stack || `${error}`, kind: "bug" };
  }
}

tuneV8();
process.on("message", async (message: WorkerMessage<Job, never>) => {
  if ("job" in message) job = message.job;
  // If the search has ended meanwhile, nobody needs the reply.
  else process.send?.(await replyTo(message.plan), () => {});
});
process.on("disconnect", async () => {
  await adapter?.end();
  process.exit(1);
});
// Only `exit` kills the adapter too.
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => process.exit(1));
