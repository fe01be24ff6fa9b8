/** Which commands run the compiled spec. A clone asks before that exists, so this imports nothing. */

/** These read `spec/` itself, or no spec. Any other command needs the compiled spec up to date. */
const WITHOUT_COMPILED_SPEC = [
  "model",
  "prove",
  "compile",
  "exercise",
  "trace-logger",
  "adapter",
  "serve",
  "client",
  "restore",
  "recover",
  "doctor",
  "completions",
  "help",
];

/** @param command the first argument of the program */
export function usesCompiledSpec(command: string): boolean {
  return /^[a-z]/.test(command) && !WITHOUT_COMPILED_SPEC.includes(command);
}
