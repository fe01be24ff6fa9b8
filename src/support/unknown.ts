/** Reading values whose type is not known: parsed JSON, and whatever was thrown. */

/** Whether a value is an object, and not null or an array. */
export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Whether a value is an error. In the sandbox of a test runner, Node's own fail `instanceof`. */
export function isError(value: unknown): value is Error {
  return value instanceof Error || Object.prototype.toString.call(value) === "[object Error]";
}

/** The message of an error, or the text of any other value that was thrown. */
export function errorText(error: unknown): string {
  return isError(error) ? error.message : String(error);
}
