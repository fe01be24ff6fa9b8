/** Makes lockstep.mjs: the commands that check other people's Rafts, in one file for Node alone. */
import { hash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { basename, join, relative, resolve, sep } from "node:path";
import { brotliCompressSync, constants, gzipSync } from "node:zlib";
import type { Plugin } from "esbuild";
import type { SingleFile } from "../../src/support/single-file.ts";
import { listFiles } from "../../src/support/stamps.ts";
import { GRAMMAR_PACKAGE } from "../../src/tla/parser/wasm-files.ts";
import { bundle, bundleScript, LOAD_ON_DEMAND, separateSpecs } from "./bundle.ts";
import { type Outputs, ROOT, read } from "./prepare.ts";

/** The bundled commands, and their modules in src/cli. */
const COMMANDS = {
  check: "check/check.ts",
  verify: "verify.ts",
  fuzz: "fuzz/fuzz.ts",
  lab: "lab/lab.ts",
  explore: "explore/explore.ts",
  model: "model/model.ts",
  "trace-logger": "trace-logger.ts",
  adapter: "adapter.ts",
  "chaos-plan": "chaos/chaos-plan.ts",
};

/** The files that those commands read, by their top folders. */
const PACKED = {
  spec: /^spec\/((extensions|checker|data|traces|generated|models(\/forgotten)?)\/)?[^/]+\.(tla|cfg|json)$/,
  src: /^src\/(tla\/(compiler|setup)\/[^/]+\.java|fuzz\/labrpc\/[^/]+\.go)$/,
  "trace-check": /^trace-check\/search\/tlc\/[^/]+\.java$/,
  loggers: /^loggers\/[^/]+$/,
  adapters: /^adapters\/[^/]+$/,
  lab: /^lab\/[^/]+\/[^/]+$/,
};

/** The parts of the file that are compiled only when they are needed. */
const parts: Record<string, string> = {};

const pack = (content: string | Uint8Array) => gzipSync(content).toString("base64");

/** Brotli makes a large script much smaller than gzip does. A higher quality slows the build. */
function packPart(script: string): string {
  const params = { [constants.BROTLI_PARAM_QUALITY]: 7 };
  return brotliCompressSync(script, { params }).toString("base64");
}

function packFiles(built: Outputs): SingleFile {
  const paths = Object.entries(PACKED).flatMap(([folder, pattern]) =>
    listFiles(ROOT, folder).filter((path) => pattern.test(path)),
  );
  const files: Record<string, string | null> = {};
  for (const path of paths.sort()) files[path] = null;
  // Each check reads package.json, and must not wait for all other texts.
  for (const path of ["package.json", ...Object.keys(built)].sort())
    files[path] = pack(built[path] ?? readFileSync(join(ROOT, path)));

  const readText = (path: string) => [path, readFileSync(join(ROOT, path), "utf8")];
  const texts = packPart(JSON.stringify(Object.fromEntries(paths.map(readText))));
  const digest = hash("sha256", JSON.stringify([files, texts])).slice(0, 16);
  return { commands: Object.keys(COMMANDS), files, texts, digest };
}

/** The modules of options that the single file does not have. */
const LEFT_OUT = /(whole-servers|simulator\/target)\.ts$|^model\/accept\.ts$/;

const adaptModules: Plugin = {
  name: "adapt-modules",
  setup({ onLoad, onResolve }) {
    const cli = join(ROOT, "src", "cli");
    onResolve({ filter: /^\./ }, ({ kind, importer, path, resolveDir }) => {
      if (kind !== "dynamic-import") return null;
      const module = relative(cli, resolve(resolveDir, path)).replaceAll(sep, "/");
      const isOtherCommand =
        importer === join(cli, "commands.ts") && !Object.values(COMMANDS).includes(module);
      return isOtherCommand || LEFT_OUT.test(module) ? { external: true } : null;
    });

    onLoad({ filter: /support[\\/]on-demand\.ts$/ }, ({ path }) => ({
      contents: readFileSync(path, "utf8").replace(
        "createRequire(import.meta.url)(name)",
        "runPart(name, { require: createRequire(import.meta.url) })",
      ),
      loader: "ts",
    }));

    // Tree-sitter calls `import("module")`, which code from `runPart` cannot do.
    onResolve({ filter: /^module$/ }, ({ path }) => ({ path, namespace: "static" }));
    onLoad({ filter: /./, namespace: "static" }, () => ({
      contents: `import { createRequire as create } from "node:module";
        export const createRequire = (url) => create(url);`,
    }));
  },
};

/** Some packages only name their licence. */
function readLicence(folder: string): string {
  const file = readdirSync(join(ROOT, folder)).find((name) => /^LICENSE(\.md)?$/.test(name));
  if (file !== undefined) return read(folder, file);
  const { license, author } = JSON.parse(read(folder, "package.json"));
  return `By ${author}, under the ${license} licence.\n`;
}

/** @param built the files of `dist` that its commands read */
export async function buildSingleFile(built: Outputs): Promise<string> {
  const specs = separateSpecs((name, body) => {
    parts[name] ??= packPart(body);
    return `runPart("${name}", { runtime })`;
  });
  const program = (name: string) => bundleScript(name, { plugins: [adaptModules, specs] });
  const [check, all] = await Promise.all([program("only-check"), program("single-file")]);
  parts.all = packPart(all.code);
  // The packages of src/support/on-demand.ts.
  for (const name of ["adm-zip", "jsonc-parser"]) {
    const part = await bundle({
      entryPoints: [name],
      mainFields: ["module", "main"],
      minify: true,
    });
    parts[name] = packPart(`const module = {};${part.outputFiles[0]?.text};return module.exports`);
    all.inputs.push(...Object.keys(part.metafile.inputs));
  }

  const used = all.inputs.flatMap((it) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(it)?.[0] ?? []);
  const licences = [...new Set([...used, GRAMMAR_PACKAGE])].map(
    (folder) => `It includes ${basename(folder)}:\n\n${readLicence(folder)}`,
  );

  return `#!/usr/bin/env node
/*
Lockstep ${JSON.parse(read("package.json")).version} in one file. Run: node lockstep.mjs --help
tools/build/single-file.ts of Lockstep makes this file. Its data and most commands are compressed, in base64.

${[read("LICENSE"), ...licences].join("\n")}*/
import { createRequire } from "node:module";

const BUNDLED = ${JSON.stringify(packFiles(built), null, 2)};
const PARTS = ${JSON.stringify(parts, Object.keys(parts).sort(), 2)};
const BUNDLE_URL = import.meta.url;
const require = createRequire(BUNDLE_URL);

${read("bin/require-node.mjs")}
// A short check spends most of its time on starting. So code is compiled only when it is needed.
function runPart(name, names) {
  const code = require("node:zlib").brotliDecompressSync(Buffer.from(PARTS[name], "base64")).toString();
  return require("node:vm").compileFunction(code, Object.keys(names))(...Object.values(names));
}

${LOAD_ON_DEMAND}

if (process.argv[2] !== "check" || process.argv.some((it) => /^(--help|-h)$/.test(it)))
  runPart("all", { require: loadOnDemand, runPart, BUNDLED, BUNDLE_URL });
else (function (require, module) {
${check.code}module.exports.runCheck();
})(loadOnDemand, {});
`;
}
