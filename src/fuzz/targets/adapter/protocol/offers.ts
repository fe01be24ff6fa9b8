/** What an adapter can offer, and what is not tried without each offer. */

import { counted } from "../../../../support/counted.ts";
import { suggestion } from "../../../../support/suggest.ts";
import { excerpt } from "../../../../support/text.ts";
import { isObject } from "../../../../support/unknown.ts";
import { findKind, MOVE_KINDS, type MoveType } from "../../../moves/kinds.ts";
import { AdapterError, type AdapterOffers } from "./protocol.ts";

/**
 * Something that an adapter can do besides the five basic calls. The adapter declares its offers in
 * the answer to `start`, and the simulator uses no other. For example, with
 * `"offers":{"snapshots":true}`, some runs get the call `snapshot`. Without it no run does, and the
 * report of a search lists snapshots as not tried.
 *
 * `electionTicks` and `commitQuorum` are declared in the same place. They are left out here,
 * because they only give a number, and add nothing to try.
 */
export type Offer = Exclude<keyof AdapterOffers, "electionTicks" | "commitQuorum">;

const BOOLEANS = [true, false];

/** Each offer, with its values and with what it adds to the runs. That of `witnesses` is an example. */
export const OFFERS: Readonly<Record<Offer, { values: readonly unknown[]; adds: string }>> = {
  snapshots: { values: BOOLEANS, adds: "snapshots" },
  members: { values: ["append", "apply"], adds: "changes of members" },
  handover: { values: BOOLEANS, adds: "transfers of leadership" },
  answers: { values: BOOLEANS, adds: "answers to clients' commands" },
  reads: { values: ["quorum", "lease"], adds: "reads" },
  writesLater: { values: BOOLEANS, adds: "crashes between two writes" },
  appliesLater: { values: BOOLEANS, adds: "entries that are applied later" },
  ticks: { values: BOOLEANS, adds: "your own timers" },
  seed: { values: BOOLEANS, adds: "other settings of your Raft in each run" },
  storageFails: { values: BOOLEANS, adds: "writes and loads that fail" },
  handoverAnywhere: { values: BOOLEANS, adds: "transfers that a follower is asked for" },
  everyRead: { values: BOOLEANS, adds: "single reads that no client repeats" },
  slowClock: { values: BOOLEANS, adds: "elections with one slow clock" },
  stop: { values: BOOLEANS, adds: "orderly stops" },
  preVotes: { values: BOOLEANS, adds: "the rules of pre-votes" },
  stickyLeader: { values: BOOLEANS, adds: "a server that returns, and must depose nobody" },
  stalledDisks: { values: BOOLEANS, adds: "commits while the disks of a minority stall" },
  answersChanges: { values: BOOLEANS, adds: "answers to changes of members" },
  longSeries: { values: BOOLEANS, adds: "some hundred commands in a row" },
  witnesses: { values: [["s3"]], adds: "witnesses" },
};

/** The offers that only extend another one. */
export const EXTENDED_OFFER: Readonly<Partial<Record<Offer, Offer>>> = {
  handoverAnywhere: "handover",
  everyRead: "reads",
  slowClock: "ticks",
  stickyLeader: "preVotes",
  stalledDisks: "writesLater",
  answersChanges: "members",
};

/** These may depend on what the seed has chosen. A run has one while each of its starts makes it. */
const PROMISES = ["preVotes", "stickyLeader", "stalledDisks", "answersChanges"] as const;

/** The offers that each run reads from its own starts. */
export const OFFERS_OF_A_RUN: readonly Offer[] = [...PROMISES, "witnesses"];

/** Whether an adapter makes this offer. An empty list of witnesses is none. */
export function makesOffer(offers: AdapterOffers, offer: Offer): boolean {
  return offer === "witnesses" ? Boolean(offers.witnesses?.length) : Boolean(offers[offer]);
}

/**
 * The offers of a run after an answer to `start`.
 *
 * @param value the offers in that answer. If it has none, they stay as they are
 * @param isFirst whether it is the first answer of its run
 */
export function updateOffers(
  known: AdapterOffers,
  value: unknown,
  isFirst: boolean,
): AdapterOffers {
  if (!isObject(value)) return known;
  let offers = known;
  // Only these names are read, because any other has no meaning after the very first answer.
  for (const name of OFFERS_OF_A_RUN) {
    const setting = value[name];
    if (setting === known[name]) continue;
    if (setting !== undefined) checkOffer(name, setting);
    if (isFirst || (name !== "witnesses" && !setting)) offers = { ...offers, [name]: setting };
  }
  if (isFirst && offers !== known) checkNeeds(offers);
  return offers;
}

