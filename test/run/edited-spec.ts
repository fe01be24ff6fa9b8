/** Many tests read traces that were recorded with the committed spec. After an edit, they fail. */
import { spawnSync } from "node:child_process";
import { ROOT } from "../../tools/build/prepare.ts";

/** The modules whose actions and messages are in a step trace. */
const PROTOCOL = ["", "Snapshots", "Reads", "Leadership", "Membership", "Complete"].map(
  (part) => `spec/Raft${part}.tla`,
);

/** The modules of the protocol that differ from the last commit. Without git, there are none. */
export function listChangedModules(root = ROOT): string[] {
  const args = ["diff", "--name-only", "--relative", "HEAD", "--", ...PROTOCOL];
  const { status, stdout } = spawnSync("git", args, { cwd: root, encoding: "utf8" });
  return status === 0 ? stdout.split("\n").filter((file) => file !== "") : [];
}

/** What to read before the results of the tests. Null if the spec is as it was. */
export function describeEditedSpec(changed: readonly string[], isProved: boolean): string | null {
  if (changed.length === 0 && isProved) return null;
  return [
    `You have edited ${changed.join(", ") || "the spec"}, so many tests may fail although your edit is correct.`,
    "  The stored traces were recorded before it. They lack a new field, or have a step that a new guard forbids.",
    ...(isProved
      ? []
      : ["  The edit is not yet proved, so each test that expects PASSED fails too."]),
    "  To test the edit itself: npx lockstep model First, and npm start",
    "  To keep it, and record again what can be recorded: npm run renew",
    "  For the tests that still fail then, see docs/change-the-spec.md#stored-traces",
  ].join("\n");
}
