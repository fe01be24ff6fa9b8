/** A request that passes the rules only for want of an order is counted. The kernel decides on it. */

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { KEPT_BY_ID } from "../../../trace-check/read/handlers/channel.ts";
import { checkTraces } from "../assuming.ts";
import { oldReply, written } from "../clients/cases.ts";
import { ScriptedRun, withoutIds } from "../clients/scripted-run.ts";
import { filesOf, standingOf, verdictOf } from "../handlers/lines.ts";
import { check } from "../reports/run-check.ts";

async function outcomeOf(traces: Parameters<typeof checkTraces>[0]): Promise<string> {
  return standingOf(await checkTraces(traces));
}

const asks = (id: string) => ({ asked: [{ id, command: id }] });

/** n1 takes a heartbeat's reply from before the read, after so many later ones were lost. */
function lateReply(lost: number): ScriptedRun {
  const run = written();
  const reply = run.reply(run.send("n1", "n2"));
  run.read("n1", "r");
  for (let count = 0; count < lost; count++) run.reply(run.send("n1", "n2"));
  return run.receive(reply).answer("n1", "r", 1);
}

function resentReply(): ScriptedRun {
  const run = written();
  const reply = run.reply(run.send("n1", "n2"));
  for (let count = 0; count < 5000; count++) run.call("n3");
  run
    .read("n1", "r")
    .deliver("Ping", "n1", "n2")
    .call("n2", { sent: [reply] });
  return run.receive(reply).answer("n1", "r", 1);
}

/** Only n2 confirms a read of n1, of five servers. */
const minority = () => {
  const run = new ScriptedRun({ servers: ["n1", "n2", "n3", "n4", "n5"] }).elect("n1", "n2", "n3");
  return run.round("n1", "n2").read("n1", "r").round("n1", "n2");
};

function rejectedTwice(): ScriptedRun {
  const run = written().call("n2", asks("a"));
  const received = run.message("Forward", "n2", "n3");
  const rejects = { received, answered: [{ id: "a", refused: true }] };
  run
    .call("n2", { sent: [received] })
    .call("n3", rejects)
    .call("n3", rejects);
  return run.write("n1", "a").commit("n1", "n2").answer("n1", "a", 2);
}

const NUMBERED = { client: 7, seq: 1, op: "incr" };

const put = () => written().write("n1", "c2", { op: "put", key: "x" });

/** The same lines, where an entry has the fields of that command beside its term. */
const flat = ({ lines }: ScriptedRun): object[] =>
  JSON.parse(JSON.stringify(lines).replaceAll(/("term":1),"command":\{(.*?)\}/g, "$1,$2"));

type Case = readonly [name: string, lines: () => readonly object[], one: string, files: string];

// biome-ignore format: one run a line
const CASES: readonly Case[] = [
  ["a forwarded request that is repeated, and rejected twice", () => rejectedTwice().lines, "certified", "uncertified 1+0"],
  ["a reply without an id", () => withoutIds(oldReply().lines), "certified 1+0", "certified 1+0"],
  ["an old reply behind many others", () => lateReply(600).lines, "LeaderIsConfirmed", "LeaderIsConfirmed"],
  ["an old reply that is forgotten", () => lateReply(2 * KEPT_BY_ID).lines, "uncertified 1+0", "uncertified 1+0"],
  ["a minority without ids", () => withoutIds(minority().answer("n1", "r", 0).lines), "LeaderIsConfirmed", "LeaderIsConfirmed"],
  ["a minority that may have relayed", () => withoutIds(minority().answer("n1", "r", 0).deliver("Gossip", "n3", "n2").lines), "LeaderIsConfirmed", "uncertified 1+0"],
  ["a fresh read under a lease", () => written({ reads: "lease" }).read("n1", "r").answer("n1", "r", 1).lines, "uncertified", "uncertified 1+0"],
  ["a command that is forwarded in a logged message", () => written().call("n3", asks("c2")).deliver("Forward", "n3", "n1").append("n1", "c2").commit("n1", "n2").answer("n1", "c2", 2).lines, "certified", "certified"],
  ["a command that is forwarded in secret", () => written().call("n3", asks("c2")).append("n1", "c2").commit("n1", "n2").answer("n1", "c2", 2).lines, "certified", "certified 1+0"],
  ["the same, and rejected", () => written().call("n3", asks("c2")).append("n1", "c2").reject("n3", "c2").lines, "RefusedCannotCommit", "uncertified 1+0"],
  ["a rejection, and a retry that may have come before it", () => written().write("n1", "c2").reject("n1", "c2").call("n3", asks("c2")).lines, "RefusedCannotCommit", "uncertified 1+0"],
  ["a rejection, and a retry that came after it", () => written().write("n1", "c2").reject("n1", "c2").deliver("Hint", "n1", "n3").call("n3", asks("c2")).lines, "RefusedCannotCommit", "RefusedCannotCommit"],
  ["a rejection by a follower, and a retry at the leader", () => written().call("n3", asks("c2")).reject("n3", "c2").write("n1", "c2").commit("n1", "n2").answer("n1", "c2", 2).lines, "certified", "certified"],
  ["a rejection, where the entry may be that of an equal request", () => written().call("n1", asks("c2")).call("n3", { asked: [{ id: "c3", command: "c2" }] }).append("n1", "c2").reject("n1", "c2").lines, "uncertified", "uncertified 1+0"],
  ["an answer about an entry with the fields of its command", () => flat(put().commit("n1", "n2").answer("n1", "c2", 2)), "certified", "certified"],
  ["a rejection of such a command", () => flat(put().reject("n1", "c2")), "RefusedCannotCommit", "RefusedCannotCommit"],
  ["a rejection of a change of the members", () => written().append("n1", "c2", asks("c2"), ["n1", "n2"]).reject("n1", "c2").lines, "RefusedCannotCommit", "RefusedCannotCommit"],
  ["a rejection of a command that equals a leader's empty entry", () => written().call("n3", asks("noop")).reject("n3", "noop").append("n1", "noop").commit("n1", "n2").lines, "uncertified", "uncertified 1+0"],
  ["a rejection of an empty command that its call appended", () => written().write("n1", "c2", {}).reject("n1", "c2").lines, "RefusedCannotCommit", "RefusedCannotCommit"],
  ["a reply that is sent again with its id, long before and after the read", () => resentReply().lines, "certified 1+0", "certified 1+0"],
  ["a session that rejects the second copy of a command", () => written().write("n1", "a", NUMBERED).write("n1", "b", NUMBERED).commit("n1", "n2").answer("n1", "a", 2).reject("n1", "b").lines, "certified", "certified"],
  ["a session that rejects both copies", () => written().write("n1", "a", NUMBERED).write("n1", "b", NUMBERED).commit("n1", "n2").reject("n1", "a").reject("n1", "b").lines, "RefusedCannotCommit", "RefusedCannotCommit"],
  ["a read behind an allowed rule", () => written({ allow: ["LeaderIsConfirmed"] }).read("n1", "r").answer("n1", "r", 1).lines, "uncertified", "uncertified 2+0"],
];

