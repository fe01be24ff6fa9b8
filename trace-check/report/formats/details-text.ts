/** The tables of `--verbose` and of `--coverage`. */
import { withCommas } from "../../../src/support/counted.ts";
import { coverageOf } from "../../search/steps/coverage.ts";
import { type CheckResult, printable } from "./result.ts";
import { assumedLines } from "./summary.ts";

/** The paragraphs of `--verbose`. `--coverage` asks for those about actions and rules. */
export function detailsOf(result: CheckResult, isVerbose: boolean): readonly (readonly string[])[] {
  const paragraphs = [
    ...(isVerbose ? [unreadTable(result), namesTable(result), assumedLines(result)] : []),
    ...(isVerbose || result.rules !== null ? coverageTables(result) : []),
  ];
  return paragraphs.filter((lines) => lines.length > 0);
}

function unreadTable({ unread }: CheckResult): readonly string[] {
  if (unread.length === 0) return [];
  const rows = unread.map(({ kind, count }) => [withCommas(count), kind] as const);
  return [["unread", "kind"] as const, ...rows].map(([count, kind]) =>
    printable(`${count.padStart(COUNT_WIDTH)}  ${kind}`),
  );
}

function namesTable({ readAs }: CheckResult): readonly string[] {
  if (readAs.length === 0) return [];
  const rows = [{ logged: "your name", name: "read as", place: "place" }, ...readAs];
  return rows.map(({ logged, name, place }) =>
    printable(`  ${`${logged} `.padEnd(NAME_WIDTH)}${`${name} `.padEnd(NAME_WIDTH)}${place}`),
  );
}

function coverageTables(result: CheckResult): readonly (readonly string[])[] {
  const { actions, rules, neverTaken, neverApplied, alwaysApplied } = coverageOf(result);
  const answers = rules.map(([rule, { granted, refused }]) =>
    row(rule, withCommas(granted), withCommas(refused)),
  );
  return [
    actions.map(([action, count]) => row(action, withCommas(count))),
    result.rules === null ? [] : [row("rule", "applied", "did not"), ...answers],
    [
      ...listed("not seen in these traces", neverTaken),
      ...listed("rules that never applied", neverApplied),
      ...listed("rules that always applied", alwaysApplied),
    ],
  ];
}

function listed(label: string, names: readonly string[]): readonly string[] {
  return names.length === 0 ? [] : [`${label}: ${names.join(", ")}`];
}

const NAME_WIDTH = 32;
const COUNT_WIDTH = 10;

function row(name: string, ...cells: readonly string[]): string {
  return `  ${name.padEnd(NAME_WIDTH)}${cells.map((cell) => cell.padStart(COUNT_WIDTH)).join("")}`;
}
