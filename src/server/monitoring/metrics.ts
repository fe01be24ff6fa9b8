import type { Outcome } from "../running-server.ts";

/** A server's metrics, and their text format for Prometheus. */

export interface MetricSample {
  /** Such as `{ peer: "s2" }`. */
  readonly labels?: Readonly<Record<string, string>>;
  readonly value: number;
  /** Appended to the metric's name: `_bucket`, `_sum` and `_count` of a histogram. */
  readonly suffix?: "_bucket" | "_sum" | "_count";
}

/** One metric of a server, as Prometheus reads it. */
export interface Metric {
  /** Letters, digits and `_`, such as `lockstep_commit_index`. */
  readonly name: string;
  readonly type: "counter" | "gauge" | "histogram";
  /** A description in one sentence. */
  readonly help: string;
  readonly samples: readonly MetricSample[];
}

export const METRICS_CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

/** The metrics in Prometheus' text format, version 0.0.4. */
export function metricsText(metrics: readonly Metric[]): string {
  return metrics.map(metricText).join("");
}

function metricText({ name, type, help, samples }: Metric): string {
  const lines = samples.map(
    ({ labels = {}, value, suffix = "" }) =>
      `${name}${suffix}${labelsText(labels)} ${numberText(value)}\n`,
  );
  const helpText = help.replaceAll("\\", "\\\\").replaceAll("\n", "\\n");
  return `# HELP ${name} ${helpText}\n# TYPE ${name} ${type}\n${lines.join("")}`;
}

function labelsText(labels: Readonly<Record<string, string>>): string {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}="${escaped(value)}"`);
  return pairs.length === 0 ? "" : `{${pairs.join(",")}}`;
}

function escaped(value: string): string {
  return value.replaceAll("\\", "\\\\").replaceAll('"', '\\"').replaceAll("\n", "\\n");
}

function numberText(value: number): string {
  if (value === Number.POSITIVE_INFINITY) return "+Inf";
  if (value === Number.NEGATIVE_INFINITY) return "-Inf";
  return String(value);
}

/** A histogram: it counts each value in the first bucket whose bound is not below it. */
export class Histogram {
  readonly #bounds: readonly number[];
  readonly #counts: number[];
  #sum = 0;
  #count = 0;

  /** @param bounds the upper bounds of the buckets, in ascending order */
  constructor(bounds: readonly number[]) {
    this.#bounds = bounds;
    this.#counts = bounds.map(() => 0);
  }

  observe(value: number): void {
    this.#sum += value;
    this.#count++;
    const bounds = this.#bounds;
    let at = 0;
    while (at < bounds.length && value > (bounds[at] ?? 0)) at++;
    // A value above all bounds is only in `#count`, which `samples` reports as the bucket +Inf.
    if (at < bounds.length) this.#counts[at] = (this.#counts[at] ?? 0) + 1;
  }

  /** @param more labels to add to every sample */
  samples(more: Readonly<Record<string, string>> = {}): readonly MetricSample[] {
    let below = 0;
    const buckets = this.#bounds.map((bound, at): MetricSample => {
      below += this.#counts[at] ?? 0;
      return { suffix: "_bucket", labels: { ...more, le: String(bound) }, value: below };
    });
    return [
      ...buckets,
      { suffix: "_bucket", labels: { ...more, le: "+Inf" }, value: this.#count },
      { suffix: "_sum", labels: more, value: this.#sum },
      { suffix: "_count", labels: more, value: this.#count },
    ];
  }
}

/** Buckets for the time of an fsync: from a tenth of a millisecond to a few seconds. */
const SECONDS = [
  0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5,
] as const;

/** Buckets for the number of commands in a batch. */
const COUNTS = [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 2048, 4096] as const;

/** A server's counters for the metrics. */
export class HostCounters {
  /** How often it has asked the others whether it could win an election. */
  preVotes = 0;
  elections = 0;
  leaderships = 0;
  slowDiskHandovers = 0;
  /** Snapshots from a leader that have replaced this server's log. */
  snapshotsInstalled = 0;
  /** The outcomes of commands and reads. */
  readonly outcomes: Record<Outcome["status"], number> = {
    executed: 0,
    notLeader: 0,
    refused: 0,
    unknown: 0,
  };
  /** How long it took to make a batch durable: a write and an fsync. */
  readonly persistSeconds = new Histogram(SECONDS);
  /** How long this server's clients waited for executed requests. */
  readonly requestSeconds = { command: new Histogram(SECONDS), read: new Histogram(SECONDS) };
  /** How many commands were appended to the log at once. */
  readonly batchCommands = new Histogram(COUNTS);
}
