/** Points for the results of the lab, as CSV and in the format of Gradescope's autograders. */
import type { LabResult } from "./junit.ts";

const POINTS_OF_A_STAGE = 10;
const HALVED = "\nUntil all tests of this stage pass, each one gives half of its points.\n";

type PointsByStage = Readonly<Record<string, number>>;

export interface StageGrade {
  readonly stage: string;
  readonly points: number;
  readonly maxPoints: number;
  readonly isHalved: boolean;
  readonly tests: readonly LabResult[];
}

export interface Grade {
  readonly name: string;
  /** Empty if no solution was found. */
  readonly language: string;
  readonly points: number;
  readonly maxPoints: number;
  /** The first failure; empty if there is none. */
  readonly cause: string;
  readonly stages: readonly StageGrade[];
  /** About the whole submission, such as the files that were left out. */
  readonly notes: readonly string[];
}

/**
 * Each test of a stage has an equal share of its points. A stage in which a test
 * does not pass gets half of that. One failure can mean lost data, and a run ends at its first
 * failure, so a harmless one may hide an unsafe one.
 */
export function gradeOf(
  name: string,
  language: string,
  results: readonly LabResult[],
  pointsByStage: PointsByStage,
): Grade {
  const stages = [...new Set(results.map(({ stage }) => stage))].map((stage) => {
    const tests = results.filter((each) => each.stage === stage);
    const passed = tests.filter(({ status }) => status === "passed").length;
    const maxPoints = pointsOfStage(stage, pointsByStage);
    const isHalved = passed < tests.length;
    const share = passed / tests.length / (isHalved ? 2 : 1);
    return { stage, points: rounded(maxPoints * share), maxPoints, isHalved, tests };
  });
  const sumOf = (field: "points" | "maxPoints") =>
    rounded(stages.reduce((sum, stage) => sum + stage[field], 0));
  const cause = results.find(({ status }) => status !== "passed")?.message ?? "";
  return {
    name,
    language,
    points: sumOf("points"),
    maxPoints: sumOf("maxPoints"),
    cause,
    stages,
    notes: [],
  };
}

/** The most points that a stage can give. */
export function pointsOfStage(stage: string, pointsByStage: PointsByStage): number {
  return pointsByStage[stage] ?? POINTS_OF_A_STAGE;
}

function rounded(points: number): number {
  return Math.round(100 * points) / 100;
}

/** One row for each student. With the byte order mark, a spreadsheet reads the names as UTF-8. */
export function gradesCsv(grades: readonly Grade[]): string {
  const stages = grades[0]?.stages.map(({ stage }) => stage) ?? [];
  const rows = grades.map((grade) => [
    textCell(grade.name),
    grade.language,
    grade.points,
    grade.maxPoints,
    ...grade.stages.map(({ points }) => points),
    textCell(grade.cause),
  ]);
  const header = ["name", "language", "points", "out of", ...stages, "first failure"];
  return `\uFEFF${[header, ...rows].map((cells) => `${cells.join()}\r\n`).join("")}`;
}

/**
 * A spreadsheet runs a cell that begins with one of these signs as a formula, even in quotes. Some
 * split cells at a semicolon, and ignore the quotes.
 */
function textCell(text: string): string {
  const line = oneLine(text).replace(/(^|;)(?=[ "]*[=+\-@])/g, "$1'");
  return `"${line.replaceAll('"', '""')}"`;
}

/** A student's text without line breaks, and without signs that steer a terminal. */
export function oneLine(text: string): string {
  return text.replace(/[\s\p{Cc}\p{Bidi_Control}]+/gu, " ").trim();
}

/** The content of `results.json`. All formats are "text", so that no student's output becomes HTML. */
export function gradescopeResults({ points, stages, notes }: Grade, visibility?: string): object {
  const testOf = ({ stage, points: score, maxPoints, isHalved, tests }: StageGrade) => ({
    name: stage,
    name_format: "text",
    score,
    max_score: maxPoints,
    status: tests.every(({ status }) => status === "passed") ? "passed" : "failed",
    output: tests
      .map(({ name, status, message }) => `${status}: ${name}\n${message && `${message}\n\n`}`)
      .join("")
      .concat(isHalved ? HALVED : ""),
    output_format: "text",
  });
  const output = notes.length > 0 && { output: notes.join("\n"), output_format: "text" };
  return { score: points, ...(visibility && { visibility }), ...output, tests: stages.map(testOf) };
}
