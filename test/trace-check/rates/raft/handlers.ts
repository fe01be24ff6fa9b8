/** The calls of a server: for a message, and for its timers and threads. */
import {
  answerPreVote,
  answerRequestVote,
  campaign,
  countPreVote,
  countVote,
} from "./elections.ts";
import { answerLeader } from "./follower.ts";
import {
  advanceCommit,
  append,
  broadcast,
  changeVoters,
  countAck,
  isSettled,
  sendHeartbeats,
  sendSnapshot,
} from "./leader.ts";
import type { Server } from "./server.ts";
import { applyCommitted, findApplyLimit, serveReads, takeRequest } from "./service.ts";
import type { Call, Message } from "./types.ts";

/** Runs the body of a handler, and what follows every body. */
export function runCall(server: Server, cause: Partial<Call>, body?: () => void): Call {
  const { state } = server;
  const { on } = server.world;
  const call: Call = {
    server: server.name,
    sent: [],
    applied: [],
    asked: [],
    answered: [],
    state,
    ...cause,
  };
  server.call = call;
  body?.();

  const mustStoreVote = !server.isVoteStored && !on.volatileVote;
  if (!on.asyncWrites || mustStoreVote || state.snapshot !== server.disk.snapshot) server.store();
  if (server.leads) advanceCommit(server);
  if (!on.applyThread && !call.restarted && !call.initial) applyCommitted(server);
  serveReads(server);
  if (server.leads && server.hasNews && !on.sendThread) broadcast(server);
  if (!server.isVoteStored) server.held.push(...call.sent.splice(0));

  call.state = { ...state };
  return call;
}

export function receive(server: Server, message: Message): void {
  if (message.term > server.state.term && message.type !== "PreVote") server.follow(message.term);

  switch (message.type) {
    case "PreVote":
      answerPreVote(server, message);
      break;
    case "PreVoteReply":
      countPreVote(server, message);
      break;
    case "RequestVote":
      answerRequestVote(server, message);
      break;
    case "RequestVoteReply":
      countVote(server, message);
      break;
    case "AppendEntries":
    case "InstallSnapshot":
      answerLeader(server, message);
      break;
    case "AppendEntriesReply":
    case "InstallSnapshotReply":
      countAck(server, message);
      break;
    case "Delegate":
      sendSnapshot(server, message.peer);
      break;
    case "Forward":
      if (server.leads) takeRequest(server, message.request);
  }
}

/** The bodies of the calls that are due in this tick. Each must run before the next is asked for. */
export function* listDueCalls(
  server: Server,
  { mayChangeVoters }: { mayChangeVoters: boolean },
): Generator<() => void> {
  const { state, name } = server;
  const { on, random, now, bug } = server.world;

  const isDirty = state.log !== server.disk.log || server.held.length > 0 || !server.isVoteStored;
  if (isDirty && random.happens(400)) yield () => flush(server);
  if (on.applyThread && state.applied < findApplyLimit(server) && random.happens(400))
    yield () => applyCommitted(server);

  const { applied, commit, snapshot, machine } = state;
  const mayCompact =
    applied >= snapshot.index + 3 && applied <= commit && commit <= state.log.length;
  if (on.snapshots && mayCompact && random.happens(300))
    yield () => {
      state.snapshot = { index: bug === "snapshotAtCommit" ? commit : applied, machine };
    };

  const isVoter = server.voters.includes(name);
  if (!server.leads) {
    if (isVoter && now >= server.electionAt)
      yield () => campaign(server, on.preVote ? "PreVote" : "RequestVote");
    return;
  }

  const isCutOff = !server.hasMajority(
    (it) => it === name || server.progressOf(it).heardAt > now - 20,
  );
  if ((!isVoter && isSettled(server)) || (on.stepsDown && isCutOff)) {
    yield () => server.follow(state.term);
    return;
  }

  if (on.members && mayChangeVoters && isSettled(server) && random.happens(80))
    yield () => changeVoters(server);
  if (server.batch.length > 0 && random.happens(300))
    yield () => append(server, server.batch.splice(0));
  if (server.hasNews || now >= server.heartbeatAt) yield () => broadcast(server);
  if (on.heartbeats && now % 7 === 0) yield () => sendHeartbeats(server);
}

function flush(server: Server): void {
  server.store();
  server.call.sent.push(...server.held.splice(0));
}
