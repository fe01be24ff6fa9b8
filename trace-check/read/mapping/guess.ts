/** What the proposer makes: an entry of a mapping, and how much speaks for it. */
import { truncate } from "../../../src/support/text.ts";
import { canonicalJson } from "../files/json.ts";

export interface Guess {
  readonly entry: string;
  /** A value that the entry reads. */
  readonly sample: string;
  /**
   * `name`: its name and its values fit. `values`: a needed field is missing, and these values fit
   * it. `none`: nothing rules it out, so only a trial can speak for it.
   */
  readonly evidence: "name" | "values" | "none";
}

const MAX_SAMPLE_LENGTH = 100;

export function makeGuess(
  entry: string,
  value: unknown,
  evidence: Guess["evidence"] = "name",
): Guess {
  return { entry, sample: truncate(canonicalJson(value), MAX_SAMPLE_LENGTH), evidence };
}

/** Words that mean the same in a name. */
const SYNONYMS = Object.entries({
  index: "idx|ind|ix|pos|position|offset|slot|lsn|seqno|len|length|size|num|number|no",
  term: "epoch|ballot|generation|gen|view",
  prev: "previous|pre|prefix|preceding|prior|before|base",
  last: "latest|tail|end",
  commit: "committed|commited|decided|hwm|watermark",
  snapshot: "snap|included?|compacted|checkpoint",
  "prev index": "pli",
  "prev term": "plt",
  "last index": "lli",
  "last term": "llt",
  "snapshot index": "lii|si",
  "snapshot term": "lit|st",
  "voted for": "vf",
  "last applied": "la",
  "commit index": "lc|lci|ci",
  current: "cur|curr",
  entries: "entrys|ents|logs|records|suffix|batch",
  request: "req|args|arguments|ask",
  reply: "response|resp|res|rsp|results?|answer|ret",
  "": "raft|msg|message|rpc|proto|my|m|is|has|s",
}).map(([word, others]) => [new RegExp(`^(${others})$`), word] as const);

/** A name as plain words, such as "prev log index" for `PreLogIdx`. */
export function splitName(name: string): string {
  const spaced = name
    .replace(/%../g, " ")
    .replace(/([a-z0-9])([A-Z])|([A-Z])([A-Z][a-z])/g, "$1$3 $2$4");
  const joined =
    /(last|pre(?=vot)|prev(?:ious)?|log(?!s|g|i)|term(?!i|ark)|index|idx|commit(?:t?ed|s)?|vote[drs]*|append(?:ed)?|entries|request|response|reply|leader|snapshot)/g;
  const words =
    spaced
      .toLowerCase()
      .replace(joined, " $1 ")
      .match(/[a-z]+|\d+/g) ?? [];
  const plain = words.map((word) => SYNONYMS.find(([others]) => others.test(word))?.[1] ?? word);
  return plain.filter((word) => word !== "").join(" ");
}

export const POSITIVE =
  /\b(ok|okay|suc+e\w*|grant\w*|accept\w*|agree\w*|approve\w*|ack\w*|matched|fits|yes|true|voted|appended)\b/;
export const NEGATIVE =
  /\b(not|nack|fail\w*|reject\w*|refus\w*|den[iy]\w*|declin\w*|stale|conflict\w*|mismatch\w*|inconsist\w*|unsuc\w*|err|error|already|higher)\b/;

export const STATE_DIGEST =
  /\b(state|machine|fsm|r?sm|kv|store|db|app|application|applied) ?(hash|digest|checksum|crc|sha|md|fingerprint)( \d+)?$/;

export const isNumber = (value: unknown) =>
  Number.isInteger(value) || (typeof value === "string" && /^\d+$/.test(value));
export const isMissing = (value: unknown) => value === undefined || value === null;
