import { counted } from "../../../src/support/counted.ts";
import { findProgram } from "../../../src/support/environment.ts";
import { type Benchmark, type Figure, figure, sized } from "../benchmark.ts";
import { alternating, medianOf, medianRatio } from "../measuring.ts";
import { buildLoad, drive, type LoadResult } from "./cluster/drive.ts";
import { buildGoProgram } from "./cluster/peer-programs.ts";
import { etcdPeer, hashicorpPeer, lockstepPeer } from "./cluster/peers.ts";
import { measureValidation, type Validation } from "./cluster/validation.ts";

export const CLIENTS = [1, 64, 256] as const;
const VALIDATED_CLIENTS = 64;
const SECONDS = 4;
/** The target: a traced cluster reaches this share of the commits. */
export const TRACED_TARGET = { least: 0.85 };
/** An aim that the server does not reach. docs/measurements.md has what it does. */
const HASHICORP_TARGET = { least: 1.5 };

/** Clusters of three processes with fsync: Lockstep, without and with a trace, beside others. */
export const clusterBenchmark: Pick<Benchmark, "measure"> = {
  async measure(bench) {
    const load = await buildLoad(bench);
    const etcd = findProgram("etcd");
    if (etcd === undefined) {
      bench.progress("etcd is not on the PATH (Debian: etcd-server); measuring without it");
    }
    const traced = lockstepPeer({ isTraced: true });
    const peers = {
      lockstep: lockstepPeer(),
      hashicorp: hashicorpPeer(await buildGoProgram("hashicorp-raft", bench.folder)),
      "lockstep traced": traced,
      ...(etcd === undefined ? {} : { etcd: etcdPeer(etcd) }),
    };
    const seconds = sized(bench, SECONDS);
    const figures: Figure[] = [];
    for (const clients of CLIENTS) {
      const who = counted(clients, "client");
      const validated: Figure[] = [];
      const results = await alternating(bench, who, peers, (peer, run) =>
        drive(bench, { peer, load, clients, seconds }, async (traces, underLoad) => {
          // Only the traces of the last run with this number of clients are checked.
          if (peer !== traced || clients !== VALIDATED_CLIENTS || run < bench.runs) return;
          const validation = await measureValidation(traces, { seconds: underLoad });
          validated.push(...validationFigures(validation, who));
        }),
      );
      figures.push(...clusterFigures(new Results(who, results), clients), ...validated);
    }
    return figures;
  },
};

const WORDS = {
  perSecond: { name: "commits", unit: "a second" },
  p50Milliseconds: { name: "p50", unit: "ms" },
  p99Milliseconds: { name: "p99", unit: "ms" },
} as const;

/**
 * The results of clusters under one number of clients, as figures. A cluster that did not run has
 * none.
 */
export class Results {
  readonly #who: string;
  readonly #results: Readonly<Record<string, readonly LoadResult[]>>;

  constructor(who: string, results: Readonly<Record<string, readonly LoadResult[]>>) {
    this.#who = who;
    this.#results = results;
  }

  medians(names: readonly string[], what: keyof LoadResult): readonly Figure[] {
    const { name, unit } = WORDS[what];
    return names
      .filter((each) => each in this.#results)
      .map((each) =>
        figure(`${each}, ${this.#who}, ${name}`, medianOf(this.#values(each, what)), unit),
      );
  }

  /** The median ratio of two clusters. No figure if `other` did not run. */
  ratio(
    one: string,
    other: string,
    what: keyof LoadResult,
    asked: Figure["asked"],
    name = `${one} / ${other}`,
  ): readonly Figure[] {
    if (!(other in this.#results)) return [];
    const value = medianRatio(this.#values(one, what), this.#values(other, what));
    return [figure(`${name}, ${this.#who}, ${WORDS[what].name}`, value, "times", asked)];
  }

  #values(name: string, what: keyof LoadResult): readonly number[] {
    return (this.#results[name] ?? []).map((result) => result[what]);
  }
}

function clusterFigures(results: Results, clients: number): readonly Figure[] {
  const all = ["lockstep", "lockstep traced", "hashicorp", "etcd"];
  return [
    ...results.medians(all, "perSecond"),
    ...results.medians(all, "p50Milliseconds"),
    ...results.medians(all, "p99Milliseconds"),
    ...(clients === 1
      ? results.ratio("lockstep", "hashicorp", "p50Milliseconds", { most: 1.3 })
      : [
          ...results.ratio("lockstep", "hashicorp", "perSecond", HASHICORP_TARGET),
          ...results.ratio("lockstep", "etcd", "perSecond", { least: 2 }),
          ...results.ratio("lockstep", "hashicorp", "p99Milliseconds", { most: 1 }),
          ...results.ratio("lockstep", "etcd", "p99Milliseconds", { most: 1 }),
        ]),
    ...results.ratio(
      "lockstep traced",
      "lockstep",
      "perSecond",
      TRACED_TARGET,
      "traced / untraced",
    ),
  ];
}

function validationFigures(
  { producedPerSecond, checkedPerSecond }: Validation,
  who: string,
): readonly Figure[] {
  const unit = "events a second";
  const ratio = checkedPerSecond / producedPerSecond;
  return [
    figure(`traced, ${who}`, producedPerSecond, unit),
    figure(`checked, of ${who}, on one thread`, checkedPerSecond, unit),
    figure(`checked / traced, ${who}`, ratio, "times", { least: 1 }),
  ];
}
