/** `lockstep check --history`: checks the saved history of a cluster's clients again. */
import { createReadStream } from "node:fs";
import { checkLinearizability, type HistoryOperation } from "../../fuzz/history/linearizability.ts";
import { readLines } from "../../support/lines.ts";
import { cannotBeRead } from "../../support/system-error.ts";
import {
  badInput,
  type CommandIo,
  type ExitCode,
  exitCodeOfVerdict,
  runVerdict,
} from "../command.ts";
import { jsonText, styled, verdictWord } from "../io.ts";
import { JSON_OPTION, parseFlags } from "../option-table.ts";
import { requireNonEmpty } from "../options.ts";
import { counted } from "../progress.ts";

export const HISTORY_OPTION = {
  "history FILE": `check what clients saw for linearizability instead: the history.jsonl of a run of
    lockstep cluster`,
};

/** Whether the arguments ask for a history, and not for traces. */
export function namesHistory(args: readonly string[]): boolean {
  return args.some((arg) => arg === "--history" || arg.startsWith("--history="));
}

/** Checks whether the history is linearizable. */
export async function checkHistoryFile(args: readonly string[], io: CommandIo): Promise<ExitCode> {
  const values = parseFlags(args, { ...HISTORY_OPTION, ...JSON_OPTION });
  const file = values.history ?? "";
  requireNonEmpty("--history", file);
  const operations = await readHistory(file);
  const { fault, undecided } = checkLinearizability(operations);
  const verdict = runVerdict(fault === null, undecided);
  const answered = operations.filter((operation) => operation.answered !== null).length;
  const keys = new Set(operations.map(({ operation }) => operation.key)).size;
  if (values.json) {
    const unknown = operations.length - answered;
    io.stdout(jsonText({ verdict, answered, unknown, keys, fault, undecided }));
  } else {
    const of = `${counted(answered, "operation")} on ${counted(keys, "key")}`;
    const sentences = {
      holds: `${of}, as one store could have answered them`,
      violated: `not linearizable: ${fault?.explanation}`,
      undecided: `${of}; too large to check: ${undecided.join(", ")}`,
    };
    // A history is checked without the spec, so an edit of that does not matter here.
    const word = verdict === "holds" ? styled(io, "green", "PASSED") : verdictWord(io, verdict);
    io.stdout(`${word}  ${sentences[verdict]}\n`);
  }
  return exitCodeOfVerdict(verdict);
}

async function readHistory(file: string): Promise<readonly HistoryOperation[]> {
  const operations: HistoryOperation[] = [];
  let line = 0;
  try {
    for await (const text of readLines(createReadStream(file))) {
      line++;
      if (text.trim() !== "") operations.push(parseOperation(text, `${file}, line ${line}`));
    }
  } catch (error) {
    if (error instanceof Error && "syscall" in error) throw badInput(cannotBeRead(file, error));
    throw error;
  }
  if (operations.length === 0) throw badInput(`${file} has no operation: ${EXPECTED}.`);
  // The file is sorted by key, but `checkLinearizability` needs the order of the requests.
  return operations.sort((one, other) => one.invoked - other.invoked);
}

const EXPECTED = "expected the history.jsonl of a run of lockstep cluster";
const TYPES = ["get", "put", "delete", "compareAndSet"];

function parseOperation(text: string, where: string): HistoryOperation {
  let value: Partial<HistoryOperation> | null = null;
  try {
    value = JSON.parse(text);
  } catch {
    // Invalid JSON gets the same error as any other invalid line.
  }
  const { operation, invoked, answered, answer } = value ?? {};
  const isOperation =
    typeof operation?.key === "string" &&
    TYPES.includes(operation.type) &&
    Number.isSafeInteger(invoked) &&
    // An operation with an unknown outcome has neither a moment of its answer, nor an answer.
    (answered === null ? answer === null : Number.isSafeInteger(answered)) &&
    (answer === null || typeof answer?.status === "string");
  if (isOperation) return value as HistoryOperation;
  throw badInput(`${where} is not an operation of a client: ${EXPECTED}.`);
}
