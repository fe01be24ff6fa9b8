/** Formats numbers and nouns for messages. */

/** 1234567 as "1,234,567", the same on every machine. */
export function withCommas(value: number): string {
  return String(value).replaceAll(/\B(?=(\d{3})+$)/g, ",");
}

/** Chooses between singular and plural: "holds" or "hold", "is" or "are". */
export function byNumber(value: number, singular: string, plural: string): string {
  return value === 1 ? singular : plural;
}

/** A name with its article: "a Timeout", "an AppendEntriesRequest". */
export function withArticle(name: string): string {
  return /^[AEIOU]/i.test(name) ? `an ${name}` : `a ${name}`;
}

/** A number with its noun: "1 trace", "1,234 traces". */
export function counted(value: number, one: string, many = `${one}s`): string {
  return `${withCommas(value)} ${value === 1 ? one : many}`;
}
