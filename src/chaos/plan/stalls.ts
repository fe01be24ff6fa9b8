/** Decides why a calm phase makes no progress: the Raft has stalled, or the machine has starved it. */
import type { StallName } from "../../../trace-check/index.ts";
import { counted } from "../../support/counted.ts";
import { joined } from "../../support/text.ts";
import type { Cluster } from "./cluster.ts";
import type { Server } from "./server.ts";
import type { Exchanges, Tenure, Watch } from "./watch.ts";

/** In waits. */
const PATIENCE = 600;
/** A leader may double its pause at each retry. The next pause is then as long as all before it. */
const BACK_OFF = 1.25;
/** So many equal tries are no accident. */
const REPEATS = 3;
/** A disk or a thread can hang for a moment. If a test has not said that its time is simulated, more waits stand for these seconds. */
const PATIENT_SECONDS = 5;
const SIMULATED_PATIENCE = 5 * PATIENCE;

/** A leader that has kept its term for so many waits and requests has had its chance. */
export const STEADY_WAITS = 200;
const STEADY_REQUESTS = 30;
/** So many elections that all voters have answered at once cannot all be split by chance. */
const PROMPT_CAMPAIGNS = 20;
/** On a busy machine, the test's waits get longer, and the Raft's timeouts do not. */
const MIN_WAITS_PER_TERM = 3;
/** After so many terms, their pace is known. */
const HASTY_TERMS = 60;

/** A busy machine keeps leaders from being elected. It does not depose so many that had prompt replies. */
const FAIR_TENURES = 20;
/** From one such leader to the next. On a busy machine, one wait outlasts several terms. */
const FAIR_DISTANCE = { leastWaits: 2, mostTerms: 3 };
/** A server that works has replied to one of so many requests. */
const IGNORED_REQUESTS = 100;
/** With slow timeouts, the user should not wait longer to learn that no leader lasts. */
const STARVED_SECONDS = 30;
const STARVED_TERMS = 5;

/** So many further entries cannot all be empty ones, or too new for an inspection. */
const AHEAD = 20;

export interface Stall {
  readonly name: StallName;
  readonly server: Server;
  /** One or two sentences, without the last full stop. */
  readonly text: string;
}

/** The run says nothing about progress. */
export const STARVED = "starved";

/**
 * Undefined while it is too early to say.
 *
 * @param behind the servers that must still catch up. Empty if the group must commit.
 * @param goal the index that those must apply
 */
export function diagnoseIdleness(
  cluster: Cluster,
  watch: Watch,
  behind: readonly Server[],
  goal = 0,
): Stall | typeof STARVED | undefined {
  const result = diagnose(cluster, watch, behind, goal);
  if (result !== STARVED || cluster.settings.clock === "real") return result;
  // No machine can be too busy for a simulated clock.
  return describeUnrest(cluster, watch);
}

/** Whether many terms have passed in too few waits. */
export function isHasty(waits: number, terms: number): boolean {
  return terms >= HASTY_TERMS && waits < MIN_WAITS_PER_TERM * terms;
}

function diagnose(
  cluster: Cluster,
  watch: Watch,
  behind: readonly Server[],
  goal: number,
): Stall | typeof STARVED | undefined {
  if (watch.group.some((server) => server.isAwaited)) return undefined;
  const { since, terms, longestTenure } = watch.idleness;
  const waits = cluster.now - since;
  if (isHasty(waits, terms) && !hasHadChances(watch, behind)) return STARVED;
  const isRestless = terms >= STARVED_TERMS && !(longestTenure && isSteady(longestTenure));
  if (waits < Math.max(PATIENCE, BACK_OFF * since))
    return isRestless && watch.idleSeconds > STARVED_SECONDS ? STARVED : undefined;
  const mayHang = cluster.settings.clock === "real" && waits < SIMULATED_PATIENCE;
  if (mayHang && watch.idleSeconds < PATIENT_SECONDS) return undefined;

  const [first] = behind;
  if (first !== undefined && behind.every(({ applied }) => applied >= goal + AHEAD))
    return describeOldState(first);
  if (watch.group.length === 1) return describeSoleVoter(watch.group[0] as Server, waits);
  if (waits < MIN_WAITS_PER_TERM * terms)
    return hasHadChances(watch, behind) ? describeUnrest(cluster, watch) : STARVED;
  if (longestTenure === undefined) return diagnoseElections(watch, waits);
  if (!isSteady(longestTenure))
    return (
      diagnoseTenures(cluster, watch, behind) ?? diagnoseSilence(cluster, watch, longestTenure)
    );
  return diagnoseTenure(cluster, watch, longestTenure, behind);
}

function describeOldState(server: Server): Stall {
  const text = `${server.name} has applied up to index ${server.applied}. Its state shows no command that was proposed after the faults`;
  return { name: "StateShowsCommands", server, text };
}

function describeSoleVoter(server: Server, waits: number): Stall {
  const text = `${server.name} was the only voter, and ran no new command in ${counted(waits, "wait")}`;
  return { name: "MajorityCommits", server, text };
}

function describeUnrest({ now }: Cluster, { idleness, group }: Watch): Stall {
  const { since, terms, tenures, lastCandidate } = idleness;
  const what = `${counted(terms, "term")} and ${counted(tenures.length, "leader")}`;
  const text = `${joinNames(group)} could reach each other. In ${counted(now - since, "wait")}, they had ${what}, and made no progress`;
  const name = tenures.length === 0 ? "MajorityElects" : "LeaderLasts";
  return { name, server: lastCandidate ?? (group[0] as Server), text };
}

