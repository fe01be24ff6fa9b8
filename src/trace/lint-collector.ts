import { withArticle } from "../support/counted.ts";
import type { TraceEvent, TraceHeader, TraceVariable } from "./format.ts";
import { SentMessages } from "./lint-messages.ts";
import { stepWarnings } from "./lint-steps.ts";
import type { LintProblem, LintWarning } from "./lint-warning.ts";

/** The variable that each action always changes. If the header lists it, the event must log it. */
const ALWAYS_CHANGED: Readonly<Partial<Record<TraceEvent["action"], TraceVariable>>> = {
  Timeout: "currentTerm",
  BecomeLeader: "role",
  ClientRequest: "log",
  AppendNoOp: "log",
  AdvanceCommitIndex: "commitIndex",
  Apply: "lastApplied",
  CompactLog: "snapshotIndex",
  ConfirmLeadership: "round",
};

/**
 * For each variable, an action that implies a change of it. If that action occurs and the listed
 * variable is never logged, the logger has forgotten it.
 */
const CHANGE_IMPLIED_BY: Readonly<Partial<Record<TraceVariable, TraceEvent["action"]>>> = {
  votedFor: "Timeout",
  votesGranted: "Timeout",
  lastApplied: "AdvanceCommitIndex",
  nextIndex: "AdvanceCommitIndex",
  matchIndex: "AdvanceCommitIndex",
};

const WORTH_LISTING = ["currentTerm", "votedFor", "log", "role", "commitIndex"] as const;

/**
 * Collects the lint warnings of a trace, event by event. Each kind is kept once, with its count.
 */
export class WarningCollector {
  readonly #header: TraceHeader;
  readonly #found = new Map<string, LintWarning>();
  readonly #messages: SentMessages;
  readonly #serversWithEvents = new Set<string>();
  /** The variables logged outside of a Restart, which has to log them anyway. */
  readonly #logged = new Set<TraceVariable>();
  readonly #unlogged = new Map<TraceVariable, Unlogged>();
  /** By action, the line of its first event. */
  readonly #actionLines = new Map<TraceEvent["action"], number>();
  readonly #lastIndexes = new Map<string, number>();

  constructor(header: TraceHeader) {
    this.#header = header;
    this.#messages = new SentMessages(header);
  }

