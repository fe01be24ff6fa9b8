/**
 * Three servers and the files of their program in one process, for `descriptors.costly.test.ts`.
 *
 * Usage: node crowded-servers.mjs OPTIONS, as JSON: those of startServer for each server. It prints
 * the log. For each line of its input it writes much, and then prints "written".
 */
import { openSync } from "node:fs";
import { createInterface } from "node:readline";
import { KeyValueMachine, startServer } from "../../dist/src/index.js";

for (let file = 0; file < 50; file++) openSync(process.execPath, "r");

/** @type {import("../../dist/src/index.js").NodeServerOptions[]} */
const allOptions = JSON.parse(process.argv[2] ?? "");
const servers = await Promise.all(
  allOptions.map((options) =>
    startServer({
      founding: true,
      ...options,
      machine: new KeyValueMachine(),
      log: (_, message, fields) => console.log(options.id, message, JSON.stringify(fields)),
    }),
  ),
);
for (const { stopped } of servers) stopped.then(() => process.exit(1));
console.log("ready", JSON.stringify(servers.map(({ healthAddress }) => healthAddress)));

const command = JSON.stringify({ operation: { type: "put", key: "k", value: "x".repeat(3000) } });
for await (const _ of createInterface({ input: process.stdin })) {
  for (let written = 0; written < 20;) {
    const outcomes = await Promise.all(servers.map((server) => server.execute(command)));
    if (outcomes.some(({ status }) => status === "executed")) written++;
    else await new Promise((resolve) => setTimeout(resolve, 10));
  }
  console.log("written");
}
process.exit(0);
