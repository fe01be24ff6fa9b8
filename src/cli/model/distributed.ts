/** `lockstep model --distributed`, `--listen` and `--join`: TLC's own distributed mode. */

import { lookup } from "node:dns/promises";
import { keepWhole } from "../../support/keep-whole.ts";
import { type ModelChecker, withActionNames } from "../../tla/model-check/check-model.ts";
import {
  DISTRIBUTED_PORT,
  freePort,
  joinDistributed,
  LOOPBACK,
  runDistributed,
  type ServerAddress,
  whyNotDistributed,
} from "../../tla/model-check/distributed.ts";
import { folderOf, type Model } from "../../tla/model-check/manifest.ts";
import { type ModelVerdict, verdictOnModel } from "../../tla/model-check/verdict.ts";
import { badInput, CommandError, type CommandIo, EXIT, type ExitCode } from "../command.ts";
import { counted } from "../progress.ts";
import type { ModelArguments } from "./arguments.ts";
import { modelProgressReporter } from "./text.ts";

/**
 * Runs the models one after the other, each with a server and workers.
 *
 * @throws CommandError before any model runs, if the distributed mode cannot check one of them
 */
export async function* distributedVerdicts(
  models: readonly Model[],
  options: ModelArguments & { readonly listen: string },
  checker: ModelChecker,
  io: CommandIo,
): AsyncGenerator<ModelVerdict> {
  for (const model of models) {
    const why = await whyNotDistributed(folderOf(model), model);
    if (why === null) continue;
    throw badInput(`${model.name} cannot be distributed: ${why}. Run it without --distributed.`);
  }
  if (options.acceptsRemoteWorkers && models.length !== 1) {
    throw badInput("--listen takes the name of one model.");
  }
  // The number of workers on this machine. With --listen, others may do all the work.
  const workers = options.workers ?? (options.acceptsRemoteWorkers ? 0 : 2);
  for (const model of models) {
    const folder = folderOf(model);
    const begin = performance.now();
    const found = await runDistributed({
      ...checker,
      folder,
      model,
      workers,
      server: {
        host: options.listen,
        port: options.acceptsRemoteWorkers ? DISTRIBUTED_PORT : await freePort(),
      },
      onProgress: modelProgressReporter(model, workers, io),
      onReady: () => {
        if (!options.acceptsRemoteWorkers) return;
        io.stderr(
          `on the other machines: ${keepWhole(`lockstep model --join ${options.listen} --workers N`)}\n`,
        );
      },
      onWorker: () => io.stderr(`  ${model.name}: a worker has joined\n`),
    });
    const seconds = (performance.now() - begin) / 1000;
    const report = await withActionNames(found, model, folder);
    // For one worker, `verdictOnModel` would assume a fixed order of the states. A distributed run
    // has none.
    const measured = { report, seconds, workers: Math.max(workers, 2), folder };
    yield withAdvice(verdictOnModel(withStableCounts(model), measured));
  }
}

/**
 * Drops the counts that vary between distributed runs. Only the number of distinct states is
 * stable. If two workers generate the same state at once, it is counted twice. And the successors
 * of symmetric states depend on which of them came first.
 */
function withStableCounts({ generatedStates, depth, ...model }: Model): Model {
  return model;
}

/** Distributed TLC does not name the violated invariant, so the verdict says how to find it. */
function withAdvice(verdict: ModelVerdict): ModelVerdict {
  if (verdict.result !== "fail") return verdict;
  const problem = `an invariant is violated; ${keepWhole(`lockstep model ${verdict.name}`)} names it and shows the steps`;
  return { ...verdict, problems: [problem], counterexample: [] };
}

/**
 * Works for the server on HOST, or HOST:PORT, until it is done.
 *
 * @throws CommandError if there is no such server, or the connection is lost
 */
export async function join(
  target: string,
  threads: number,
  checker: ModelChecker,
  io: CommandIo,
): Promise<ExitCode> {
  const server = parseServerAddress(target);
  io.stderr(
    `working for ${server.host}, port ${server.port}, with ${counted(threads, "thread")}\n`,
  );
  // TLC's worker exits with 0 if the host name is unknown.
  await lookup(server.host).catch(() => {
    throw new CommandError(EXIT.environment, `no machine is known by the name ${server.host}.`);
  });
  const exitCode = await joinDistributed(checker, server, threads);
  if (exitCode === 0) return EXIT.holds;
  throw new CommandError(
    EXIT.environment,
    `the work for ${target} ended early. There, ${keepWhole(`lockstep model NAME --listen ${server.host}`)} must be running.`,
  );
}

function parseServerAddress(target: string): ServerAddress {
  const match = /^([^\s:]+)(?::([1-9]\d{0,4}))?$/.exec(target);
  const host = match?.[1];
  if (host === undefined) {
    throw badInput(`--join ${target} is not a HOST, such as ${LOOPBACK}.`);
  }
  return { host, port: Number(match?.[2] ?? DISTRIBUTED_PORT) };
}
