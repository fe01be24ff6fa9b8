/** A failure stands only if no name that is still unknown may explain it. */

import { isObject } from "./kernel/json.ts";
import type { Outcome as Attempt } from "./outcome.ts";
import { fieldsOf } from "./read/files/fields.ts";
import type { Section } from "./read/files/sections.ts";
import { invalid } from "./read/files/traces.ts";
import { LIBRARIES } from "./read/mapping/libraries.ts";
import { listUnknown } from "./read/mapping/propose.ts";
import { HOW_TO_NAME_MESSAGES } from "./read/mapping/spellings.ts";
import type { Survey } from "./read/mapping/survey.ts";
import type { Trial } from "./trials.ts";

/** By kind of message: what it needs, so that a quorum or a log can be checked. */
export const NEEDED = Object.entries({
  RequestVoteRequest: "lastLogIndex",
  RequestVoteResponse: "voteGranted",
  AppendEntriesRequest: "prevLogIndex",
  AppendEntriesResponse: "success",
});

/** A rule may be false only because no guess has found a message or a field. @throws TraceFormatError */
export function requireAllRead(attempt: Attempt, seen: Survey): Attempt {
  const { broken } = attempt;
  const unknown = listUnknown(seen).map(({ entry }) => entry);
  if (
    broken &&
    (hasUnmarkedChange(seen) || (COUNTS_VOTERS.test(broken.rule) && namesMembers(seen)))
  ) {
    const problem = `${broken.rule} cannot be checked: an entry seems to change the members, and its voters were not read`;
    invalid(
      broken,
      "",
      problem,
      'Log "configuration":{"voters":[…]} in it, or add the entry entry.configuration.voters=PATH. For a list of objects, write PATH.*.id',
    );
  }
  if (broken?.rule === "WasSent") return attempt;
  const start = findPossibleStart(seen);
  if (broken && start !== undefined) {
    const problem = `${broken.rule} cannot be checked: the trace has snapshots, and no state has snapshotIndex`;
    invalid(
      broken,
      "",
      problem,
      `Add --read state.snapshotIndex=PATH. If ${start} is not that field, add --read state.ignore=${start}`,
    );
  }
  const isElection = /Majority|Vote|UpToDate|Election/.test(`${broken?.rule}`);
  for (const [kind, field] of NEEDED.filter(
    ([it]) => it.startsWith("RequestVote") === isElection,
  )) {
    const groups = seen.groups.filter((it) => it.kind === kind);
    if (groups.some(({ sightings }) => sightings.some(({ read }) => read[field] !== undefined)))
      continue;
    const open = unknown.filter((entry) =>
      groups.length === 0
        ? entry.endsWith("=ignore")
        : groups.some(({ prefix }) => entry.startsWith(prefix)),
    );
    if (open.length === 0 || broken === undefined) continue;
    const problem = `${broken.rule} cannot be checked: no ${kind} with ${field} was read, and some names are unknown`;
    const ignoring = open
      .slice(0, MAX_LISTED)
      .map((it) => `--read ${quote(it)}`)
      .join(" ");
    invalid(
      broken,
      "",
      problem,
      `Say what they mean in the file of --write-mapping FILE. If they are not Raft's, add ${ignoring}${groups.length === 0 ? `. Note that ${HOW_TO_NAME_MESSAGES}` : ""}`,
    );
  }
  return attempt;
}

/** A library may do something safe that its names cannot say. @throws TraceFormatError */
export async function requireWithinLimits(
  sections: readonly Section[],
  failed: Trial,
): Promise<void> {
  const { name, findLimit } =
    LIBRARIES.find((it) => it.findLimit && failed.mapping.speller.libraries.has(it.name)) ?? {};
  for (const { file, read } of findLimit ? sections : []) {
    const latest = new Map<unknown, unknown>();
    for await (const batch of read(() => {}))
      for (const { value, line } of batch) {
        if (sections.length === 1 && line > failed.line) return;
        const { server, sent } = fieldsOf(value);
        for (const message of [sent].flat().filter(isObject)) {
          const limit = findLimit?.(message, latest.get(server));
          if (limit)
            invalid(
              { file, line },
              "",
              `the names of ${name} cannot say that ${limit}`,
              "Use its wrapper: see loggers/README.md",
            );
          if ("vote" in message) latest.set(server, message);
        }
      }
  }
}

/** A library's changes of members are bytes to us. Those of term 1 only set the first voters. */
function hasUnmarkedChange({ groups, mapping: { speller } }: Survey): boolean {
  const types = LIBRARIES.flatMap(({ name, changes = [] }) =>
    speller.libraries.has(name) ? changes : [],
  );
  const entries = groups.find(({ place }) => place === "entry")?.sightings ?? [];
  return entries.some(
    ({ read, logged }) =>
      Number(read.term) > 1 &&
      !read.configuration &&
      Object.entries(logged).some(
        ([key, value]) => /type$/i.test(key) && types.includes(`${value}`),
      ),
  );
}

const COUNTS_VOTERS = /Majority|Voter|Confirmed|Quorum/;

/** Whether an entry lists members beside its command, and has no voters that the check reads. */
function namesMembers({ groups }: Survey): boolean {
  const entries = groups.find(({ place }) => place === "entry")?.sightings ?? [];
  const lists = /"\w*(members|voters|servers|peers|nodes)\w*":\[[^\]]/i;
  const hasVoters = (it: unknown) =>
    isObject(it) && Object.keys(it).some((key) => /^voters$/i.test(key));
  return (
    !entries.some(({ read }) => hasVoters(read.configuration)) &&
    entries.some(({ read: { command, ...others } }) => lists.test(JSON.stringify(others)))
  );
}

/** An unknown number in a state that may say where its log begins. */
function findPossibleStart({ groups }: Survey): string | undefined {
  const states = groups.find(({ place }) => place === "state")?.sightings ?? [];
  const hasSnapshots = groups.some(({ kind }) => kind === "InstallSnapshotRequest");
  if (!hasSnapshots || states.some(({ read }) => read.snapshotIndex !== undefined))
    return undefined;
  const unknown = states.flatMap(({ read, unknown }) => (read.log ? [...unknown] : []));
  return unknown.find(
    ([, value]) => typeof value !== "string" && /[1-9]/.test(JSON.stringify(value)),
  )?.[0];
}

export const MAX_LISTED = 10;

/** As one word for a POSIX shell. */
export const quote = (word: string) =>
  /^[\w./:@=,+-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
