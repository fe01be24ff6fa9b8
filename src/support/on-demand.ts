/**
 * The packages that most runs do not need. An import would make each command start 15 ms later.
 * tools/build/single-file.ts makes each a part of the single file.
 */
import { createRequire } from "node:module";

interface Packages {
  "adm-zip": typeof import("adm-zip");
  "jsonc-parser": typeof import("jsonc-parser");
}

const loaded: Partial<Packages> = {};

/** The exports of a package. The first call loads it. */
export function loadPackage<Name extends keyof Packages>(name: Name): Packages[Name] {
  const exports: Packages[Name] = loaded[name] ?? createRequire(import.meta.url)(name);
  loaded[name] = exports;
  return exports;
}
