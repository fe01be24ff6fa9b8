/** The words in a program's names. */
import { remember } from "./remember.ts";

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

/** These are also found in a name without any separator, such as `prevlogterm`. */
const JOINED_WORDS =
  /(last|pre(?=vot)|prev(?:ious)?|log(?!s|g|i)|term(?!i|ark)|index|idx|commit(?:t?ed|s)?|vote[drs]*|append(?:ed)?|entries|request|response|reply|leader|snapshot)/g;

/** A name as plain words, such as "prev log index" for `PreLogIdx`. */
export const splitName = remember((name: string): string => {
  const spaced = name
    .replace(/%../g, " ")
    .replace(/([a-z0-9])([A-Z])|([A-Z])([A-Z][a-z])/g, "$1$3 $2$4")
    .toLowerCase()
    .replace(JOINED_WORDS, " $1 ");
  const words = spaced.match(/[a-z]+|\d+/g) ?? [];

  const plain = words.map((word) => SYNONYMS.find(([others]) => others.test(word))?.[1] ?? word);
  return plain.filter((word) => word !== "").join(" ");
});

export const POSITIVE =
  /\b(ok|okay|suc+e\w*|grant\w*|accept\w*|agree\w*|approve\w*|ack\w*|matched|fits|yes|true|voted|appended)\b/;
export const NEGATIVE =
  /\b(not|nack|fail\w*|reject\w*|refus\w*|den[iy]\w*|declin\w*|stale|conflict\w*|mismatch\w*|inconsist\w*|unsuc\w*|err|error|already|higher)\b/;

export const STATE_DIGEST =
  /\b(state|machine|fsm|r?sm|kv|store|db|app|application|applied) ?(hash|digest|checksum|crc|sha|md|fingerprint)( \d+)?$/;

/** Whether a value is a word that rejects, such as "DENIED". */
export function saysNo(value: unknown): boolean {
  return typeof value === "string" && NEGATIVE.test(splitName(value));
}

/** Whether a value is a word that agrees. "not_ok" does not. */
export function saysYes(value: unknown): boolean {
  return typeof value === "string" && POSITIVE.test(splitName(value)) && !saysNo(value);
}
