/** A server of any release, in a process of its own. Its state is the list of its commands. */
const [library = "", options = ""] = process.argv.slice(2);
const { SessionMachine, startServer } = await import(library);

/** @type {string[]} */
let commands = [];
/** @type {import("../../../src/index.ts").ReplicatedStateMachine} */
const list = {
  apply: (command) => String(commands.push(command)),
  query: () => "",
  snapshot: () => [JSON.stringify(commands)],
  restore(text) {
    commands = JSON.parse(text);
  },
};
const machine = new SessionMachine(list, { maxSessions: 3 });
await startServer({ ...JSON.parse(options), machine });

process.on("message", () => process.send?.(commands));
process.on("disconnect", () => process.exit());
process.send?.("started");
