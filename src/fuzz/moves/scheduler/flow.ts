/**
 * What happens in each round without a decision: messages arrive, writes end, and servers restart.
 */
import type { Envelope } from "../network.ts";
import { failStorage } from "./decisions.ts";
import type { TrackedMessage } from "./mail.ts";
import type { RunState } from "./run-state.ts";

/** In rounds. */
const MAX_DELAY = 10;

/** @returns whether any message or work was ready, even if it waits for the next round */
export function flow(run: RunState): boolean {
  let hasFlow = false;
  for (const server of run.servers) {
    if (!run.busy.has(server) && work(run, server)) hasFlow = true;
  }
  const mail = run.mail;
  const due = mail.inFlight;
  // A message that is sent during this loop goes into the new list, and waits for the next round.
  mail.inFlight = [];
  for (const tracked of due) {
    if (tracked.isKept) continue;
    tracked.delay ??= delayOf(run, tracked);
    if (tracked.delay > MAX_DELAY || run.links.isCut(tracked.from, tracked.to)) {
      mail.keep(tracked);
      continue;
    }
    // A delayed message is not flow, so it does not keep the next decision from coming.
    if (tracked.delay-- > 0) {
      mail.inFlight.push(tracked);
      continue;
    }
    hasFlow = true;
    // The fault comes just before the message, so that it may hit a write that this one causes.
    const { storageFaultRate } = run.profile;
    if (storageFaultRate > 0 && run.random.happens(storageFaultRate / tracked.orderInKind))
      failStorage(run, tracked.to);
    if (run.random.happens(run.profile.lagRate)) mail.inFlight.push(tracked);
    else if (!run.deliver(tracked)) mail.keep(tracked);
    else if (run.random.happens(run.profile.repeatRate)) run.deliver(tracked);
  }
  return hasFlow;
}

/**
 * Lets a server do its next work: restart, compact, write or apply. Returns whether it had any,
 * even if that waits for the next round.
 */
function work(run: RunState, server: number): boolean {
  const { isUp, pendingWrites, pendingApplies, applied, snapshotIndex } = run.view(server);
  const { compactEvery } = run.parameters;
  const isNow = () => !run.random.happens(run.profile.lagRate);
  if (!isUp)
    return run.hasEnded(run.downtimeEnds[server]) && run.makeMove({ type: "restart", server });
  if (compactEvery > 0 && applied - snapshotIndex >= compactEvery && isNow()) {
    if (run.makeMove({ type: "compact", server, held: false })) return true;
  }
  const writes = pendingWrites > 0 && run.hasEnded(run.writesResume[server]);
  const applies = pendingApplies > 0 && run.hasEnded(run.appliesResume[server]);
  if (!writes && !applies) return false;
  const type = writes && (!applies || run.random.happens(700)) ? "flush" : "apply";
  const pending = type === "flush" ? pendingWrites : pendingApplies;
  // In a run without lag, nothing comes between two writes.
  // With lag, there is one piece of work in this round, or none.
  const count = run.profile.lagRate === 0 ? pending : Number(isNow());
  let made = 0;
  // `run.makeMove` would put off every piece after the first, because the server is then busy.
  while (made < count && run.cluster.makeMove({ type, server })) made++;
  if (made > 0) run.busy.add(server);
  // With a count of 0, the work only lags, so the round is not quiet.
  return made > 0 || count === 0;
}

/** The rounds for which a message waits. Beyond `MAX_DELAY`, only a decision delivers it. */
function delayOf({ random, profile }: RunState, { orderInKind }: TrackedMessage<Envelope>): number {
  const isHeld = random.happens(profile.holdRate + profile.rareHoldRate / Math.sqrt(orderInKind));
  return isHeld ? random.between(1, 2 * MAX_DELAY) : 0;
}
