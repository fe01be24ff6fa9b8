// @ts-check

/**
 * esbuild turns each constant of a module into a `var`, which V8 loads anew at each use. A `let` that
 * never changes is built into the machine code. That saves a tenth of a long check.
 * @param {string} bundled not minified, so that only the top level begins a line
 */
export function restoreConstants(bundled) {
  return bundled.replace(/^var /gm, "let ");
}
