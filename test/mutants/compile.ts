import { join, resolve } from "node:path";
import { getCompilerOptionsFromTsConfig, Project } from "ts-morph";
import type { Defect, TestedDefect } from "./defect.ts";
import { plant } from "./plant.ts";
import { readSource } from "./workshop.ts";

const ROOT = resolve(import.meta.dirname, "../..");

/** It keeps the sources that it has parsed, so that the next call takes a moment. */
let shared: Project | undefined;

/**
 * What the compiler says against the defects: one that does not compile would be caught for the
 * wrong reason. Each changed file is checked beside the original, all of them at once.
 */
export function compilerErrors(defects: readonly (Defect | TestedDefect)[]): readonly string[] {
  shared ??= new Project({
    compilerOptions: { ...readOptions(), noUnusedLocals: false, noUnusedParameters: false },
  });
  const project = shared;
  const planted = defects.flatMap((defect) =>
    [...plant(defect, readSource)].map(([file, text]) => {
      const path = join(ROOT, file.replace(/\.ts$/, `.${defect.name}.ts`));
      return { defect, source: project.createSourceFile(path, text, { overwrite: true }) };
    }),
  );
  return planted.flatMap(({ defect, source }) =>
    source.getPreEmitDiagnostics().map((diagnostic) => {
      const message = diagnostic.getMessageText();
      const text = typeof message === "string" ? message : message.getMessageText();
      return `${defect.name}: ${text} (line ${diagnostic.getLineNumber()})`;
    }),
  );
}

/** The TypeScript inside ts-morph is older than ours, and knows ES2026 only as ESNext. */
function readOptions() {
  const { options } = getCompilerOptionsFromTsConfig(join(ROOT, "tsconfig.json"));
  return { ...options, lib: ["lib.esnext.d.ts"] };
}
