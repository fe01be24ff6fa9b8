/**
 * The lines of one server may begin later than those of the others. Their lines then have the
 * requests that it has got meanwhile, and its replies.
 */
import type { Message } from "../../kernel/read/read-message.ts";
import { toKey } from "../../kernel/same-message.ts";
import { isEvidence } from "../wire/trace.ts";
import { findFirstLog } from "./first-log.ts";
import { findLastIndex, isOfLeader } from "./made-up.ts";
import type { Opening, PlacedLine, ServerOpening } from "./opening.ts";
import type { Log } from "./tree.ts";

/** A logged request that may have arrived before the first line of its receiver. */
export interface Offer {
  readonly request: Message;
  readonly line: PlacedLine;
  /** The log that it brings or confirms. */
  readonly log: Log;
}

export interface LateServer {
  readonly id: number;
  /** Those of each sender are in their order. */
  readonly offers: readonly Offer[];
  /** By each reply whose request it has not logged: the offer that it answers. */
  readonly answers: ReadonlyMap<Message, Offer>;
}

/** A server is late only if it has answered a logged request unseen. Silence alone excuses nothing. */
export function findLateServers(opening: Opening): readonly LateServer[] {
  const replies = [...opening.inFlight.keys(), ...opening.orphans];
  return opening.servers.flatMap((server) => {
    const { id } = server;
    const offers = opening.servers.flatMap((sender) => [...listOffers(opening, sender, server)]);
    const firstLog = findFirstLog(opening.tree, server);
    const taken = offers.filter(
      ({ request, log }) => request.kind === "Ask" || log.index <= (firstLog?.index ?? Infinity),
    );

    const answers = new Map<Message, Offer>();
    for (const reply of replies.filter(({ from }) => from === id)) {
      const offer = findAnswered(opening, reply, reply.index === undefined ? taken : offers);
      if (offer !== undefined) answers.set(reply, offer);
    }
    return answers.size > 0 ? { id, offers, answers } : [];
  });
}

function* listOffers(
  { tree, inFlight }: Opening,
  sender: ServerOpening,
  receiver: ServerOpening,
): Generator<Offer> {
  const [first, last] = [receiver.lines[0], receiver.lines.at(-1)];
  if (first === undefined || last === undefined) return;
  const isInterleaved = sender.lines.some(
    ({ file, position }) => file === first.file && position < last.position,
  );
  const isLoggedSend = (it: Message) =>
    it.from === receiver.id && isEvidence(it) && !inFlight.has(it);

  for (const line of sender.lines) {
    if (isInterleaved ? line.position > first.position : line.received.some(isLoggedSend)) return;

    for (const request of line.sent.filter((it) => it.kind === "Ask" || isOfLeader(it))) {
      const { to, term = 0 } = request;
      if (to === receiver.id && term <= receiver.highestTerm)
        yield { request, line, log: tree.cut(tree.findLog(term), findLastIndex(request)) };
    }
  }
}

/** The offer with the id of a reply, or else the last one that fits. */
function findAnswered({ inFlight, header }: Opening, reply: Message, offers: readonly Offer[]) {
  const { kind, to, term, id, index } = reply;
  if (kind !== "Vote" && kind !== "Ack") return undefined;

  const receipt = inFlight.get(reply)?.position ?? Number.POSITIVE_INFINITY;
  const earlier = offers.filter(
    ({ request, line }) =>
      request.from === to &&
      request.term === term &&
      isOfLeader(request) === (kind === "Ack") &&
      line.position < receipt,
  );
  const isNamed = ({ request }: Offer) =>
    id !== undefined && request.id !== undefined && toKey(request.id) === toKey(id);
  if (id !== undefined && header.format === "wire") return earlier.findLast(isNamed);

  const fitting = earlier.filter(({ log }) => (index ?? log.index) === log.index);
  return fitting.findLast(isNamed) ?? fitting.at(-1);
}