test.each(CASES)("%s", async (_, run, one, files) => {
  const lines = run();
  expect(await outcomeOf({ lines })).toBe(one);
  expect(await outcomeOf(filesOf(lines))).toBe(files);
});

test("a server may reject the last attempt without knowing that another one's entry is lost", async () => {
  const run = (commit: (run: ScriptedRun) => ScriptedRun) => {
    const retried = written().write("n1", "c2").call("n3", asks("c2"));
    const replaced = commit(retried.elect("n2", "n3").append("n2", "other"));
    return { lines: replaced.round("n2", "n1").reject("n1", "c2").reject("n3", "c2").lines };
  };
  const safe = run((each) => each.commit("n2", "n1"));
  expect(verdictOf(await checkTraces(safe, { engine: "tlc" }))).toBe("passes");
  expect(verdictOf(await checkTraces(run((each) => each)))).toBe("RefusedCannotCommit");
});

test("the report counts a request that the certificate assumes to be safe", async () => {
  const text = withoutIds(oldReply().lines).map((line) => JSON.stringify(line));
  const { exitCode, stdout } = await withScratchFolder("lockstep-undecided-", async (folder) => {
    await writeFile(join(folder, "run.ndjson"), text.join("\n"));
    return await check("--allow=freshReply", folder);
  });
  expect(exitCode).toBe(0);
  expect(stdout).toMatch(/^PASSED.*assumed:? +the safe reading of 1 request/s);
});

test("a rejection that cannot be compared with a new entry is not certified", async () => {
  const text = JSON.stringify(put().reject("n1", "c2").lines);
  const lines = JSON.parse(text.replaceAll(/("term":1),"command":\{(.*?)\}/g, '$1,$2,"ts":5'));
  expect(await outcomeOf({ lines })).toBe("uncertified 1+0");
});

test.each([{}, { currentTerm: 1 }, { log: [3, []] }])(
  "an idle line with %j does not let a former leader commit",
  async (state) => {
    const { lines } = written().append("n1", "y").round("n1", "n2");
    const later = [{ currentTerm: 2, role: "Follower", commitIndex: 1 }, { commitIndex: 2 }];
    const calls = [state, ...later].map((each) => ({ server: "n1", state: each }));
    expect(await outcomeOf({ lines: [...lines, ...calls] })).toBe("IsCommitted");
  },
);

test.each([
  ["a later request", written(), 2],
  ["the first request", new ScriptedRun().elect("n1", "n2"), 1],
])("an entry that is older than %s does not answer it", async (_, run, index) => {
  run.append("n1", "a").call("n3", asks("a")).commit("n1", "n2");
  expect(await outcomeOf(run.answer("n1", "a", index))).toBe("uncertified 1+0");
});
