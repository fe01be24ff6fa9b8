/** The signatures that a function with a contract may have. */
import { ts } from "ts-morph";
import { actionOf, isProvedAlone, notUnderstood, placeOf, tagsOf } from "./source.ts";

function reject(node: ts.Node, what: string): never {
  throw notUnderstood(what, placeOf(node));
}

/** Results that cannot change later. A caller takes the result of a contract for a new value. */
const PLAIN_RESULTS = [
  "void",
  "boolean",
  "number",
  "Index",
  "Index | null",
  "Term",
  "Round",
  "number | null",
  "ServerId",
  "Command",
  "SnapshotData",
  "Read",
  "Read | null",
];

/** No call of these is replaced by a contract. */
const OTHER_RESULTS = new Map([
  ["createServer", "Server"],
  ["restart", "Server"],
  ["takeOutput", "Output"],
]);

/**
 * A contract replaces a call by its result. That is sound only if the function's own proof has
 * covered these arguments, and the result shares nothing with the server. This rejects the other
 * signatures.
 *
 * @throws RefusedError
 */
export function checkSignature(node: ts.FunctionDeclaration): void {
  if (!isProvedAlone(node) && tagsOf(node, "requires").length === 0) return;
  for (const parameter of node.parameters) {
    // The function's own proof never evaluates the default.
    if (!ts.isIdentifier(parameter.name) || !hasPlainDefault(parameter)) {
      reject(
        parameter,
        "this parameter of a function with a contract: give it a plain name, and as its default only a number",
      );
    }
    // A parameter with a default is a number, as `hasPlainDefault` has made sure.
    if (!parameter.type && !parameter.initializer) reject(parameter, "a parameter without a type");
    // With only `@requires`, the body still runs at each call. So the other limits are not needed.
    if (!isProvedAlone(node)) continue;
    // The function's own proof gives each parameter a value, so it would not cover a missing one.
    if (parameter.questionToken) {
      reject(parameter, "an optional parameter of a function with a contract: remove the ?");
    }
    // The proof takes two arguments for two objects, but a caller may give one server twice.
    if (parameter.type?.getText() === "Server" && parameter !== node.parameters[0]) {
      reject(parameter, "this Server of a function with a contract: give it only one, first");
    }
    // The proof takes it for an object of its own, but a caller may give `server.output`.
    if (parameter.type?.getText() === "Output") {
      reject(parameter, "an Output given to a function with a contract: remove the contract");
    }
  }
  const result = node.type?.getText() ?? "void";
  const isKnown = OTHER_RESULTS.get(node.name?.getText() ?? "") === result;
  // Only a step freezes its arguments. So the read that another function returns could be an
  // argument that its caller still changes.
  const isShared =
    result.startsWith("Read") && actionOf(node) === undefined && tagsOf(node, "step").length === 0;
  if (isProvedAlone(node) && !isKnown && (isShared || !PLAIN_RESULTS.includes(result))) {
    reject(
      node,
      `the result ${result} of a function with a contract, which may be shared: remove the contract`,
    );
  }
}

/** A whole number, or a limit of the server that is always one. */
const PLAIN_DEFAULT =
  /^(\d{1,15}|server\.max(RequestsInFlight|EntriesPerRequest|EntriesPerApply))$/;

/** Whether a parameter has no default, or a number that the proof of the function covers. */
function hasPlainDefault({ initializer, type }: ts.ParameterDeclaration): boolean {
  if (initializer === undefined) return true;
  const isNumber = ["number", "Index"].includes(type?.getText() ?? "number");
  return isNumber && PLAIN_DEFAULT.test(initializer.getText());
}
