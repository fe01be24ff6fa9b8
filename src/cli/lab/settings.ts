/** The file in a lab's folder that says which stages it has, and whether failures give hints. */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { decodeText, parseTypedJson } from "../../support/typed-text.ts";
import { errorText, isObject } from "../../support/unknown.ts";
import { RAFT_STAGES, STAGES, type Stage } from "../../teach/lab/stages.ts";
import { badInput } from "../command.ts";
import { jsonText } from "../io.ts";

export const SETTINGS_FILE = "lab.json";
const NAMES = STAGES.map(({ name }) => name);
const VISIBILITIES = ["visible", "after_due_date", "after_published", "hidden"];

/** A stored file may name an edition of the tests. This one had today's tests. */
const LAST_EDITION = 3;

/** For a folder or settings that were made for milder tests. */
export const GETS_TODAYS_TESTS =
  "was made for an earlier edition of the lab. It gets today's tests, which may be stricter.";

export interface Settings {
  readonly stages: readonly Stage[];
  readonly hints: boolean;
  readonly namesEarlierEdition: boolean;
  /** By the name of a stage: what `lab grade` gives for it. */
  readonly points: Readonly<Record<string, number>>;
  /** When Gradescope shows the results to a student; undefined for its default. */
  readonly visibility: string | undefined;
}

/** The text of the file for a new folder. */
export function settingsText(hints: boolean): string {
  return jsonText({ stages: NAMES, hints });
}

/** A folder of the first release has no such file, and no skeleton for the later stages. */
export function readSettings(folder: string): Settings {
  return readSettingsFile(join(folder, SETTINGS_FILE), RAFT_STAGES);
}

/** `defaultStages` apply if the file does not name stages, or does not exist. */
export function readSettingsFile(file: string, defaultStages: readonly Stage[]): Settings {
  const wrong = (what: string) =>
    badInput(`${file}: ${what}. Write it like this: {"stages":["elections"],"hints":true}`);
  let value: unknown = {};
  try {
    if (existsSync(file)) value = parseTypedJson(decodeText(readFileSync(file)));
  } catch (error) {
    throw wrong(`the file cannot be read (${errorText(error)})`);
  }
  if (!isObject(value)) throw wrong("it is not a JSON object");
  const {
    stages = defaultStages.map(({ name }) => name),
    hints = true,
    points = {},
    edition = LAST_EDITION,
    visibility: givenVisibility,
    ...others
  } = value;
  const [other] = Object.keys(others);
  if (other !== undefined) throw wrong(`there is no setting ${JSON.stringify(other)}`);
  if (typeof hints !== "boolean") throw wrong('"hints" must be true or false');
  if (!Array.isArray(stages) || stages.length === 0 || !stages.every((it) => NAMES.includes(it)))
    throw wrong(`"stages" must list one or more of ${NAMES.join(", ")}`);
  if (!arePoints(points))
    throw wrong('"points" must give stages a number from 0, as in {"elections":20}');
  if (edition !== 1 && edition !== 2 && edition !== LAST_EDITION)
    throw wrong('the lab has only one edition, so remove "edition"');
  const visibility = VISIBILITIES.find((name) => name === givenVisibility);
  if (visibility !== givenVisibility)
    throw wrong(`"visibility" must be one of ${VISIBILITIES.join(", ")}`);
  // The stages run in the lab's order, whatever their order in the file.
  const named = STAGES.filter(({ name }) => stages.includes(name));
  return { stages: named, hints, points, visibility, namesEarlierEdition: edition < LAST_EDITION };
}

function arePoints(value: unknown): value is Record<string, number> {
  const isPoints = ([stage, points]: [string, unknown]) =>
    NAMES.includes(stage) && Number.isFinite(points) && Number(points) >= 0;
  return isObject(value) && Object.entries(value).every(isPoints);
}
