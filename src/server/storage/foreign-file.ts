import { IDENTITY_FILE } from "./identity-file.ts";
import type { Stamp } from "./stamp.ts";
import type { StampedFile } from "./stamped-files.ts";
import { LogDamage, REPLACE, ROLLED_BACK } from "./storage.ts";

/** The most further files that the message lists. */
const MAX_LISTED_NAMES = 5;

/** A folder has files of another cluster, history or server. For callers it is a LogDamage. */
export class ForeignFile extends LogDamage {
  /**
   * @param own the stamp in `server.json`
   * @param areAll no other file agrees with `server.json`, so that may be the foreign one
   */
  constructor(
    folder: string,
    own: Stamp | null,
    first: StampedFile,
    more: readonly StampedFile[],
    areAll: boolean,
  ) {
    super(`${folder}/${first.name}`, 0, whoseItIs(first.stamp, own));
    const listed = more.slice(0, MAX_LISTED_NAMES).map(({ name }) => name);
    const rest = more.length > listed.length ? ` and ${more.length - listed.length} more` : "";
    const exceptions = [
      areAll && `If ${IDENTITY_FILE} is the file that came from elsewhere, put the right one back.`,
      first.stamp === null &&
        `If an earlier release wrote the log here after a roll-back, create the empty file ${folder}/${ROLLED_BACK}.`,
    ].filter((sentence) => sentence !== false);
    this.message = [
      `${this.file} is not a file of this server: ${this.reason}.`,
      ...(more.length === 0 ? [] : [`Also not of this server: ${listed.join(", ")}${rest}.`]),
      ...exceptions,
      `${exceptions.length > 0 ? "Otherwise move" : "Move"} such files out of the folder.`,
      "The server then starts if all its own files are there.",
      `If they are not: ${REPLACE}`,
    ].join(" ");
  }
}

function whoseItIs(found: Stamp | null, own: Stamp | null): string {
  if (found === null) return `it has no stamp, and ${IDENTITY_FILE} does not list it`;
  if (own === null) return `it belongs to ${describe(found)}, but ${IDENTITY_FILE} has no stamp`;
  const isAlike = describe(found) === describe(own);
  return isAlike
    ? `it comes from another folder than ${IDENTITY_FILE}, although both name ${describe(own)}`
    : `it belongs to ${describe(found)}, but ${IDENTITY_FILE} to ${describe(own)}`;
}

function describe({ cluster, server, history }: Stamp): string {
  const names = `server ${JSON.stringify(server)} of cluster ${JSON.stringify(cluster)}`;
  return history === null ? names : `${names} with cluster identity ${history}`;
}
