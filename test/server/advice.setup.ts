/** What advice.costly.test.ts and its long cases share. */
import { rmSync } from "node:fs";
import { afterEach } from "vitest";
import type { NodeServer } from "../../src/index.ts";
import { lockstepAgain } from "../cli/program.ts";
import type { ChangingCluster } from "./changing-cluster.ts";
import { until } from "./cluster.ts";

export let cluster: ChangingCluster;
afterEach(() => cluster.remove());

/** Makes it the cluster of this test. */
export function useCluster(own: ChangingCluster): void {
  cluster = own;
}

export const HEALTH = { health: "127.0.0.1:0" };

export const at = (id: string) => `${id}=${cluster.addressOf(id)}`;
export const eventually = (holds: () => boolean) => until(() => holds() || null);
export const wipe = async (id: string) => {
  await cluster.stop(id);
  rmSync(cluster.folderOf(id), { recursive: true });
};

export function client(...args: readonly string[]) {
  return lockstepAgain([
    "client",
    ...args,
    ...[...cluster.running.keys()].flatMap((id) => ["--server", at(id)]),
  ]);
}

export async function ready({ healthAddress }: NodeServer, path = "/ready") {
  const response = await fetch(`http://${healthAddress}${path}`);
  return { status: response.status, ...(await response.json()) };
}

export function remedyOf(server: string, beginning: string): Promise<string> {
  return until(() => {
    const line = cluster.logged.find(
      (one) => one.server === server && one.message.startsWith(beginning),
    );
    return line === undefined ? null : String(line.fields.remedy);
  });
}

export async function allApplied(): Promise<void> {
  await cluster.client.put("a", "1");
  const { lastIndex } = (await cluster.leader()).status();
  await eventually(() =>
    [...cluster.running.values()].every((one) => one.status().lastApplied >= lastIndex),
  );
}
