import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { chaosTest } from "./raft-chaos.mjs";
import { ELECTION_TIMEOUT, Server } from "./small-raft.mjs";

const wait = () => setTimeout(ELECTION_TIMEOUT / 10);

async function play(run) {
  const { trace } = run;
  const [servers, disks] = [new Map(), new Map(run.servers.map((me) => [me, new Map()]))];
  let calls = 0;
  async function call(life, to, fields) {
    const request = { ...fields, from: life.server, to, id: ++calls };
    if (!trace.sent(life, request)) return undefined;
    const reply = await run.call(life, to, () => deliver(trace.life(to), request), wait);
    return reply && trace.received(life, reply) ? reply : undefined;
  }
  async function deliver(life, request) {
    trace.received(life, request);
    const fields = await servers.get(request.to).handle(request);
    const reply = { ...fields, from: request.to, to: request.from, id: request.id };
    return fields && trace.sent(life, reply) ? reply : undefined;
  }
  function start(me, life) {
    const apply = (index, command) => trace.applied(life, index, command);
    const stored = (change) => trace.stored(life, change);
    const own = { call: call.bind(null, life), apply, beforeWrite: () => run.beforeWrite(me) };
    servers.set(me, new Server({ me, servers: run.servers, disk: disks.get(me), stored, ...own }));
  }
  for (const { kind, server, command } of run.steps()) {
    if (kind === "start") start(server, trace.life(server));
    if (kind === "stop") await servers.get(server).stop();
    if (kind === "propose") servers.get(server).propose(command, () => run.answered(command));
    if (kind === "read") servers.get(server).read((state) => run.answered(command, state));
    if (kind === "inspect") run.answered(command, servers.get(server).state);
    if (kind === "wait") await wait();
  }
}

const header = { stores: ["term", "vote", "entries"] };
test("chaos", () =>
  chaosTest({ ordered: false, offers: ["read", "inspect"], header, virtual: true }, play));
