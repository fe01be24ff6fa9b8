// A job queue in a service of three processes. In three terminals, with --founding only the first time:
//   WEB=8201 node job-queue.mjs a --founding
//   WEB=8202 node job-queue.mjs b --founding
//   WEB=8203 node job-queue.mjs c --founding
// Then, with any of them:
//   curl -d '{"work":"send the bill"}' -H 'Idempotency-Key: order-17' http://127.0.0.1:8201/add
//   curl -d '{"worker":"w1","seconds":30}' http://127.0.0.1:8202/take
//   curl -d '{"worker":"w1","id":1}' http://127.0.0.1:8203/done
import { createServer } from "node:http";
import { SessionClient, SessionMachine, startServer } from "lockstep-raft";

const { WEB = "8201", SERVERS = "a=127.0.0.1:8101,b=127.0.0.1:8102,c=127.0.0.1:8103" } =
  process.env;
const servers = Object.fromEntries(SERVERS.split(",").map((server) => server.split("=")));
const [, , id = "a"] = process.argv;
const founding = process.argv.includes("--founding");

/** Jobs wait, are taken for some seconds, and are gone when they are done. */
class Queue {
  timestamps = true;
  #jobs = new Map();
  #lastId = 0;

  apply(command, _index, _isAwaited, { time }) {
    const { type, ...given } = parsed(command);
    switch (type) {
      case "add":
        this.#jobs.set(++this.#lastId, { id: this.#lastId, work: given.work, until: 0 });
        return JSON.stringify({ id: this.#lastId });
      case "take": {
        if (!(given.seconds > 0)) return JSON.stringify({ error: "seconds: a number is expected" });
        const job = [...this.#jobs.values()].find(({ until }) => until <= time) ?? null;
        if (job !== null) {
          Object.assign(job, { worker: given.worker, until: time + 1000 * given.seconds });
        }
        return JSON.stringify(job);
      }
      case "done": {
        // Another worker may have taken it since: then it is that one's to end.
        const isOwn = this.#jobs.get(given.id)?.worker === given.worker;
        return JSON.stringify({ isDone: isOwn && this.#jobs.delete(given.id) });
      }
      default:
        return JSON.stringify({ error: "there is /add, /take, /done and /jobs" });
    }
  }

  query() {
    return JSON.stringify({ jobs: this.#jobs.size });
  }

  snapshot() {
    return [JSON.stringify([this.#lastId, ...this.#jobs.values()])];
  }

  restore(text) {
    const [lastId, ...jobs] = JSON.parse(text);
    this.#lastId = lastId;
    this.#jobs = new Map(jobs.map((job) => [job.id, job]));
  }
}

/** A state machine must not throw, whatever it is sent. */
function parsed(text) {
  try {
    return JSON.parse(text) ?? {};
  } catch {
    return {};
  }
}

const cluster = { clusterId: "jobs", servers };
const machine = new SessionMachine(new Queue());
const server = await startServer({ ...cluster, id, folder: `jobs-${id}`, founding, machine });
const client = new SessionClient(cluster);

const web = createServer(async (request, response) => {
  try {
    let body = "";
    for await (const piece of request) body += piece;
    const type = request.url.slice(1);
    const command = JSON.stringify({ ...parsed(body), type });
    const { "idempotency-key": key } = request.headers;
    const answer =
      type === "jobs" ? await client.read("") : (await client.propose(command, { key })).answer;
    response.end(answer);
  } catch (error) {
    response.writeHead(503).end(JSON.stringify({ error: error.message }));
  }
});
web.listen(Number(WEB), "127.0.0.1", () => console.log(`http://127.0.0.1:${WEB}`));

process.on("SIGTERM", async () => {
  web.close();
  await server.stop();
  client.close();
});
server.stopped.then((error) => {
  if (error === null) return;
  console.error(error.message);
  process.exit(1);
});
