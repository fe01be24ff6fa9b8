// The chaos test of queued-raft.ts, in virtual time: node play.ts DESIGN [ordered] [ALLOWED...]
// A line {"note":"early"} follows each line at which an unsafe order has occurred.
import { setTimeout } from "node:timers/promises";
import { type ChaosRun, chaosTest } from "../../../../loggers/raft-chaos.mjs";
import { createDisk, type Parts, type Request } from "./queued-parts.ts";
import { Server, TIMEOUT } from "./queued-raft.ts";

type Life = ReturnType<ChaosRun["trace"]["life"]>;

const [design = "book", ...words] = process.argv.slice(2);
const wait = () => setTimeout(TIMEOUT / 10);

async function play(run: ChaosRun) {
  const { trace } = run;
  const servers = new Map<string, Server>();
  const find = (name = "") => servers.get(name) as Server;
  let calls = 0;

  async function call(life: Life, to: string, fields: Request) {
    const request = { ...fields, from: `${life.server}`, to, id: ++calls };
    if (!trace.sent(life, request)) return undefined;
    if (request.type === "RequestVoteRequest") find(request.from).parts.seen.asked = request.term;
    const answer = await run.call(life, to, () => deliver(trace.life(to), request), wait);
    return answer && trace.received(life, answer.reply) ? answer : undefined;
  }

  async function deliver(life: Life, request: Request & { from: string; to: string; id: number }) {
    const { from, to, id, term } = request;
    const server = find(to);
    trace.received(life, request);
    const answer = await server.handle(from, request);
    if (answer === undefined) return undefined;
    const reply = { ...answer.reply, from: to, to: from, id };
    if (!trace.sent(life, reply)) return undefined;

    const { seen, noteEarly } = server.parts;
    if (reply.voteGranted) seen.voted = Math.max(seen.voted, term);
    if (reply.success && "entries" in request && request.entries.length > 0 && server.term === term)
      seen.promised = Math.max(seen.promised, request.prevLogIndex + request.entries.length);
    if (answer.isEarly) noteEarly();
    return { ...answer, reply };
  }

  function start(me: string): void {
    const life = trace.life(me);
    const old = servers.get(me)?.parts;
    const parts: Parts = {
      me,
      design,
      servers: run.servers,
      disk: old?.disk ?? createDisk(),
      seen: old?.seen ?? { promised: 0, voted: 0, asked: 0 },
      call: (to, request) => call(life, to, request),
      apply: (index, command) => trace.applied(life, index, command),
      stored: (changes) => trace.stored(life, changes),
      beforeWrite: (mayFail) => run.beforeWrite(me, { mayFail, wait }),
      report: (error) => run.report(error),
      noteEarly: () => run.note(me, "early"),
    };
    servers.set(me, new Server(parts));
  }

  for (const { kind, server = "", command = "" } of run.steps()) {
    if (kind === "start") start(server);
    if (kind === "stop" || kind === "unplug") await find(server).stop(kind === "unplug");
    if (kind === "propose") find(server).propose(command, () => run.answered(command));
    if (kind === "inspect") run.answered(command, find(server).state);
    if (kind === "compact") find(server).compact();
    if (kind === "wait") await wait();
  }
}

const allow = words.filter((it) => it !== "ordered");
const options = {
  ordered: words.includes("ordered"),
  virtual: true,
  offers: ["inspect", "compact", "unplug"],
  header: { stores: ["term", "vote", "entries", "snapshots"], allow },
} as const;
await chaosTest(options, play).catch((error) => {
  console.log(error.message);
  process.exitCode = 1;
});
