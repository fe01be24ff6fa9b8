/** The modules of a folder like `spec/` that may get derived lines. */
import { readdirSync } from "node:fs";
import { type Copy, readHome } from "../edits/accepted.ts";
import type { Token } from "../edits/outline.ts";
import { Uses } from "../edits/uses.ts";
import { type ModuleText, readModules } from "../setup/read-modules.ts";
import { specFolders, writtenFolders } from "../setup/spec-folders.ts";
import { Draft } from "./draft.ts";

/** The names of those modules. The models and the proofs get no lines. */
export function listDerivedModules(home: string): string[] {
  const names = writtenFolders(home).flatMap((folder) => readdirSync(folder));
  const ofRaft = names.sort().flatMap((name) => /^Raft\w+(?=\.tla$)/.exec(name) ?? []);
  return [...ofRaft, "TraceRaft"];
}

export class Drafts {
  /** Of the written texts. */
  readonly uses: Uses;
  readonly copies: Readonly<Record<string, Copy>>;
  readonly #drafts = new Map<string, Draft>();

  /** @throws RefusedError if copies.json is damaged */
  constructor(home: string) {
    const folders = specFolders(home);
    const modules = new Map<string, ModuleText>();
    for (const root of ["Raft", ...listDerivedModules(home)])
      for (const [name, module] of readModules(root, folders)) modules.set(name, module);

    for (const [name, { file, bytes }] of modules)
      this.#drafts.set(name, new Draft(file, bytes.toString("utf8")));
    this.uses = new Uses(this.#drafts);
    this.copies = readHome(modules).copies;
  }

  has(module: string): boolean {
    return this.#drafts.has(module);
  }

  of(module: string): Draft {
    const draft = this.#drafts.get(module);
    if (draft === undefined) throw new Error(`The module ${module} was not read.`);
    return draft;
  }

  /** The tokens of a module's own definition. Empty if an edit has removed it. */
  readTokens(module: string, name: string): Token[] {
    const unit = this.uses.scope(module).get(name);
    return unit?.module === module ? this.of(module).readTokens(unit) : [];
  }
}
