/** The calls of an EntryArray for which container.ts proves that PackedEntries does the same. */
import { ts } from "ts-morph";
import { cases, split, unsupported } from "./machine.ts";
import { describe, NULL, UNDEFINED, type Value } from "./values.ts";

/** Whether a value has a term, a command and nothing else. A page keeps only these. */
function isEntry(value: Value): boolean {
  if (value.kind !== "object" || value.of || value.fields.size !== 2) return false;
  const has = (name: string, sort: string, none?: Value) =>
    cases(value.fields.get(name) ?? UNDEFINED).every(
      ([, each]) => each === none || (each.kind === "term" && each.sort === sort),
    );
  return has("term", "Int") && has("command", "Cmd", NULL);
}

/** Any other call of a public method is unsupported, such as one that omits an argument. */
export function checkContainerCall(node: ts.FunctionLikeDeclaration, args: readonly Value[]): void {
  if (!ts.isMethodDeclaration(node) || ts.isPrivateIdentifier(node.name)) return;
  if (!ts.isClassDeclaration(node.parent) || node.parent.name?.text !== "EntryArray") return;
  const method = `EntryArray.${node.name.getText()}`;
  const advice = "give each parameter one value of its type, as the proof of PackedEntries does";
  if (args.length !== node.parameters.length) {
    unsupported(`this number of arguments for ${method}: ${advice}`);
  }
  for (const [index, { type }] of node.parameters.entries()) {
    // Only entries and numbers are allowed. A parameter without a written type counts as a number.
    const fits = (value: Value) =>
      type?.getText() === "Entry"
        ? isEntry(value)
        : ["number", "Index"].includes(type?.getText() ?? "number") &&
          value.kind === "term" &&
          value.sort === "Int";
    // Each alternative is checked on its own paths, so a wrong one need only be proved unreachable.
    split(args[index] ?? UNDEFINED, (each) => {
      if (!fits(each)) unsupported(`${describe(each)} given to ${method}: ${advice}`);
      // PackedEntries may keep only a copy. That misses a later change, and is another object.
      if (each.kind === "object") Object.assign(each, { isFrozen: true, isStored: true });
      return UNDEFINED;
    });
  }
}
