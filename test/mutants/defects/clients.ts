import { type Defect, gitHub } from "../defect.ts";

/** What clients are answered, and the state machine behind it: section 8. */
export const clientDefects: readonly Defect[] = [
  {
    name: "ReadsFromWhoeverLeads",
    does: "A leader answers reads from its own state without confirming that it still leads.",
    kind: "safety",
    sources: [
      gitHub("hashicorp/consul", 54),
      gitHub("adjoint-io/raft", 41),
      gitHub("deventlab/d-engine", 381),
      gitHub("RedisLabs/redisraft", 28),
    ],
    planted: [
      {
        file: "src/fuzz/targets/core/world.ts",
        find: `    const batch = this.#requests.sort(host, server, clients, requests);
    if (batch.commands.length + batch.readers.length === 0) return { type: "unheard" };
`,
        by: `    const others = requests.map((request, at) => {
      const client = clients[at];
      if (request === null || request.query === null || client === undefined) return request;
      const answer = host.machine.query(request.query);
      if (this.clients.post(client, request.number, answer)) this.answered.push(client);
      return null;
    });
    const batch = this.#requests.sort(host, server, clients, others);
    if (batch.commands.length + batch.readers.length === 0) {
      return { type: this.answered.length > 0 ? "taken" : "unheard" };
    }
`,
      },
    ],
    seenBy: "oracles",
    because:
      "Such a read is not a step of Raft, so it is not in the trace. Only the client can notice.",
  },
  {
    name: "RunsRetriesAgain",
    does: "A command that a client sends again is executed again.",
    kind: "safety",
    sources: [
      gitHub("rabbitmq/khepri", 250),
      gitHub("xline-kv/Xline", 88),
      gitHub("CurvineIO/curvine", 676),
    ],
    planted: [
      {
        file: "src/store/sessions.ts",
        find: "    if (known !== undefined) return known;\n",
        by: "",
      },
    ],
    seenBy: "oracles",
    because: "Raft does not know what commands mean, so the trace is correct.",
  },
  {
    name: "RunsTheLogAgainAfterARestart",
    does: "The state machine survives a crash, and the log is applied to it again from the beginning.",
    kind: "safety",
    sources: [gitHub("shaj13/raft", 27), gitHub("baidu/braft", 121)],
    planted: [
      {
        file: "src/fuzz/targets/core/host.ts",
        find: "    this.readers.clear();\n    this.machine = new KeyValueStore({ maxSessions: this.#options.maxSessions });\n",
        by: "    this.readers.clear();\n",
      },
    ],
    seenBy: "oracles",
    because: "The state machine's state is not a variable of Raft, so the trace is correct.",
  },
  {
    name: "AnswersForAnotherCommand",
    does: "A server answers the client that waits for an index, even if another command is there.",
    kind: "safety",
    sources: [gitHub("Hoverbear/old-raft-rs", 115)],
    planted: [
      {
        file: "src/fuzz/targets/core/execution.ts",
        find: "      if (answer === null || waiting.command !== entry.command) continue;\n",
        by: "      if (answer === null) continue;\n",
      },
    ],
    seenBy: "oracles",
    because: "Answers to clients are not in the trace. Only the client can notice.",
  },
];
