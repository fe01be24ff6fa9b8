/** Connects your Raft to Lockstep: one line of JSON in, one line out. You need not change this file. */
import { Console } from "node:console";
import { createInterface } from "node:readline";
import { Effects, type Message } from "./node.js";

// Standard output carries the answers, so console.log goes to standard error.
globalThis.console = new Console(process.stderr);
const { Raft } = await import("./raft.js");

interface Request {
  do: string;
  server: string;
  servers: string[];
  disk: string | null;
  command: string;
  message?: Message & { from: string };
}

const servers: Record<string, InstanceType<typeof Raft>> = {};

function handle({ do: action, server, message, ...request }: Request): object {
  if (action === "start") servers[server] = new Raft(server, request.servers);
  const raft = servers[server];
  raft.effects = new Effects();
  if (action === "start" && request.disk !== null) raft.onRestart(JSON.parse(request.disk));
  if (action === "timeout") raft.onElectionTimeout();
  if (action === "heartbeat") raft.onHeartbeatTimeout();
  if (action === "propose") raft.onClientCommand(request.command);
  if (action === "snapshot") raft.onSnapshotDue();
  if (message?.type === "RequestVoteRequest") raft.onRequestVote(message.from, message);
  if (message?.type === "RequestVoteResponse") raft.onRequestVoteResponse(message.from, message);
  if (message?.type === "AppendEntriesRequest") raft.onAppendEntries(message.from, message);
  if (message?.type === "AppendEntriesResponse")
    raft.onAppendEntriesResponse(message.from, message);
  if (message?.type === "InstallSnapshotRequest") raft.onInstallSnapshot(message.from, message);
  const { role, currentTerm, votedFor, log, commitIndex, lastApplied } = raft;
  const { snapshotIndex, snapshotTerm, nextIndex, matchIndex } = raft;
  const state = {
    ...{ role, currentTerm, votedFor, log, commitIndex, lastApplied, snapshotIndex, snapshotTerm },
    ...(role === "Candidate" && { votesGranted: [...raft.votesGranted] }),
    ...(role === "Leader" && { nextIndex, matchIndex }),
  };
  return { state, machine: raft.machine, offers: { snapshots: true }, ...raft.effects };
}

createInterface({ input: process.stdin }).on("line", (line) => {
  let answer: object;
  try {
    answer = handle(JSON.parse(line));
  } catch (error) {
    console.error(error);
    answer = { error: String(error) };
  }
  process.stdout.write(`${JSON.stringify(answer)}\n`);
});
