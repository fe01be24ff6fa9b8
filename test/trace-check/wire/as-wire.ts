/**
 * Logs a run as a Raft with threads would: only its messages, each earlier or later than its
 * handler.
 */
import { configurationIn } from "../../../src/core/configuration.ts";
import type { Line, Random } from "../damage/correct-runs.ts";

/** How many lines later a message that is lost may be logged. */
const MAX_DELAY = 200;

/** A line of the wire trace, and its time in lines of the run. */
interface Timed {
  readonly line: Line;
  time: number;
  /** A server's threads end when it restarts. */
  readonly incarnation: { readonly from: number; to: number };
  readonly receipts: Timed[];
}

/** In a step trace, a configuration is a command. */
function withConfigurations(message: Line): Line {
  const marked = (entry: Line) => ({ ...entry, configuration: configurationIn(entry.command) });
  return message.entries ? { ...message, entries: message.entries.map(marked) } : message;
}

/** A step trace, as calls with whole messages. */
export function callsOfSteps([header = {}, ...events]: readonly Line[]): Line[] {
  const messages = new Map<string, Line>();
  const logs = new Map<string, Line[]>(header.servers.map((server: string) => [server, []]));
  const lastApplied = new Map<string, number>();
  const calls = events.map(({ server, action, index, received, changed, sent: steps = [] }) => {
    const log = logs.get(server) as Line[];
    if (changed?.log) {
      log.length = changed.log[0] - 1;
      log.push(...changed.log[1]);
    }
    const sent = steps.map(withConfigurations);
    for (const message of sent) messages.set(message.id, message);
    const before = lastApplied.get(server) ?? 0;
    lastApplied.set(server, changed?.lastApplied ?? before);
    return {
      server,
      restarted: action === "Restart",
      received: messages.get(received),
      sent,
      applied: action === "Apply" ? log.slice(before, index) : [],
      state: { lastApplied: lastApplied.get(server) },
    };
  });
  // A leader may never send its change, so the messages alone may not show it.
  const votersChange = events.some(({ action }) => action === "ChangeConfiguration");
  return [{ ...header, votersChange }, ...calls];
}

const isReply = ({ type }: Line) => /^(AppendEntries|RequestVote)Response$/.test(type);

/** With `hasIds`, a reply that is sent in the call of its request gets that id. Others get none. */
function logged(message: Line, call: Line, hasIds: boolean): Line {
  const { received: request } = call;
  if (!isReply(message)) return hasIds ? message : { ...message, id: undefined };
  const isOfRequest =
    request?.from === message.to &&
    request.term === message.term &&
    request.type === message.type.replace("Response", "Request");
  if (!hasIds || !isOfRequest) return { ...message, id: undefined };
  // Most Rafts have no matchIndex in a reply: the request says it.
  const isImplied = message.matchIndex === request.prevLogIndex + request.entries?.length;
  return { ...message, id: request.id, ...(isImplied && { matchIndex: undefined }) };
}

/** The entries that a call has applied. The last one is at `lastApplied`. */
function appliedIn({ applied = [], state }: Line): Line[] {
  return applied.map(({ index, command }: Line, offset: number) => ({
    index: index ?? state.lastApplied - applied.length + 1 + offset,
    command,
  }));
}

/** @param run a handler trace in the order of time, in which each message has an id of its own */
export function asWire([header = {}, ...calls]: readonly Line[], random: Random): Line[] {
  const hasIds = random(4) > 0;
  const all: Timed[] = [];
  const incarnations = new Map<string, Timed["incarnation"]>();
  const sends = new Map<string, Timed>();
  for (const [time, call] of calls.entries()) {
    const { server, received } = call;
    const ended = incarnations.get(server);
    if (ended && call.restarted) ended.to = time;
    const incarnation = ended && !call.restarted ? ended : { from: time, to: Infinity };
    incarnations.set(server, incarnation);
    const add = (fields: Line) => {
      const timed = { line: { server, ...fields }, time, incarnation, receipts: [] };
      all.push(timed);
      return timed;
    };
    if (call.restarted) add({ restarted: true });
    if (received) {
      const send = sends.get(`${received.from} ${received.id}`) as Timed;
      send.receipts.push(add({ received: send.line.sent }));
    }
    for (const message of call.sent ?? []) {
      const sent = logged({ from: server, ...message }, call, hasIds);
      sends.set(`${server} ${message.id}`, add({ sent }));
    }
    for (const applied of appliedIn(call)) add({ applied });
  }
  for (const send of sends.values()) shift(send, random);
  const { servers, voters, votersChange, witnesses, goesByApplied, commitQuorum } = header;
  const options = { servers, voters, votersChange, witnesses, goesByApplied, commitQuorum };
  const lines = all.sort((a, b) => a.time - b.time).map(({ line }) => line);
  return [{ format: "lockstep-raft-wire", version: 1, ...options }, ...lines];
}

/** Moves a send later and its receipts earlier, but no receipt before the send. */
function shift(send: Timed, random: Random): void {
  const between = (low: number, high: number) => low + ((high - low) * (1 + random(98))) / 100;
  const latest = Math.min(send.receipts[0]?.time ?? send.time + MAX_DELAY, send.incarnation.to);
  if (random(2) === 0) send.time = between(send.time, latest);
  for (const receipt of send.receipts)
    if (random(2) === 0)
      receipt.time = between(Math.max(send.time, receipt.incarnation.from), receipt.time);
}
