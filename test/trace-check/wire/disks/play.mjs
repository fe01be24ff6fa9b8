// The chaos test of queued-raft.mjs, in virtual time: node play.mjs DESIGN [ordered] [ALLOWED...]
// A line {"note":"early"} follows each line at which an unsafe order has occurred.
import { setTimeout } from "node:timers/promises";
import { chaosTest } from "../../../../loggers/raft-chaos.mjs";
import { createDisk, Server, TIMEOUT } from "./queued-raft.mjs";

const [design, ...words] = process.argv.slice(2);
const wait = () => setTimeout(TIMEOUT / 10);

async function play(run) {
  const { trace } = run;
  const servers = new Map();
  const disks = new Map(run.servers.map((me) => [me, createDisk()]));
  // What others have seen of each server: its last acknowledged index, and the last term of a vote.
  const memories = new Map(run.servers.map((me) => [me, { promised: 0, voted: 0 }]));
  let calls = 0;

  async function call(life, to, fields) {
    const request = { ...fields, from: life.server, to, id: ++calls };
    if (!trace.sent(life, request)) return undefined;
    const answer = await run.call(life, to, () => deliver(trace.life(to), request), wait);
    if (!answer || !trace.received(life, answer.reply)) return undefined;
    return { ...answer.reply, hadEntries: answer.hadEntries };
  }

  async function deliver(life, request) {
    const { from, to, id, term, prevLogIndex, entries = [] } = request;
    const server = servers.get(to);
    trace.received(life, request);
    const answer = await server.handle(request);
    const reply = { ...answer?.reply, from: to, to: from, id };
    if (!answer || !trace.sent(life, reply)) return undefined;

    const { memory } = server;
    if (reply.voteGranted) memory.voted = Math.max(memory.voted, term);
    if (reply.success && entries.length > 0 && server.term === term)
      memory.promised = Math.max(memory.promised, prevLogIndex + entries.length);
    if (answer.isEarly) server.noteEarly();
    return { ...answer, reply };
  }

  const start = (me, life) =>
    new Server({
      me,
      design,
      servers: run.servers,
      disk: disks.get(me),
      memory: memories.get(me),
      call: call.bind(null, life),
      apply: (index, command) => trace.applied(life, index, command),
      stored: (changes) => trace.stored(life, changes),
      beforeWrite: (mayFail) => run.beforeWrite(me, { mayFail, wait }),
      report: (error) => run.report(error),
      noteEarly: () => run.note(me, "early"),
    });

  for (const { kind, server: name, command } of run.steps()) {
    const server = servers.get(name);
    if (kind === "start") servers.set(name, start(name, trace.life(name)));
    if (kind === "stop" || kind === "unplug") await server.stop(kind === "unplug");
    if (kind === "propose") server.propose(command, () => run.answered(command));
    if (kind === "inspect") run.answered(command, server.state);
    if (kind === "compact") server.compact();
    if (kind === "wait") await wait();
  }
}

const allow = words.filter((it) => it !== "ordered");
const options = {
  ordered: words.includes("ordered"),
  virtual: true,
  offers: ["inspect", "compact", "unplug"],
  header: { stores: ["term", "vote", "entries", "snapshots"], allow },
};
await chaosTest(options, play).catch((error) => {
  console.log(error.message);
  process.exitCode = 1;
});
