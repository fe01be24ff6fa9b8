/**
 * Recognizes edits that cannot let the checker take more steps. Only the digest of the earlier text
 * is known, so this takes parts out of the new text until it has that digest. Each function may miss
 * such an edit, which then needs `--trust`.
 */
import { digestTokens, type Token } from "./outline.ts";

const AND = "/\\";

/** An edit may add so many parts to one definition. */
const MAX_ADDED = 3;

type Span = readonly Token[];

function spell(tokens: Span): string {
  return tokens.map(({ text }) => text).join(" ");
}

/** The items of a definition whose whole body is one bulleted list of `/\`. Empty for any other. */
function listConjuncts(tokens: Span): Span[] {
  const body = tokens.slice(tokens.findIndex(({ text }) => text === "==") + 1);
  const column = body[0]?.column ?? 0;
  const items: Token[][] = [];
  for (const token of body) {
    if (token.column > column) items.at(-1)?.push(token);
    else if (token.column === column && token.text === AND) items.push([token]);
    // Any other token here ends the list, and may begin an alternative to it.
    else return [];
  }
  return items;
}

/** Whether a definition is a list of `/\` with exactly this item. Spaces do not count. */
export function hasItem(tokens: Span, item: string): boolean {
  const squeeze = (text: string) => text.replaceAll(" ", "");
  return listConjuncts(tokens).some((each) => squeeze(spell(each)) === squeeze(AND + item));
}

/** Whether each step of a handler has `CanReceive(m)`, so that its message was sent. */
export function demandsReceipt(tokens: Span): boolean {
  if (spell(tokens.slice(1, 7)) !== "( s , m ) ==") return false;
  return listConjuncts(tokens).some((item) => spell(item) === `${AND} CanReceive ( m )`);
}

/** Whether a definition is a list of `/\` with a call of this rule as one item. */
export function hasGuard(tokens: Span, rule: string): boolean {
  return listConjuncts(tokens).some(([, first]) => first?.text === rule);
}

/** Whether a definition asks which other messages were sent. The checker forgets old ones. */
export function readsMessages(tokens: Span): boolean {
  return tokens.some(({ text }, at) => {
    const [before, after] = [tokens[at - 1]?.text, tokens[at + 1]?.text];
    if (text === "CanReceive") return spell(tokens.slice(at + 1, at + 4)) !== "( m )";
    const isListed = (before === "<<" || before === ",") && (after === ">>" || after === ",");
    return text === "messages" && before !== "UNCHANGED" && !isListed;
  });
}

/** The fields after `type` of each record `[type |-> …]`, each with the comma before it or after it. */
function listMessageFields(tokens: Span): Span[] {
  return tokens.flatMap((_, start) => {
    if (spell(tokens.slice(start, start + 3)) !== "[ type |->") return [];
    const ends: number[] = [];
    let depth = 0;
    for (let at = start; at < tokens.length && (depth > 0 || at === start); at++) {
      const text = tokens[at]?.text ?? "";
      if (/^[[({]/.test(text)) depth++;
      if (/^[\])}]/.test(text)) depth--;
      if (depth === 0 || (depth === 1 && text === "," && tokens[at + 2]?.text === "|->"))
        ends.push(at);
    }
    return ends.slice(1).flatMap((end, k) => {
      const comma = ends[k] ?? end;
      const withNext = tokens[end]?.text === "," ? [tokens.slice(comma + 1, end + 1)] : [];
      return [tokens.slice(comma, end), ...withNext];
    });
  });
}

/** Such as `m.term \in 0 .. m.term`, with a set that has no operator of logic. */
const FIELD_TYPE = /^m \. \w+ \\(in|subseteq)( (\w+|\.\.?|[{}\\]|\\cup))+$/;

/** The types of a message's fields that share a line with others, each with its `/\`. */
function listFieldTypes(tokens: Span): Span[] {
  return tokens.flatMap((first, start) => {
    const rest = tokens.slice(start).filter(({ line }) => line === first.line);
    const end = rest.findIndex(({ text }) => text === AND || text === "ELSE");
    const type = end < 0 ? rest : rest.slice(0, end);
    if (!FIELD_TYPE.test(spell(type))) return [];
    const [before, after] = [tokens[start - 1], tokens[start + type.length]];
    return [
      ...(before?.text === AND ? [[before, ...type]] : []),
      ...(after?.text === AND ? [[...type, after]] : []),
    ];
  });
}

function hasDigestWithout(tokens: Span, spans: readonly Span[], digest: string, most: number) {
  return spans.some((span, at): boolean => {
    const rest = tokens.filter((token) => !span.includes(token));
    if (digestTokens(rest) === digest) return true;
    return most > 1 && hasDigestWithout(rest, spans.slice(at + 1), digest, most - 1);
  });
}

/** Whether an action had this digest before it got more guards, or its messages more fields. */
export function isNarrowedAction(tokens: Span, digest: string): boolean {
  const spans = [...listConjuncts(tokens), ...listMessageFields(tokens)];
  return hasDigestWithout(tokens, spans, digest, MAX_ADDED);
}

/** Whether an action had this digest before it got an item `x' = …` for each of these variables. */
export function gainsOnlyValues(tokens: Span, digest: string, variables: readonly string[]) {
  const added = listConjuncts(tokens).filter(
    ([, name, prime]) => variables.includes(name?.text ?? "") && prime?.text === "'",
  );
  return digestTokens(tokens.filter((token) => !added.flat().includes(token))) === digest;
}

/** Whether a type invariant had this digest before it got more types. */
export function isNarrowedType(written: Span, digest: string): boolean {
  return listLayouts(written, 0, MAX_LISTS).some((tokens) => {
    const spans = [...listConjuncts(tokens), ...listFieldTypes(tokens)];
    return hasDigestWithout(tokens, spans, digest, MAX_ADDED);
  });
}

/** An edit may turn so many lines of types into lists. */
const MAX_LISTS = 2;

/** Further right than any line begins. */
const FAR_RIGHT = 10_000;

/** The text, and the same with some of its lists of types on one line each. All mean the same. */
function listLayouts(tokens: Span, from: number, most: number): Span[] {
  if (most === 0) return [tokens];
  const joined = tokens.flatMap((_, start) =>
    start < from ? [] : joinTypes(tokens, start).flatMap((it) => listLayouts(it, start, most - 1)),
  );
  return [tokens, ...joined];
}

/**
 * The text with the list that begins at `start` on one line: on the line before, or on its own.
 * Empty unless that list has only types of fields, and is a whole arm of a CASE or an IF.
 */
function joinTypes(tokens: Span, start: number): Span[] {
  const [before, bullet] = [tokens[start - 1], tokens[start]];
  if (bullet?.text !== AND || before === undefined) return [];
  if (![">", "THEN", "ELSE"].includes(before.text)) return [];
  const after = tokens.findIndex(({ text }, at) => at > start && (text === "[" || text === "ELSE"));
  const end = after < 0 ? tokens.length : after;
  const list = tokens.slice(start + 1, end);
  const types = spell(list).split(` ${AND} `);
  if (list.some(({ column }) => column < bullet.column)) return [];
  if (!types.every((type) => FIELD_TYPE.test(type))) return [];

  return [before.line, before.line + 0.5].map((line) => [
    ...tokens.slice(0, start),
    ...list.map(({ text }, at) => ({ text, line, column: at === 0 ? bullet.column : FAR_RIGHT })),
    ...tokens.slice(end),
  ]);
}