/** The witnesses among the servers of a run. An adapter may name the same ones for each size. */
export function readWitnesses(offers: AdapterOffers, servers: readonly string[]): string[] {
  const witnesses = servers.filter((id) => offers.witnesses?.includes(id));
  if (witnesses.length < servers.length) return witnesses;
  throw new AdapterError(
    `The offer "witnesses" names all of ${servers.join(", ")}, so no server could lead. Give it for the "servers" of each "start".`,
  );
}

/** Whether an adapter with these offers has a kind of move. */
export function offersMove(offers: AdapterOffers, type: MoveType): boolean {
  const kind = MOVE_KINDS[type];
  return "offer" in kind ? Boolean(offers[kind.offer]) : findKind(type).only !== "core";
}

const RUNS_WITHOUT_OFFERS = 400;
const RUNS_PER_OFFER = 200;
/** No search makes more runs unless it is asked to. */
export const MAX_DEFAULT_RUNS = 2000;

/** How many runs a search makes by default. Each offer adds situations, and each run has only some. */
export function defaultRunsFor(offers: AdapterOffers): number {
  const count = (Object.keys(OFFERS) as Offer[]).filter((it) => makesOffer(offers, it)).length;
  return Math.min(MAX_DEFAULT_RUNS, RUNS_WITHOUT_OFFERS + RUNS_PER_OFFER * count);
}

const DEFAULT_ELECTION_TICKS = 10;
const MAX_ELECTION_TICKS = 1000;

/** The shortest election timeout of an adapter that counts ticks. */
export function electionTicksOf(offers: AdapterOffers): number {
  return offers.electionTicks ?? DEFAULT_ELECTION_TICKS;
}

/** Reads and validates the offers in an answer to `start`. */
export function readOffers(value: unknown): AdapterOffers {
  const offers = value ?? {};
  if (!isObject(offers)) {
    throw new AdapterError(
      `"offers" is ${excerpt(JSON.stringify(value))}. Give an object, such as {"snapshots":true}.`,
    );
  }
  for (const [name, setting] of Object.entries(offers)) checkOffer(name, setting);
  if (offers.reads === "lease" && offers.ticks !== true) {
    throw new AdapterError(
      'The offer "reads":"lease" needs "ticks":true, because a lease rests on a clock.',
    );
  }
  if (offers.commitQuorum !== undefined && offers.members !== undefined) {
    throw new AdapterError(
      'The offer "commitQuorum" needs fixed voters. Leave out the offer "members".',
    );
  }
  checkNeeds(offers);
  return offers;
}

function checkNeeds(offers: AdapterOffers): void {
  for (const [name, needed] of Object.entries(EXTENDED_OFFER)) {
    if (offers[name as Offer] && !offers[needed])
      throw new AdapterError(`The offer "${name}" needs the offer "${needed}". Add that one too.`);
  }
}

/** The number may depend on the size of the cluster, so each run reads it from its own first answer. */
export function readCommitQuorum(offers: unknown, voters: number): number {
  const { commitQuorum } = readOffers(offers);
  if (commitQuorum !== undefined && commitQuorum <= voters) return commitQuorum;
  throw new AdapterError(
    `The offer "commitQuorum" is ${commitQuorum ?? "missing"} for ${counted(voters, "server")}. Give it in each answer to "start", for the "servers" of that call.`,
  );
}

function checkOffer(name: string, setting: unknown): void {
  const wrong = `The offer "${name}" is ${excerpt(JSON.stringify(setting))}.`;
  if (name === "electionTicks") {
    const ticks = Number.isInteger(setting) ? Number(setting) : 0;
    if (ticks >= 2 && ticks <= MAX_ELECTION_TICKS) return;
    throw new AdapterError(`${wrong} Give a whole number from 2 to ${MAX_ELECTION_TICKS}.`);
  }
  if (name === "commitQuorum") {
    if (Number.isSafeInteger(setting) && Number(setting) >= 1) return;
    throw new AdapterError(`${wrong} Give the number of voters that commit an entry, such as 2.`);
  }
  if (name === "witnesses") {
    if (Array.isArray(setting) && setting.every((each) => /^s[1-9]\d*$/.test(each))) return;
    throw new AdapterError(`${wrong} Give a list of servers, such as ["s3"].`);
  }
  if (!Object.hasOwn(OFFERS, name)) {
    const names = [...Object.keys(OFFERS), "electionTicks", "commitQuorum"];
    throw new AdapterError(
      `There is no offer "${excerpt(name)}"${suggestion(name, names)}. The offers are ${names.join(", ")}.`,
    );
  }
  const { values } = OFFERS[name as Offer];
  if (values.includes(setting)) return;
  throw new AdapterError(
    `${wrong} Give ${values.map((each) => JSON.stringify(each)).join(" or ")}.`,
  );
}
