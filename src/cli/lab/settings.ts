/** The file in a lab's folder that says which stages it has, and whether failures give hints. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isObject } from "../../fuzz/adapter/answer.ts";
import { RAFT_STAGES, STAGES, type Stage } from "../../teach/lab/stages.ts";
import { badInput, messageOf } from "../command.ts";
import { jsonText } from "../io.ts";

export const SETTINGS_FILE = "lab.json";
const NAMES = STAGES.map(({ name }) => name);

export interface Settings {
  readonly stages: readonly Stage[];
  readonly hints: boolean;
}

/** The text of the file for a new folder. */
export function settingsText(hints: boolean): string {
  return jsonText({ stages: NAMES, hints });
}

/** A folder of the first release has no such file, and no skeleton for the later stages. */
export function readSettings(folder: string): Settings {
  const file = join(folder, SETTINGS_FILE);
  const wrong = (what: string) =>
    badInput(`${file}: ${what}. Write it like this: {"stages":["elections"],"hints":true}`);
  let value: unknown = {};
  try {
    if (existsSync(file)) value = JSON.parse(readFileSync(file, "utf8").replace(/^\uFEFF/, ""));
  } catch (error) {
    throw wrong(`the file cannot be read (${messageOf(error)})`);
  }
  if (!isObject(value)) throw wrong("it is not a JSON object");
  const { stages = RAFT_STAGES.map(({ name }) => name), hints = true, ...others } = value;
  const [other] = Object.keys(others);
  if (other !== undefined) throw wrong(`there is no setting ${JSON.stringify(other)}`);
  if (typeof hints !== "boolean") throw wrong('"hints" must be true or false');
  if (!Array.isArray(stages) || stages.length === 0 || !stages.every((it) => NAMES.includes(it)))
    throw wrong(`"stages" must list one or more of ${NAMES.join(", ")}`);
  return { stages: STAGES.filter(({ name }) => stages.includes(name)), hints };
}
