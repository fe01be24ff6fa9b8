/** A user's project outside the clone, which runs the commands of the manual. */
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect } from "vitest";
import { ROOT, readDocument } from "../../docs/documents.ts";
import { newFolder, run } from "../wire/folder.ts";

const HOST = "git.example.test";

/** A new folder with these files. The manual's path and git URL lead to a copy of the loggers. */
export function createProject(files: Readonly<Record<string, string>> = {}) {
  const [folder, repositories] = [newFolder(), newFolder()];
  const clone = join(repositories, "lockstep.git");
  const url = pathToFileURL(clone).href;
  // Go takes no file URL, so git maps the host to the copy.
  const env = {
    LOCKSTEP: "",
    GOPRIVATE: HOST,
    GIT_CONFIG_COUNT: "2",
    GIT_CONFIG_KEY_0: `url.${pathToFileURL(repositories).href}/.insteadOf`,
    GIT_CONFIG_VALUE_0: `https://${HOST}/`,
    GIT_CONFIG_KEY_1: "protocol.ssh.allow",
    GIT_CONFIG_VALUE_1: "never",
  };
  /** Runs a command that must succeed, and gives its output. */
  const execute = (command: string, more: NodeJS.ProcessEnv = {}, cwd = folder) => {
    const local = command
      .replace("/path/to/lockstep/dist", join(ROOT, "dist"))
      .replace("/path/to/lockstep", clone)
      .replace("https://HOST/lockstep.git", url)
      .replace("HOST", HOST)
      .replaceAll('"', "");
    const { status, output } = run(local, cwd, { ...env, ...more });
    expect(status, `${local}\n${output}`).toBe(0);
    return output;
  };
  cpSync(join(ROOT, "loggers"), join(clone, "loggers"), { recursive: true });
  for (const command of ["init -b main", "add .", "commit -m Copy"])
    execute(`git -c user.name=Test -c user.email=test@example.test ${command}`, {}, clone);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return { folder, execute };
}

/** The lines of a page's first block in this language, from this heading on. */
export function readBlock(page: string, language: string, heading = ""): string[] {
  const text = readDocument(page);
  const block = text
    .slice(text.indexOf(heading))
    .split(`\`\`\`${language}\n`)[1]
    ?.split("\n```")[0];
  if (block === undefined) throw new Error(`${page} has no block of ${language}`);
  return block.split("\n");
}

/** The command in the table of loggers/README.md. */
export function readInstallCommand(language: string, source: "a path" | "a git URL"): string {
  const row = readDocument("loggers/README.md")
    .split("\n")
    .find((line) => line.startsWith(`| ${language} |`));
  const command = row?.split("|")[source === "a path" ? 2 : 3]?.split("`")[1];
  if (command === undefined) throw new Error(`No command installs ${language} from ${source}`);
  return command;
}
