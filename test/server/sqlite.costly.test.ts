/** A state machine on a real SQLite. Its `snapshot` holds a transaction until its last line. */
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { expect, onTestFinished, test } from "vitest";
import type { ReplicatedStateMachine } from "../../src/index.ts";
import { ChangingCluster } from "./changing-cluster.ts";
import { until } from "./cluster.ts";

const FIXED_ROWS = 10_000;
const ROW_CHARACTERS = 2000;

class Articles implements ReplicatedStateMachine {
  readonly database: DatabaseSync;
  restoredCharacters = 0;

  constructor(file: string) {
    this.database = new DatabaseSync(file);
    this.database.exec("PRAGMA synchronous = OFF; CREATE TABLE articles (name TEXT)");
    this.#insert(Array.from({ length: FIXED_ROWS }, (_, n) => `${n}`.padEnd(ROW_CHARACTERS, ".")));
  }

  #insert(names: readonly string[]): void {
    this.database.exec("BEGIN");
    const insert = this.database.prepare("INSERT INTO articles VALUES (?)");
    for (const name of names) insert.run(name);
    this.database.exec("COMMIT");
  }

  apply(name: string): string {
    this.#insert([name]);
    return "stored";
  }

  query(): string {
    const rows = this.database.prepare("SELECT name FROM articles WHERE rowid > ?").all(FIXED_ROWS);
    return rows.map(({ name }) => name).join();
  }

  *snapshot(): Generator<string> {
    this.database.exec("BEGIN");
    const rows = this.database.prepare("SELECT name FROM articles ORDER BY rowid");
    for (const { name } of rows.iterate()) yield `${name}\n`;
    this.database.exec("COMMIT");
  }

  restore(text: string): void {
    this.restoredCharacters = text.length;
    this.database.exec("DELETE FROM articles");
    this.#insert(text.split("\n").slice(0, -1));
  }
}

test("a snapshot of 20 MB passes a restart and a joining server", async () => {
  const cluster = await ChangingCluster.start(1, 2);
  const machines: Articles[] = [];
  onTestFinished(async () => {
    await cluster.remove();
    for (const { database } of machines) database.close();
  });
  const start = async (id: string) => {
    await cluster.stop(id);
    const machine = new Articles(join(cluster.folder, `${machines.length}.db`));
    machines.push(machine);
    return await cluster.start(id, { machine, limits: {} });
  };
  const leadAndStore = async (name: string) => {
    const server = await start("s1");
    await server.waitForLeader();
    expect(await server.execute(name)).toMatchObject({ answer: "stored" });
    return server;
  };

  await (await leadAndStore("first")).takeSnapshot();
  const leader = await leadAndStore("second");
  await start("s2");
  const address = cluster.addressOf("s2");
  await leader.changeMembers({ type: "add", id: "s2", address, learner: true });
  await leader.execute("third");

  for (const machine of machines.slice(1)) {
    await until(() => machine.query() === "first,second,third" || null, 120);
    expect(machine.restoredCharacters).toBeGreaterThan(20_000_000);
  }
  for (const { database } of machines) expect(database.isTransaction).toBe(false);
});
