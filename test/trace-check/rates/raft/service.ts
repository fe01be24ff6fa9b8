/** The state machine, and what a server does for its clients. */
import { append } from "./leader.ts";
import type { Server } from "./server.ts";
import type { Entry, Machine, Request } from "./types.ts";

/** A session drops a command whose serial number it has seen. */
export function execute(before: Machine, { requests }: Entry): Machine {
  let machine = before;
  for (const { value, client = 0, seq } of requests.flatMap(({ job }) => job.command ?? [])) {
    const { hash, serials } = machine;
    if (seq !== undefined && seq <= (serials[client] ?? 0)) continue;
    machine = {
      hash: (hash * 31 + value + 1) % 1_000_003,
      last: value,
      serials: { ...serials, [client]: seq ?? 0 },
    };
  }
  return machine;
}

export function findApplyLimit({ state: { log, commit }, world }: Server): number {
  return world.bug === "appliesUncommitted" ? log.length : Math.min(commit, log.length);
}

export function applyCommitted(server: Server): void {
  const { state } = server;
  const { on, bug } = server.world;
  const last = findApplyLimit(server);
  if (state.applied < last && on.durableMachine) server.store();

  for (const entry of state.log.slice(state.applied, last)) {
    const index = ++state.applied;
    if (bug === "appliesOnlyLast" && index < last) continue;

    const isEqual = entry.requests.some(({ job }) => job.command?.value === state.machine.last);
    if (bug !== "dropsEqualCommand" || !isEqual) {
      state.machine = execute(state.machine, entry);
      server.call.applied.push({ index, entry });
    }

    for (const write of server.writes.filter((it) => it.index === index))
      server.answer(
        write.request,
        write.entry === entry || bug === "answersByIndex" ? index : undefined,
      );
    server.writes = server.writes.filter((it) => it.index !== index);
  }
}

export function takeRequest(server: Server, request: Request): void {
  const { on } = server.world;
  const isRead = request.job.command === undefined;

  if (!server.leads) {
    if (!isRead && on.forwarding && server.leader)
      server.send(server.leader, { type: "Forward", request });
    else server.answer(request);
  } else if (isRead) beginRead(server, request);
  else if (on.batches) server.batch.push(request);
  else append(server, [request]);
}

function beginRead(server: Server, request: Request): void {
  const { commit, term } = server.state;
  const { bug, lastId } = server.world;
  if (server.termAt(commit) !== term && bug !== "readsBeforeOwnCommit") {
    server.answer(request);
    return;
  }
  server.reads.push({
    request,
    index: commit,
    afterId: lastId,
    isConfirmed: bug === "readsLocally",
  });
  server.hasNews = true;
}

export function serveReads(server: Server): void {
  const { applied } = server.state;
  for (const read of server.reads.splice(0)) {
    read.isConfirmed ||= server.hasMajority(
      (it) => it === server.name || server.progressOf(it).confirmed > read.afterId,
    );
    if (read.isConfirmed && applied >= read.index) server.answer(read.request, applied);
    else server.reads.push(read);
  }
}