  take(event: TraceEvent, line: number): void {
    if (!this.#serversWithEvents.has(event.server) && recoversSomething(event)) {
      this.#add(line, {
        rule: "restartAtFirst",
        problem: `the first event of ${event.server} is a Restart that recovers a term or a log`,
        remedy: "Trace from the beginning: every server starts at term 0 with an empty log",
      });
    }
    this.#serversWithEvents.add(event.server);
    if (!this.#actionLines.has(event.action)) this.#actionLines.set(event.action, line);
    this.#takeVariables(event, line);
    for (const what of stepWarnings(event, this.#header)) this.#add(line, what);
    this.#takeLog(event, line);
    this.#messages.take(event, line);
  }

  #takeVariables({ action, changed }: TraceEvent, line: number): void {
    for (const variable of this.#header.variables) {
      if (action !== "Restart" && changed?.[variable] !== undefined) this.#logged.add(variable);
    }
    const always = ALWAYS_CHANGED[action];
    if (always === undefined || !this.#header.variables.includes(always)) return;
    if (changed?.[always] !== undefined) return;
    const known = this.#unlogged.get(always);
    if (known === undefined) this.#unlogged.set(always, { line, count: 1, action });
    else known.count++;
  }

  /** Checks how a server logs its entries, which shows only over several events. */
  #takeLog({ server, action, changed }: TraceEvent, line: number): void {
    if (changed?.log === undefined) return;
    const [from, entries] = changed.log;
    // The server's last index before and after this event.
    const [before, after] = [this.#lastIndexes.get(server) ?? 0, from - 1 + entries.length];
    this.#lastIndexes.set(server, after);
    if (action === "Restart" && before > 0 && after === 0) {
      this.#add(line, {
        rule: "restartWithoutLog",
        problem: "a Restart recovers an empty log though the server had entries",
        remedy: "Write the whole log as it was read from stable storage, [1,[...]]",
      });
    } else if (action !== "Restart" && from === 1 && before >= 2 && after > before) {
      // The log has grown, and is logged from index 1. A single old entry is too little to warn
      // about.
      this.#add(line, {
        rule: "wholeLogs",
        problem: "the whole log is logged where entries were appended",
        remedy: "Right, but it makes traces long: write only what is new, [fromIndex, newEntries]",
      });
    }
  }

  /** All that was found, by line. */
  found(): readonly LintWarning[] {
    const all = [...this.#wholeTraceWarnings(), ...this.#found.values(), ...this.#messages.found()];
    return all.sort((a, b) => a.line - b.line);
  }

  #add(line: number, what: LintProblem): void {
    const key = `${what.rule} ${what.problem}`;
    const known = this.#found.get(key) ?? { ...what, line, count: 0 };
    this.#found.set(key, { ...known, count: known.count + 1 });
  }

  #wholeTraceWarnings(): readonly LintWarning[] {
    const { variables, server, servers } = this.#header;
    const unlisted = WORTH_LISTING.filter((variable) => !variables.includes(variable));
    const silent =
      server === undefined ? servers.filter((each) => !this.#serversWithEvents.has(each)) : [];
    return [
      ...this.#neverLogged(),
      ...unlisted.map((variable) => ({
        rule: "variableNotListed" as const,
        line: 1,
        count: 1,
        problem: `${variable} is not among the header's variables, so that it is computed and not compared`,
        remedy:
          "Log it if the implementation can show it: bugs are then found closer to their cause",
      })),
      ...(this.#serversWithEvents.size === 0 ? [] : silent).map((each) => ({
        rule: "serverWithoutEvents" as const,
        line: 1,
        count: 1,
        problem: `server ${each} takes no step`,
        remedy:
          "Right if it was down all the time. Otherwise its logger is not on, or it writes elsewhere",
      })),
    ];
  }

  #neverLogged(): readonly LintWarning[] {
    return this.#header.variables.flatMap((variable) => {
      const unlogged = this.#unlogged.get(variable);
      const hasLogged = this.#logged.has(variable);
      if (unlogged !== undefined) {
        const { action, line, count } = unlogged;
        return hasLogged
          ? [{ ...notLoggedBy(variable, action), line, count }]
          : [{ ...neverLogged(variable, `not even ${withArticle(action)}`), line, count: 1 }];
      }
      const action = CHANGE_IMPLIED_BY[variable];
      if (action === undefined) return [];
      const line = this.#actionLines.get(action);
      // A single server has no peers, so it never logs nextIndex or matchIndex.
      const isAlone = this.#header.servers.length === 1 && variable.endsWith("Index");
      if (line === undefined || hasLogged || isAlone) return [];
      return [
        { ...neverLogged(variable, `though there is ${withArticle(action)}`), line, count: 1 },
      ];
    });
  }
}

/** Events of an action that do not log what the action always changes. */
interface Unlogged {
  readonly line: number;
  count: number;
  readonly action: TraceEvent["action"];
}

function notLoggedBy(variable: TraceVariable, action: string): LintProblem {
  return {
    rule: "incompleteStep",
    problem: `${withArticle(action)} does not log ${variable}, which it always changes`,
    remedy: "Absent means unchanged: log what the variable is after the step",
  };
}

function neverLogged(variable: TraceVariable, detail: string): LintProblem {
  return {
    rule: "variableNeverLogged",
    problem: `${variable} is among the header's variables and no event logs it, ${detail}`,
    remedy: "Absent means unchanged: log it where it changes, or take it off the header's list",
  };
}

function recoversSomething({ action, changed }: TraceEvent): boolean {
  if (action !== "Restart") return false;
  return (changed?.currentTerm ?? 0) > 0 || (changed?.log?.[1].length ?? 0) > 0;
}
