import { type Figure, figure } from "../../benchmark.ts";
import { medianOf } from "../../measuring.ts";
import { type Column, growthPerHour, maximum, type Sample } from "./samples.ts";

export const MIB = 1024 * 1024;

/** The bound of a log is 32 MiB of commands; a segment is 16 MiB, and a spare one is kept ready. */
export const MAX_DISK_MIB = 128;

/** The limit for the second half's memory, relative to the first half's. */
const MAX_GROWTH = 1.1;

/** What the run gave. */
export interface HourResult {
  readonly load: { readonly executed: number; readonly failed: number };
  /** Seconds. */
  readonly took: number;
  readonly samples: readonly Sample[];
  /** Seconds of each restart. */
  readonly restarts: readonly number[];
}

/**
 * The servers' resource use in parts of the run. Resident memory includes garbage and V8's
 * reserves. The live size after full collections shows whether anything leaks. The log grows
 * between two snapshots, and the live size with it, so medians are compared.
 */
export function hourFigures({ load, took, samples, restarts }: HourResult): readonly Figure[] {
  const { executed, failed } = load;
  return [
    figure("commands executed", executed, ""),
    figure("commands that failed", failed, "", { most: 0 }),
    figure("executed", executed / took, "commands a second"),
    ...residentFigures(samples),
    ...aliveFigures(samples),
    figure("disk of a server, the most", maximum(samples, "diskBytes") / MIB, "MiB", {
      most: MAX_DISK_MIB,
    }),
    figure("entries in a log, the most", maximum(samples, "logEntries"), ""),
    figure("restart of all until a read is answered, the longest", Math.max(...restarts), "s", {
      most: 5,
    }),
  ];
}

function residentFigures(samples: readonly Sample[]): readonly Figure[] {
  const memory = (what: string, from: number, to: number): Figure =>
    figure(
      `memory of a server, the most ${what}`,
      maximum(between(samples, from, to), "rssBytes") / MIB,
      "MiB",
    );
  return [
    memory("in the first tenth", 0, 0.1),
    memory("in the middle tenth", 0.45, 0.55),
    memory("in the last tenth", 0.9, 1),
    memory("at all", 0, 1),
    figure(
      "memory, the median of the second half by that of the first",
      growthOfHalves(samples, "rssBytes"),
      "times",
      { most: MAX_GROWTH },
    ),
    ...serversIn(samples).flatMap(([server, ofServer]): readonly Figure[] => [
      figure(
        `memory of ${server}, the second half by the first`,
        growthOfHalves(ofServer, "rssBytes"),
        "times",
      ),
      grewFigure(`memory of ${server}`, ofServer, "rssBytes"),
      grewFigure(`heap reserved by ${server}`, ofServer, "heapTotalBytes"),
      grewFigure(`outside the heap of ${server}`, ofServer, "externalBytes"),
    ]),
  ];
}

/** Only what was sampled after a first full collection counts; a run may be too short for one. */
function aliveFigures(samples: readonly Sample[]): readonly Figure[] {
  const known = samples.filter(({ fullCollections }) => fullCollections > 0);
  return serversIn(samples).flatMap(([server]): readonly Figure[] => {
    const ofServer = known.filter((sample) => sample.server === server);
    const collections = ofServer.at(-1)?.fullCollections ?? 0;
    const counted = figure(`full collections of ${server}`, collections, "");
    if (between(ofServer, 0, 0.5).length === 0) return [counted];
    return [
      counted,
      figure(`alive in ${server}, the median`, median(ofServer, "aliveBytes") / MIB, "MiB"),
      figure(
        `alive in ${server}, the second half by the first`,
        growthOfHalves(ofServer, "aliveBytes"),
        "times",
        { most: MAX_GROWTH },
      ),
      grewFigure(`alive in ${server}`, ofServer, "aliveBytes"),
    ];
  });
}

function grewFigure(what: string, samples: readonly Sample[], column: Column): Figure {
  const growth = growthPerHour(between(samples, 0.5, 1), column) / MIB;
  return figure(`${what}, by how much it grew in the second half`, growth, "MiB an hour");
}

function growthOfHalves(samples: readonly Sample[], column: Column): number {
  return median(between(samples, 0.5, 1), column) / median(between(samples, 0, 0.5), column);
}

function median(samples: readonly Sample[], column: Column): number {
  return medianOf(samples.map((sample) => sample[column]));
}

/** The samples of a part of the run: 0 is its start, and 1 its end. */
function between(samples: readonly Sample[], from: number, to: number): readonly Sample[] {
  const end = maximum(samples, "seconds");
  return samples.filter(({ seconds }) => seconds >= from * end && seconds <= to * end);
}

function serversIn(samples: readonly Sample[]): readonly (readonly [string, readonly Sample[]])[] {
  const names = new Set(samples.map(({ server }) => server));
  return Array.from(names, (name) => [name, samples.filter(({ server }) => server === name)]);
}
