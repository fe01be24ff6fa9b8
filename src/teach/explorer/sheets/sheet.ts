/** Makes a sheet of questions from a seed. It runs the core until a run is worth asking about. */
import type { AppendEntriesRequest, Server } from "../../../core/index.ts";
import { Random } from "../../../support/random.ts";
import {
  type Candidacy,
  type Commitment,
  findCandidacies,
  findCommitment,
  findReaction,
  type Reaction,
} from "./answers.ts";
import type { Facts, ShownRequest, ShownServer } from "./facts.ts";
import { type Run, runLeaders } from "./run.ts";

export interface Sheet extends Facts {
  readonly seed: number;
  readonly candidacies: readonly Candidacy[];
  readonly commitment: Commitment;
  readonly reaction: Reaction;
  /** Where the facts come from. No answer reads it. */
  readonly run: Run;
}

/** Nine digits fit the 32 bits of the generator, so no two seeds start it alike. */
const SEED = /^\d{1,9}$/;

/** Longer logs do not fit the width of a phone. */
const MAX_LOG_LENGTH = 6;

/** This many sheets in a thousand wait for a run with Figure 8. */
const FIGURE_8_RATE = 333;

/** An entry that all servers hold is plainly committed. So this many sheets wait for a harder case. */
const LAGGING_RATE = 900;

/** Each term up to this one has a colour of its own. */
const MAX_ENTRY_TERM = 8;

type Topic = (reaction: Reaction, request: ShownRequest) => boolean;

/** What a request can teach. Most requests of a run teach nothing, so each sheet waits for one. */
const TOPICS: readonly Topic[] = [
  ({ kind }) => kind === "stale term",
  ({ kind }) => kind === "no previous entry",
  ({ kind }) => kind === "other previous term",
  ({ kind }) => kind === "conflict",
  ({ kind }) => kind === "appends",
  // A late request must not cut the log.
  ({ matchIndex, after }) => matchIndex !== null && matchIndex < after.log.length,
  // The follower must not take the leader's commit index.
  ({ matchIndex }, { leaderCommit }) => matchIndex !== null && matchIndex < leaderCommit,
];

/** Some topics hardly occur with Figure 8. So this many misses in a thousand change the topic. */
const NEW_TOPIC_RATE = 100;

/** Far more than any seed has needed. It keeps a changed core from freezing the page. */
const MAX_RUNS = 20_000;

/** The seed that a text names. Null if it names none. */
export function parseSeed(text: string): number | null {
  return SEED.test(text) ? Number(text) : null;
}

/** The sheet of a seed. It is the same on every machine. */
export function makeSheet(seed: number): Sheet {
  const random = new Random(seed);
  const wantsFigure8 = random.happens(FIGURE_8_RATE);
  const wantsLagging = random.happens(LAGGING_RATE);
  let isOnTopic = random.pick(TOPICS);
  for (let runs = 0; runs < MAX_RUNS; runs++) {
    const run = runLeaders(random, { wantsFigure8 });
    const servers = run.servers.map(showServer);
    const commitment = isVaried(servers) ? findCommitment(servers) : null;
    // An entry can be safe although no leader has committed it. The book would call it committed,
    // and the paper would not. We ask only where both agree.
    if (commitment === null || (commitment.last?.index ?? 0) !== run.committedIndex) continue;
    if (wantsFigure8 && !commitment.atRisk.some(({ isFigure8 }) => isFigure8)) continue;
    if (wantsLagging && commitment.last?.holders.length === servers.length) continue;

    const requests = run.requests
      .map(showRequest)
      .filter((request) => isOnTopic(findReaction({ servers, request }), request));
    if (requests.length === 0) {
      if (random.happens(NEW_TOPIC_RATE)) isOnTopic = random.pick(TOPICS);
      continue;
    }

    const facts = { servers, request: random.pick(requests) };
    const candidacies = findCandidacies(servers);
    return { seed, ...facts, candidacies, commitment, reaction: findReaction(facts), run };
  }
  throw new Error(`no run gave a sheet for the seed ${seed}`);
}

/** Whether the logs have three different contents and three terms, and fit the page. */
function isVaried(servers: readonly ShownServer[]): boolean {
  const logs = servers.map(({ log }) => log);
  return (
    new Set(logs.map(String)).size >= 3 &&
    new Set(logs.flat()).size >= 3 &&
    logs.every((log) => log.length <= MAX_LOG_LENGTH && (log.at(-1) ?? 0) <= MAX_ENTRY_TERM)
  );
}

function showServer({ id, currentTerm, log }: Server): ShownServer {
  return { id, currentTerm, log: log.slice(1, log.lastIndex).map(({ term }) => term) };
}

function showRequest(request: AppendEntriesRequest): ShownRequest {
  const { from, to, term, prevLogIndex, prevLogTerm, leaderCommit } = request;
  const entries = request.entries.map((entry) => entry.term);
  return { from, to, term, prevLogIndex, prevLogTerm, entries, leaderCommit };
}
