/** The targets of `lockstep fuzz`, and which options each one takes. */
import { badInput } from "../command.ts";
import { given } from "../options.ts";

/** Each target but our core is chosen by the option of its name. The first that is given counts. */
const CHOSEN_BY_OPTION = ["maelstrom", "labrpc", "exec", "whole-servers"] as const;

/** The kind of Raft that a command runs. */
export type TargetName = (typeof CHOSEN_BY_OPTION)[number] | "core";

const NODES: readonly TargetName[] = ["maelstrom", "labrpc"];
const OTHER_RAFTS: readonly TargetName[] = ["exec", ...NODES];
/** A seed repeats their runs. */
const SEEDED: readonly TargetName[] = ["core", "whole-servers", "exec"];
/** Their runs are lists of moves, which a schedule can store. */
const WITH_MOVES: readonly TargetName[] = ["core", "exec"];
const ALL: readonly TargetName[] = [...SEEDED, ...NODES];

interface Row {
  readonly targets: readonly TargetName[];
  /** Whether it shapes a search. `--replay` does not take it then. */
  readonly isForSearch?: true;
}

/** Who takes each option. If a command has several wrong ones, the error names the first of them. */
const TAKEN_BY = {
  "real-time": { targets: ["labrpc"] },
  labrpc: { targets: ["labrpc"] },
  maelstrom: { targets: ["maelstrom"] },
  "election-timeout": { targets: NODES },
  restarts: { targets: NODES },
  faults: { targets: NODES },
  scenarios: { targets: NODES },
  "snapshot-every": { targets: NODES },
  read: { targets: NODES },
  mapping: { targets: NODES },

  exec: { targets: ["exec"] },
  timeout: { targets: OTHER_RAFTS },
  strict: { targets: ["exec"] },
  allow: { targets: OTHER_RAFTS },
  "harm-moves": { targets: ["exec"] },
  "explain-for": { targets: ["exec"] },
  open: { targets: ["exec"] },

  for: { targets: ALL, isForSearch: true },
  workers: { targets: ALL, isForSearch: true },
  corpus: { targets: WITH_MOVES, isForSearch: true },
  runs: { targets: ALL, isForSearch: true },
  seed: { targets: SEEDED, isForSearch: true },
  servers: { targets: ALL, isForSearch: true },
  forget: { targets: ["core"], isForSearch: true },
  replay: { targets: WITH_MOVES },
  "check-every": { targets: ["core"], isForSearch: true },
  "keep-going": { targets: ALL, isForSearch: true },
  "list-rules": { targets: ["core"] },
  "whole-servers": { targets: ["whole-servers"] },
  engine: { targets: SEEDED },

  out: { targets: ALL },
  verbose: { targets: ALL },
  format: { targets: ALL },
  report: { targets: ALL },
  json: { targets: ALL },
} as const satisfies Record<string, Row>;

/** What a command line gave. An option that has no row in the table is an error of types. */
type Values<Given> = Given & Record<Exclude<keyof Given, keyof typeof TAKEN_BY>, never>;

const ROWS: readonly (readonly [string, Row])[] = Object.entries(TAKEN_BY);

/** The target of a command. @throws CommandError for an option that it does not take */
export function chooseTarget<Given extends Readonly<Record<string, unknown>>>(
  values: Values<Given>,
): TargetName {
  const isGiven = (option: string) => given(values, [option]).length > 0;
  const target = CHOSEN_BY_OPTION.find(isGiven) ?? "core";
  requireRaft(target, values[target]);
  const rows = ROWS.filter(([option]) => isGiven(option));

  const [ofSearch] = rows.find(([, row]) => row.isForSearch) ?? [];
  if (isGiven("replay") && SEEDED.includes(target) && ofSearch !== undefined)
    throw badInput(`--replay takes everything from its schedule: leave --${ofSearch} out.`);

  const wrong = rows.find(([, row]) => !row.targets.includes(target));
  if (wrong !== undefined) throw badInput(explainWrongOption(target, ...wrong));
  return target;
}

/** A variable that a script has not set gives an empty value. */
function requireRaft(target: TargetName, value: unknown): void {
  if (target === "exec" && value === "")
    throw badInput("--exec is empty: give the command that starts your adapter.");
  if (target === "maelstrom" && String(value).trim() === "")
    throw badInput("--maelstrom is empty: give the command that starts your node.");
  if (target === "labrpc" && value === "")
    throw badInput("--labrpc is empty: give the folder of your Raft.");
}

function explainWrongOption(target: TargetName, option: string, { targets }: Row): string {
  if (option === "labrpc") return "Give --maelstrom or --labrpc, not both.";
  if (targets.every((each) => NODES.includes(each)))
    return `--${option} needs ${targets.map((each) => `--${each}`).join(" or ")}.`;

  switch (target) {
    case "maelstrom":
    case "labrpc": {
      const why = ["seed", "replay", "corpus"].includes(option)
        ? " Its runs do not repeat. To check one again, give its files to lockstep check."
        : "";
      return `--${target} does not take --${option}: leave it out.${why}`;
    }
    case "exec":
      return `--${option} is for Lockstep's own Raft: leave it out with --exec.`;
    case "whole-servers":
    case "core":
      return targets.includes("core")
        ? `--${target} does not take --${option}: leave one of them out.`
        : `--${option} needs --exec.`;
  }
}
