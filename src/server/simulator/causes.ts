/** Decides which failures of whole servers share a row of `--keep-going`, and how bad each is. */
import { maskValues, type Sighting } from "../../fuzz/engine/groups.ts";
import type { CauseKind } from "../../fuzz/engine/table.ts";
import type { FailedRun } from "./target.ts";
import type { Property, Violation } from "./world.ts";

export const CAUSE_KINDS: Readonly<Record<Property, CauseKind>> = {
  Linearizable: "harm",
  NoAcknowledgedWriteIsLost: "harm",
  StatesAgree: "harm",
  SnapshotsStayIntact: "harm",
  HistoriesStayApart: "harm",
  ServersKeepRunning: "crash",
  ServesAgain: "stall",
  CallsEnd: "stall",
  NothingStarves: "stall",
  SlowCallsAreAnswered: "stall",
  PlannedWorkFailsNoWrite: "stall",
  NoNeedlessElections: "stall",
  ElectionsHaveCause: "rule",
  MachineIsCalledAsStated: "rule",
  ServersSayWhatToDo: "rule",
  DiskFaultsAreNoticed: "rule",
  LogsStayBounded: "rule",
  SlowMachinesAreNoticed: "rule",
  OneProcessWrites: "rule",
  CommandsKeepTheirRules: "rule",
  HostKeepsContract: "rule",
  TraceIsOfTheSpec: "rule",
};

/** All failures have one length, so the first of a cause stays its example. Only that one is saved. */
export function identifyFailure({ violation }: FailedRun): Sighting {
  const { property } = violation;
  return { key: `${property} ${nameCase(violation)}`, property, after: [], length: 0 };
}

/** The other texts depend on the operator's task, so one bug would get many rows. */
function nameCase({ property, what }: Violation): string {
  const [line = ""] = what.split("\n", 1);
  if (property === "HostKeepsContract") return line.split(":", 1).join();
  return property === "ServersKeepRunning" ? maskValues(line.replace(/^\S+|\S*\/\S*/g, "")) : "";
}
