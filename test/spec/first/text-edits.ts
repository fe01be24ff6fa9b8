/** Edits of a module's text. Each throws if the text that it expects is missing. */
export type TextEdit = (text: string) => string;

/** The edits of each module, by its name. */
export type SpecEdit = Readonly<Record<string, readonly TextEdit[]>>;

export const swap =
  (from: string, to: string): TextEdit =>
  (text) => {
    if (text.split(from).length !== 2) throw new Error(`Expected exactly one ${from}`);
    return text.replace(from, () => to);
  };

/** Edits one definition. It ends before the next line that is not indented. */
export const within =
  (name: string, ...edits: TextEdit[]): TextEdit =>
  (text) => {
    const definition = new RegExp(`^${name}(\\([^)]*\\))? *==.*(\\n .*)*`, "m");
    if (!definition.test(text)) throw new Error(`There is no definition ${name}.`);
    return text.replace(definition, (old) => applyAll(old, edits));
  };

export const define = (name: string, to: string) => within(name, () => to);
export const before = (name: string, added: string) => within(name, (old) => `${added}\n\n${old}`);
export const extend = (name: string, line: string) => within(name, (old) => `${old}\n${line}`);

export function applyAll(text: string, edits: readonly TextEdit[]): string {
  return edits.reduce((edited, edit) => edit(edited), text);
}

const RAFT_ACTIONS = [
  "Timeout",
  "HandleRequestVoteRequest",
  "HandleRequestVoteResponse",
  "Lead",
  "AppendEntry",
  "SendAppendEntries",
  "HandleAppendEntriesRequest",
  "HandleAppendEntriesResponse",
  "Commit",
  "Apply",
  "Restart",
];

/** Adds a variable to Raft.tla. `updates` has the new value for the server `s`, by action. */
export function addVariable(
  name: string,
  initial: string,
  updates: Readonly<Record<string, string>>,
): TextEdit[] {
  const assign = (action: string) =>
    action in updates
      ? `${name}' = [${name} EXCEPT ![s] = ${updates[action]}]`
      : `UNCHANGED ${name}`;
  return [
    swap("vars == <<messages,", `VARIABLE ${name}\n\nvars == <<${name}, messages,`),
    extend("Init", `  /\\ ${name} = [s \\in Server |-> ${initial}]`),
    ...RAFT_ACTIONS.map((action) => extend(action, `  /\\ ${assign(action)}`)),
  ];
}
