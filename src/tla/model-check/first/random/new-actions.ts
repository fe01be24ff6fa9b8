/** Gives each action that an edit has added a move of its own, and counts its steps. */
import { readTokens, type Token, type Unit } from "../../../edits/outline.ts";
import type { SpecEdits } from "../spec-edits.ts";

/** An item of a list such as `Next`. */
export interface NewAction {
  readonly name: string;
  /** The item as it is written, with all its parameters bound. */
  readonly formula: string;
  /** Whether the arrival of a message takes it. It then needs no move. */
  readonly isHandler: boolean;
}

/** The module that `writeNewActions` writes, and its next-state relation. */
export const NEW_MODULE = "MCRandomCalmNew";
export const NEW_NEXT = "RandomCalmNextWithNew";

/** With the name of a new action, a property that just its steps violate. */
export const NOT_TAKEN = "RandomCalmNever";

/** The lists of actions, each with what binds the names that its items leave free. */
const LISTS = {
  ofRaft: [
    { list: "Receive", binder: "\\E m \\in messages : \\E s \\in {m.to} :" },
    { list: "Next", binder: "" },
  ],
  ofExtensions: [
    { list: "ReceiveAny", binder: "\\E m \\in messages : \\E s \\in {m.to} :" },
    { list: "CompleteNext", binder: "\\E s \\in Server :" },
  ],
};

/** Those of the next-state relation of a cluster. */
export function listNewActions(edits: SpecEdits, hasExtensions: boolean): NewAction[] {
  const { uses, accepted, modules } = edits;
  const isNew = (unit: Unit) => !accepted[unit.module]?.[unit.name] && uses.isAction(unit);
  const found = new Map<string, NewAction>();
  for (const { list, binder } of hasExtensions ? LISTS.ofExtensions : LISTS.ofRaft) {
    const [unit] = uses.find("RaftComplete", [list]);
    if (unit === undefined) continue;
    for (const item of splitItems(readTokens(modules.get(unit.module)?.text ?? "", unit))) {
      const words = item.map(({ text }) => text);
      const names = uses.find(unit.module, words).filter(isNew);
      const name = [...new Set(names.map((each) => each.name.replace(/^Do(?=[A-Z])/, "")))].join(
        "_",
      );
      if (name === "" || found.has(name)) continue;
      const formula = `${binder}\n${layOut(item, modules.get(unit.module)?.text ?? "")}`;
      found.set(name, { name, formula, isHandler: list.startsWith("Receive") });
    }
  }
  return [...found.values()];
}

/** The items of the first list of `\/`, each without its bullet. */
function splitItems(tokens: readonly Token[]): Token[][] {
  const start = tokens.findIndex(({ text }) => text === "\\/");
  const column = tokens[start]?.column ?? 0;
  const items: Token[][] = [];
  for (const token of start < 0 ? [] : tokens.slice(start)) {
    if (token.column > column) items.at(-1)?.push(token);
    else if (token.column === column && token.text === "\\/") items.push([]);
    else break;
  }
  return items;
}

/** The lines of an item. Each token keeps its column, because that groups the items of inner lists. */
function layOut(item: readonly Token[], module: string): string {
  const lines = module.split("\n");
  return [...Map.groupBy(item, ({ line }) => line)]
    .map(([line, tokens]) => {
      const [first, last] = [tokens[0], tokens.at(-1)] as [Token, Token];
      const text = lines[line - 1]?.slice(first.column, last.column + last.text.length);
      return `${" ".repeat(first.column)}${text}`;
    })
    .join("\n");
}

/** The text of a module in which the move "new" takes the action at its index. */
export function writeNewActions(base: string, actions: readonly NewAction[]): string {
  const variables = base.startsWith("MCRandomCalmComplete") ? "completeVars" : "vars";
  return [
    `---- MODULE ${NEW_MODULE} ----`,
    `EXTENDS ${base}`,
    ...actions.flatMap(({ name, formula }) => [
      `RandomCalm${name} == ${formula}`,
      `${NOT_TAKEN}${name} == [][~RandomCalm${name}]_${variables}`,
    ]),
    `${NEW_NEXT} ==`,
    '  IF ~RandomMoveIs("new") THEN RandomCalmNext ELSE',
    "  /\\ RandomCalmRests",
    ...actions.map(
      ({ name }, at) =>
        `  ${at === 0 ? "/\\" : "  "} \\/ randomMove.index = ${at} /\\ RandomCalm${name}`,
    ),
    `  /\\ ${variables}' # ${variables} /\\ CalmStepIsAllowed /\\ RandomCalmWatches`,
    "====\n",
  ].join("\n");
}
