/** What properties.test.ts and its long cases share. */
import { readFile } from "node:fs/promises";
import { specFile } from "../../src/tla/setup/spec-folders.ts";

/**
 * The properties of a module that take no parameter, from a line on. A step formula counts as its
 * property.
 */
async function propertiesIn(module: string, from: string): Promise<readonly string[]> {
  const text = await readFile(specFile(`${module}.tla`), "utf8");
  const properties = text.slice(text.indexOf(from));
  return (properties.match(/^\w+(?= +==)/gm) ?? []).map((name) => name.replace(/Step$/, ""));
}

/** Snapshots restate these two of Raft, and join them with their own. */
const RESTATED = ["CommitIndexGrowsOrReturns", "LastAppliedGrowsOrReturns", "SnapshotGrows"];

export const propertiesOfMembership = () =>
  propertiesIn("RaftMembership", "What is promised across");

export async function propertiesOfSpec(): Promise<readonly string[]> {
  const names = [
    ...(await propertiesIn("RaftProperties", "")),
    ...(await propertiesIn("RaftSnapshots", "What snapshots promise")),
    ...(await propertiesIn("RaftReads", "What reads promise")),
    ...(await propertiesOfMembership()),
  ];
  const own = names.filter((name) => name !== "RequestTypes" && !RESTATED.includes(name));
  return [...new Set([...own, "TypeOK"])].sort();
}