/** No leader has lasted. That is the Raft's fault if the servers were alive all the time. */
function diagnoseTenures(
  cluster: Cluster,
  watch: Watch,
  behind: readonly Server[],
): Stall | undefined {
  const { idleness } = watch;
  const deaf = behind.find((it) => (idleness.ignored.get(it) ?? 0) >= IGNORED_REQUESTS);
  if (deaf !== undefined) {
    const text = `${deaf.name} got ${counted(idleness.ignored.get(deaf) ?? 0, "request")} of ${counted(idleness.tenures.length, "leader")}, and answered none`;
    return { name: "FollowerAnswers", server: deaf, text };
  }
  return hasHadChances(watch, behind) ? describeUnrest(cluster, watch) : undefined;
}

/** Whether many leaders, and most, have had prompt replies. Each gets a command with the next step. */
function hasHadChances(
  { group, idleness: { tenures } }: Watch,
  behind: readonly Server[],
): boolean {
  const fair = tenures.filter(({ since, term, prompt }, at) => {
    const last = tenures[at - 1] ?? { since: -Infinity, term };
    const isPaced =
      since - last.since >= FAIR_DISTANCE.leastWaits && term - last.term <= FAIR_DISTANCE.mostTerms;
    return isPaced && 2 * prompt.size > group.length && behind.every((it) => prompt.has(it));
  });
  return fair.length >= Math.max(FAIR_TENURES, tenures.length / 2);
}

function isSteady({ repairedAt, until, requests }: Tenure): boolean {
  return until - repairedAt >= STEADY_WAITS && requests >= STEADY_REQUESTS;
}

function diagnoseElections({ idleness, group }: Watch, waits: number): Stall | typeof STARVED {
  const { campaigns, promptCampaigns, lastCandidate } = idleness;
  const deaf = group.find((it) => (idleness.unanswered.get(it) ?? 0) >= STEADY_REQUESTS);
  if (deaf !== undefined && campaigns >= PROMPT_CAMPAIGNS) {
    const text = `${joinNames(group)} could reach each other, and elected no leader. ${deaf.name} got ${counted(idleness.unanswered.get(deaf) ?? 0, "request")} for a vote, and sent nothing`;
    return { name: "MajorityElects", server: deaf, text };
  }
  const isPrompt = promptCampaigns >= Math.max(PROMPT_CAMPAIGNS, campaigns / 2);
  if (campaigns > 0 && !isPrompt) return STARVED;
  const evidence =
    campaigns === 0
      ? `Nobody campaigned in ${counted(waits, "wait")}`
      : `All of them answered ${counted(promptCampaigns, "campaign")} at once, and no candidate has won`;
  const text = `${joinNames(group)} could reach each other, and elected no leader. ${evidence}`;
  return { name: "MajorityElects", server: lastCandidate ?? (group[0] as Server), text };
}

/** A leader has fallen silent, and nobody has tried to replace it. */
function diagnoseSilence({ now }: Cluster, watch: Watch, tenure: Tenure): Stall | typeof STARVED {
  const silence = now - tenure.until;
  if (watch.idleness.campaigns > 0 || silence < STEADY_WAITS) return STARVED;
  const text = `${tenure.leader.name} sent no request for ${counted(silence, "wait")}, and nobody campaigned`;
  return { name: "MajorityElects", server: tenure.leader, text };
}

function diagnoseTenure(
  cluster: Cluster,
  watch: Watch,
  { leader, term, requests, until }: Tenure,
  behind: readonly Server[],
): Stall {
  const led = `${leader.name} led in term ${term}, and sent ${counted(requests, "request")}`;
  const followers = (behind.length > 0 ? behind : watch.group).filter((it) => it !== leader);
  // A leader that appends nothing has nothing to give.
  const end = Math.min(cluster.logs.lastIndex, watch.backlog + 1);
  for (const server of followers) {
    const fault = findFault(watch.exchangesOf(server), until - STEADY_WAITS, end, server);
    if (fault) return { name: fault[0], server, text: `${led}. ${server.name} ${fault[1]}` };
  }

  const [server] = behind;
  if (server !== undefined) {
    const applied = server.applied < 0 ? "nothing" : `only up to index ${server.applied}`;
    const text = `${led}. ${server.name} got its entries, and applied ${applied}`;
    return { name: "FollowerApplies", server, text };
  }
  const text = `${led}. ${joinNames(watch.group)} could reach each other, and applied no new command`;
  return { name: "MajorityCommits", server: leader, text };
}

/** @param lately the time from which an exchange belongs to the end of the leader's tenure */
function findFault(
  { requestAt, snapshotAt, replyAt, rejectionAt, rejections, snapshots, reach }: Exchanges,
  lately: number,
  end: number,
  { entries }: Server,
): readonly [StallName, string] | undefined {
  if (requestAt < lately) return ["FollowerGetsEntries", "got none of the last ones"];
  if (replyAt < lately) return ["FollowerAnswers", "answered none of the last ones"];
  if (snapshotAt >= lately || snapshots >= REPEATS)
    return ["SnapshotIsInstalled", "got a snapshot again and again"];
  if (rejectionAt >= lately || rejections >= REPEATS)
    return ["FollowerAcceptsEntries", "rejected them again and again"];
  if (reach < end && !entries.has(end))
    return ["FollowerGetsEntries", `answered them, and never got entry ${end}`];
  return undefined;
}

function joinNames(servers: readonly Server[]): string {
  return joined(servers.map(({ name }) => name));
}
