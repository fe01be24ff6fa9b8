/** Finds the place in the user's code for a panic, a data race or a deadlock. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import type { CheckedRun } from "../maelstrom/campaign.ts";
import { HOST_FOLDER } from "./build.ts";
import { describeStuck } from "./lab-service.ts";

/** With this GORACE, a race goes to a file in the node's folder, and the run goes on. */
export const RACE_OPTIONS = "log_path=race atexit_sleep_ms=0";
const MAX_PLACES = 6;
/** A function, and its file and line on the next line. */
const FRAME = /^\s*(\S+)\(.*\)\n\s+(.+\.go):(\d+)/gm;

/** Adds to a run what Go has written about it. @param folder the Raft's package */
export function withGoReports(run: CheckedRun, folder: string): CheckedRun {
  const { nodeFault, progress } = run;
  const servers = Array.from({ length: run.servers }, (_, index) => `n${index}`);
  if (nodeFault?.kind === "NeverExits") {
    const panic = panicIn(readFileSync(nodeFault.stderrFile, "utf8"), folder);
    if (panic === null) return run;
    // Without a frame of the user's, the host has failed. That says nothing about the Raft.
    if (panic.place === null) {
      const message = `Lockstep cannot call this Raft: ${panic.reason}. It needs the lab's Make, Start, GetState and ApplyMsg, and a method for each RPC`;
      return {
        ...run,
        nodeFault: { ...nodeFault, kind: "unsupported", message, stderr: panic.text },
      };
    }
    const message = `${nodeFault.server} panicked at ${panic.place}: ${panic.reason}`;
    return { ...run, nodeFault: { ...nodeFault, message, stderr: panic.text } };
  }
  if (nodeFault !== null) return run;
  const [race = null] = servers.flatMap((server) => readRaces(server, run.folder, folder));
  const stuck = servers
    .filter((server) => progress.explanation.includes(describeStuck(server)))
    .map((server) => join(run.folder, `${server}.stderr.log`))
    .slice(0, 1)
    .map((file) => `${waitsIn(readFileSync(file, "utf8"), folder)}\nThe stacks are in ${file}`);
  const explanation = [progress.explanation, ...stuck].join(". ");
  return { ...run, nodeFault: race, progress: { ...progress, explanation } };
}

/** The innermost call of a stack that is the user's, as `raft.go:12 (ticker)`; null if none is. */
function placeIn(stack: string, folder: string): string | null {
  const frames = [...stack.matchAll(FRAME)].map(([, name = "", file = "", line]) => {
    return {
      name: name.replace(/^.*\/[^.]*\.|^[^.]*\./, "").replace(/^\(.*?\)\./, ""),
      line,
      file: relative(folder, file),
    };
  });
  // The package beside the Raft's may be the user's too, but the lab's are not the cause.
  const frame =
    frames.find(({ file }) => !file.startsWith("..") && !file.startsWith(HOST_FOLDER)) ??
    frames.find(({ file }) => /^\.\.[\\/](?!\.\.|labrpc)/.test(file));
  return frame === undefined ? null : `${frame.file}:${frame.line} (${frame.name})`;
}

function panicIn(stderr: string, folder: string) {
  // It does not begin a line if the Raft has printed without a newline.
  const start = [...stderr.matchAll(/(?:panic|fatal error): (.*)/g)].at(-1);
  const rest = start === undefined ? "" : stderr.slice(start.index);
  const [stack] = /^goroutine .*(?:\n.+)*/m.exec(rest) ?? [];
  if (start === undefined || stack === undefined) return null;
  const text = firstLines(`${start[0]}\n${stack}`);
  return { reason: start[1], place: placeIn(stack, folder), text };
}

function readRaces(
  server: string,
  run: string,
  folder: string,
): NonNullable<CheckedRun["nodeFault"]>[] {
  const own = join(run, server);
  const names = existsSync(own) ? readdirSync(own).filter((name) => /^race\.\d+$/.test(name)) : [];
  return names.flatMap((name) => {
    const stderrFile = join(own, name);
    const reports = readFileSync(stderrFile, "utf8").split("WARNING: DATA RACE\n").slice(1);
    return reports.flatMap((report) => {
      const stacks = report.split("\n\n").slice(0, 2);
      const places = stacks.map((stack) => placeIn(stack, folder));
      const [now, before] = stacks.map((stack, index) => {
        const access = /write/i.test(stack.split("\n")[0] ?? "") ? "write" : "read";
        return `a ${access} at ${places[index] ?? "the encoding of a message"}`;
      });
      // A report that a crash has cut off names no second access.
      if (before === undefined || places.every((place) => place === null)) return [];
      const message = `${server} has a data race: ${now}, and ${before}`;
      const stderr = stacks.map((stack) => firstLines(stack, 7)).join("\n");
      return [{ kind: "NeverRaces" as const, server, message, stderr, stderrFile }];
    });
  });
}

/** Where the goroutines of the last dump wait. Those that do not wait for a lock may hold it. */
function waitsIn(stderr: string, folder: string): string {
  const dump = stderr.slice(stderr.lastIndexOf("GetState does not return"));
  const counts = new Map<string, number>();
  for (const stack of dump.split(/^goroutine /m).slice(1)) {
    const place = placeIn(stack, folder);
    // The locks of simulated time wait on a Cond. Go calls each wait in simulated time "durable".
    const state = stack.includes(`${HOST_FOLDER}/sync`)
      ? "sync.Mutex.Lock"
      : /\[([^,\]]*)/.exec(stack)?.[1]?.replace(" (durable)", "");
    const wait = `${state} at ${place}`;
    if (place !== null) counts.set(wait, (counts.get(wait) ?? 0) + 1);
  }
  const waitsForLock = (wait: string) =>
    Number(/Lock|semacquire/.test(wait.split(" at ")[0] ?? ""));
  const waits = [...counts.keys()].sort((one, other) => waitsForLock(one) - waitsForLock(other));
  return ["Its goroutines wait in:", ...waits.slice(0, MAX_PLACES)].join("\n  ");
}

function firstLines(text: string, count = 16): string {
  return text.split("\n").slice(0, count).join("\n");
}
