/** Short traces in the form of spec/checker/Outcome.tla. Most choices are right, and a few are random. */
import { randomFrom } from "../damage/correct-runs.ts";

interface Entry {
  readonly term: number;
  readonly commands: readonly string[];
}

export const WITNESS = "n3";

export interface ModuleLine {
  readonly server: string;
  readonly term: number;
  readonly isLeader: boolean;
  readonly isInitial: boolean;
  readonly isRestart: boolean;
  readonly isWitness: boolean;
  readonly log: readonly Entry[];
  readonly commitIndex: number;
  readonly lastApplied: number;
  readonly digest: number;
  readonly applied: readonly (readonly string[])[];
  readonly snapshot?: number;
  readonly asked: readonly { id: string; command: string; hasSerial: boolean }[];
  readonly answered: readonly { id: string; index: number; isRefused: boolean }[];
}

interface Request {
  readonly id: string;
  readonly command: string;
  /** For a command, its index, or 0 if it is in no log. For a read, the highest earlier answer. */
  readonly index: number;
  attempts: number;
}

const LINES = 10;

// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
export function randomTrace(seed: number): readonly ModuleLine[] {
  const random = randomFrom(seed);
  const slips = (rarity = 40) => random(rarity) === 0;
  const between = (least: number, limit: number) => least + random(limit - least + 1);
  const truth: Entry[] = [];
  const requests: Request[] = [];
  const lines: ModuleLine[] = [];
  let term = 1;
  let answeredUpTo = 0;
  /** The highest index that a server with commands has logged as committed. */
  let committed = 0;

  /** The entries up to here are in some line, so no command can be added to them. */
  let logged = 0;

  const add = (request: Omit<Request, "id" | "attempts">): Request => {
    requests.push({ ...request, id: `q${requests.length}`, attempts: 0 });
    return requests.at(-1) as Request;
  };

  /** Returns the index of the entry. */
  const append = (command: string): number => {
    const last = truth.at(-1);
    if (last === undefined || truth.length === logged || last.commands.length === 0)
      return truth.push({ term, commands: [command] });
    truth[truth.length - 1] = { term, commands: [...last.commands, command] };
    return truth.length;
  };

  const ask = (): Request => {
    const retried = requests[random(4 * requests.length + 1)];
    // Only a command with a serial number may be retried under a new id.
    if (retried?.index && retried.command !== "" && random(2) === 0) return add(retried);
    if (retried !== undefined) return retried;
    const kind = random(5);
    const command = kind < 2 ? "" : `${random(2) === 0 ? "set" : "serial"} q${requests.length}`;
    if (random(4) === 0) truth.push({ term, commands: [] });
    return add({ command, index: kind < 2 ? answeredUpTo : kind < 4 ? append(command) : 0 });
  };

  const answer = (lastApplied: number) => {
    const request = requests[random(requests.length)] as Request;
    const { id, command } = request;
    if (request.attempts === 0) return [];
    if (command !== "" && (request.index === 0) !== slips(15)) {
      request.attempts--;
      return [{ id, index: 0, isRefused: true }];
    }
    if (request.index > lastApplied && !slips(3)) return [];
    if (command !== "" && request.index > committed) return [];
    const right = command === "" ? lastApplied : Math.max(1, request.index);
    const wrong = between(Number(command !== ""), command === "" ? truth.length : right);
    const index = slips(6) ? wrong : right;
    answeredUpTo = Math.max(answeredUpTo, index);
    return [{ id, index, isRefused: false }];
  };

  const spoiled = (applied: ModuleLine["applied"]) => {
    const choices = [[...applied, ["x"]], [...applied, ...applied.slice(-1)], applied.toReversed()];
    // An empty list may be followed by a late one, which the module does not have.
    if (applied.length > 1) choices.push(applied.toSpliced(random(applied.length), 1));
    return choices[random(choices.length)] as ModuleLine["applied"];
  };

  // A log from before the trace has the command of a request that is in no new entry.
  if (seed % 5 === 0) {
    logged = truth.push({ term, commands: ["set old"] });
    add({ command: "set old", index: 0 });
    const flags = { isInitial: true, isRestart: false, isLeader: false, isWitness: false };
    const nothing = {
      commitIndex: 0,
      lastApplied: 0,
      digest: 0,
      applied: [],
      asked: [],
      answered: [],
    };
    lines.push({ server: "n1", term, log: [...truth], ...flags, ...nothing });
  }

  /** So many of the last lines are restarts with an empty disk. */
  const wipes = random(3) === 0 ? 3 : 0;
  while (lines.length < LINES) {
    const server = random(8) === 0 ? WITNESS : `n${1 + random(2)}`;
    const isWitness = server === WITNESS;
    const before = lines.findLast((line) => line.server === server);
    const isWiped = lines.length >= LINES - wipes;
    const isRestart = isWiped || random(8) === 0;
    term += Number(random(6) === 0);
    const asked = [...new Set(random(3) === 0 ? [ask(), ask()] : [ask()])];
    for (const request of asked) request.attempts++;
    logged = truth.length;
    const wrong = { term: term + random(2), commands: ["y"] };
    const log = isWiped ? [] : truth.map((entry) => (slips(150) ? wrong : entry));
    const applyFrom = isWiped ? 0 : (before?.lastApplied ?? 0);
    const from = isRestart ? between(0, applyFrom) : applyFrom;
    const commitIndex = between(isRestart ? from : (before?.commitIndex ?? 0), log.length);
    const lastApplied = random(2) === 0 ? commitIndex : between(from, commitIndex);
    if (!isWitness) committed = Math.max(committed, commitIndex);
    const applied = log
      .slice(from, isWitness ? from : lastApplied)
      .flatMap(({ commands }) => (commands.length > 0 ? [commands] : []));
    const loadsSnapshot = seed % 3 === 0 && !isRestart && applied.length > 1;
    if (loadsSnapshot) applied.pop();
    lines.push({
      ...(loadsSnapshot && { snapshot: lastApplied }),
      server,
      term,
      isInitial: false,
      isRestart,
      isWitness,
      log,
      commitIndex,
      lastApplied,
      digest: seed % 7 === 0 && isRestart ? 0 : lastApplied,
      isLeader: (server === `n${1 + (term % 2)}`) !== slips(),
      applied: slips(25) ? spoiled(applied) : applied,
      asked: asked.map(({ id, command }) => ({ id, command, hasSerial: /^serial/.test(command) })),
      answered: isWiped || (isWitness && !slips(3)) ? [] : answer(lastApplied),
    });
  }
  return lines;
}
