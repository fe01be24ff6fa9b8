// Adds a release's small models to models.json.br: node test/spec/released/store.mjs VERSION COMMIT
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { brotliCompressSync, brotliDecompressSync } from "node:zlib";

const STORE = new URL("models.json.br", import.meta.url);

/** No model of the size `smoke` counts the states of SafeRaft. These are the smallest that do. */
const LARGER = ["SafeJoint", "SafeStart"];

const [version, commit] = process.argv.slice(2);
if (version === undefined || commit === undefined)
  throw new Error("Name a version and its commit.");

/** @param {string[]} args */
const git = (...args) => execFileSync("git", args, { encoding: "utf8" });

const paths = git("ls-tree", "-r", "--name-only", commit, "spec/models").split("\n");
const files = paths
  .filter((path) => /\.(tla|cfg)$/.test(path))
  .map((path) => [basename(path), git("show", `${commit}:${path}`)]);
/** @type {{ models: { name: string, size: string }[] }} */
const manifest = JSON.parse(git("show", `${commit}:spec/models/manifest.json`));
const models = manifest.models.filter(
  ({ name, size }) => size === "smoke" || LARGER.includes(name),
);

const releases = existsSync(STORE)
  ? JSON.parse(brotliDecompressSync(readFileSync(STORE)).toString())
  : {};
releases[version] = { files: Object.fromEntries(files), models };
writeFileSync(STORE, brotliCompressSync(JSON.stringify(releases)));
