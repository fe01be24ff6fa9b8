/** The line of a `.cfg` that chooses a text of SafeRaft. It is a comment, so that TLC reads the file. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { packageFolder } from "../../../support/environment.ts";
import { RefusedError } from "../../engine/errors.ts";
import type { Release } from "./types.ts";

/** The text that each release had. All later ones have the current text. */
const TEXT_OF: Readonly<Record<string, Release>> = {
  "0.3": "0.3.0",
  "0.4": "0.6.0",
  "0.5": "0.6.0",
  "0.6": "0.6.0",
  "0.7": "0.7.0",
};

/** A comment such as "SafeRaft: 3 servers" is prose, and does not match. */
const RELEASE_LINE =
  /[\\(]\*+ *SafeRaft *[:=] *(?:release|version)? *"?(?:v?(\d+\.\d+[\d.]*)|(?:current|latest)[". ]*(?:\*\)|$))/gim;

/** The line that chooses this text. */
export function releaseLine(release: Release | "current"): string {
  return `\\* SafeRaft: ${release}`;
}

/**
 * The text that a `.cfg` asks for, or null.
 *
 * @throws RefusedError if it names an unknown release, or two different texts
 */
export function readReleaseLine(text: string): Release | "current" | null {
  const lines = [...text.replaceAll("\t", " ").matchAll(RELEASE_LINE)];
  const [asked = null, other] = new Set(lines.map(([, version]) => findText(version)));
  if (other === undefined) return asked;
  throw new RefusedError(`Two lines choose a SafeRaft: ${asked} and ${other}. Remove one.`);
}

function findText(version: string | undefined): Release | "current" {
  if (version === undefined) return "current";
  const earlier = TEXT_OF[version.split(".", 2).join(".")];
  if (earlier !== undefined) return earlier;

  // Between two releases, a clone has the number of the last one and the text of the next.
  const own = JSON.parse(readFileSync(join(packageFolder(), "package.json"), "utf8")).version;
  if (rank(version) > rank("0.7") && rank(version) <= rank(own) + 1) return "current";
  throw new RefusedError(
    `There is no SafeRaft of release ${version}. Write a release from 0.3.0 to ${own}, or current.`,
  );
}

function rank(version: string): number {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  return 1000 * major + minor;
}
