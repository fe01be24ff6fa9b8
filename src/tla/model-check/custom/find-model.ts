/** Finds a custom model: a module and a configuration that the manifest does not list. */

import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { EnvironmentError } from "../../../support/environment-error.ts";
import { attachMarks, keepWhole, withoutMarks } from "../../../support/keep-whole.ts";
import { type Configuration, parseConfiguration } from "../../compiler/configuration.ts";
import { RefusedError } from "../../engine/errors.ts";
import { requireUtf8 } from "../../setup/read-modules.ts";
import { findFile, foldersAround, specFolders } from "../../setup/spec-folders.ts";
import { describeMissingModule, ignoredText } from "./ignored-text.ts";
import { unpackModules } from "./jar-modules.ts";
import { requireCurrentSafeRaft } from "./safe-raft.ts";
import type { CustomModel } from "./types.ts";

/** The files are not a model. The message says what to do. */
export class NoModelError extends Error {
  constructor(message: string) {
    super(withoutMarks(message));
    attachMarks(this, message);
  }
}

/** Whether a word on the command line is a model's file, and not the name of one of ours. */
export function isModelFile(word: string): boolean {
  return /\.(cfg|tla)$/i.test(word);
}

/**
 * Finds the model that is meant by a `.cfg`, a `.tla`, or one of each.
 *
 * @throws NoModelError if a file is missing, or the configuration is invalid
 */
export function findCustomModel(
  named: readonly string[],
  paths: readonly string[] = [],
): CustomModel {
  const files = named.map(withForgottenFolder);
  const [file = "", other] = files;
  const config = files.find((each) => /\.cfg$/i.test(each)) ?? sibling(file, ".cfg");
  const module = files.find((each) => /\.tla$/i.test(each)) ?? sibling(file, ".tla");
  // With two files, neither may be a guess by `sibling`.
  const isOneOfEach = files.includes(config) && files.includes(module);
  if (files.length > 2 || (other !== undefined && !isOneOfEach)) {
    throw new NoModelError(
      "One model at a time: name its .cfg, or a .tla and the .cfg that it is to be checked with.",
    );
  }
  for (const each of [...files, config, module])
    if (!existsSync(each)) throw missingFileError(each, files);
  // TLC runs in this folder, where `..` does not lead back through a link.
  const folder = realpathSync(dirname(module));
  const configuration = readConfiguration(config);
  for (const path of paths) {
    if (existsSync(path) && (isJar(path) || statSync(path).isDirectory())) continue;
    throw new NoModelError(`--library ${path} is neither a folder nor a jar. Check the path.`);
  }
  const given = paths.map((path) => resolve(path));
  const unpacked = given.filter(isJar).map(readJar);
  const custom: CustomModel = {
    files,
    folder,
    // A module is taken from the first folder that has it, so the user's folders come before ours.
    libraries: [
      ...new Set([
        ...given.filter((path) => !isJar(path)),
        ...copyAround(folder),
        ...specFolders(),
        ...unpacked,
      ]),
    ],
    jars: given.filter(isJar),
    unpacked,
    flags: paths.flatMap((path) => ["--library", path]),
    configuration,
    // The engines take an entry of the manifest, so one is made up. A user's model is expected to
    // pass.
    model: {
      name: basename(config).slice(0, -".cfg".length),
      module: basename(module).slice(0, -".tla".length),
      config: relative(folder, join(realpathSync(dirname(config)), basename(config))),
      kind: configuration.properties.length > 0 ? "liveness" : "safety",
      shows: "",
      bounds: config,
      expected: "pass",
      size: "smoke",
    },
  };
  const ignored = ignoredText(custom);
  // A correct .cfg looks wrong while a module is missing. If it does not, the engine names the module.
  if (ignored !== null)
    throw new NoModelError(describeMissingModule(custom) ?? `${config}: ${ignored}`);
  try {
    requireCurrentSafeRaft(custom);
    return custom;
  } catch (error) {
    throw error instanceof RefusedError ? new NoModelError(`${config}: ${error.message}`) : error;
  }
}

/** Other projects have a Raft.tla, but not both of these. A copy may lack all that is no module. */
const OWN_MODULES = ["Raft.tla", "RaftProperties.tla"];

/** The folders of a whole copy of `spec/`. Another project may also have a folder `models`. */
function copyAround(folder: string): readonly string[] {
  const around = foldersAround(folder);
  return OWN_MODULES.every((name) => findFile(name, around)) ? around : [];
}

function readJar(jar: string): string {
  try {
    return unpackModules(jar);
  } catch (error) {
    if (error instanceof EnvironmentError || !(error instanceof Error)) throw error;
    throw new NoModelError(`--library ${jar} cannot be read as a jar: ${error.message}`);
  }
}

function isJar(path: string): boolean {
  return /\.jar$/i.test(path);
}

/** A model in spec/models/forgotten may also be named as if it were in spec/models. */
function withForgottenFolder(file: string): string {
  const below = join(dirname(file), "forgotten", basename(file));
  const isOurs = resolve(dirname(file)).endsWith(join("spec", "models"));
  return isOurs && !existsSync(file) && existsSync(below) ? below : file;
}

function sibling(file: string, extension: string): string {
  return file.slice(0, -extension.length) + extension;
}

function missingFileError(file: string, named: readonly string[]): NoModelError {
  if (named.includes(file))
    return new NoModelError(`${file}: there is no such file. Check the path.`);
  const [first = ""] = named;
  return new NoModelError(
    /\.tla$/.test(file)
      ? `${first} has no module ${file} beside it. Name both: ${keepWhole(`lockstep model MODULE.tla ${first}`)}`
      : `${first} has no configuration ${file} beside it. ${keepWhole("lockstep model --new MyModel")} writes one to begin with.`,
  );
}

function readConfiguration(file: string): Configuration {
  try {
    const bytes = readFileSync(file);
    requireUtf8("it", bytes);
    return parseConfiguration(bytes.toString("utf8"));
  } catch (error) {
    throw error instanceof Error ? new NoModelError(`${file}: ${error.message}`) : error;
  }
}
