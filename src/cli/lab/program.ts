/** Starts a student's code. It is compiled once, although restarts need many processes. */
import { chownSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ChildAdapter, type ChildOptions } from "../../fuzz/targets/adapter/protocol/child.ts";
import { ANSWER_MILLISECONDS, runChildSync } from "../../support/processes/children.ts";
import { makeScratchFolder } from "../../support/scratch.ts";
import { LANGUAGES } from "../../teach/lab/languages.ts";
import type { Program } from "../../teach/lab/tests.ts";
import type { CommandIo } from "../command.ts";
import { withChild } from "../fuzz/exec.ts";
import { quoted } from "../quoted.ts";
import type { TestOptions } from "./arguments.ts";
import { setUpCommands } from "./new.ts";
import type { User } from "./user.ts";

const COMPILED_TYPESCRIPT = "node --enable-source-maps dist/adapter.js";
const SLOW_START =
  "Look for code outside the handlers, or in a constructor, that waits or never ends.";

type ProgramOptions = Pick<TestOptions, "folder" | "language" | "seconds" | "strict" | "exec"> & {
  /** The account that runs the code, if it is not ours. */
  readonly user?: User | undefined;
};

/** How to start the code again, once its first process has answered. */
export interface Restart {
  readonly child: ChildOptions;
  /** False for a command of the student's own. That may compile into the folder, or take a port. */
  readonly canOverlap: boolean;
}

/** Runs the code of a lab's folder for as long as `use` needs it. */
export async function withProgram<Result>(
  options: ProgramOptions,
  io: CommandIo,
  use: (program: Program, restart: Restart) => Promise<Result>,
): Promise<Result> {
  const { folder, language, seconds, strict, exec, user } = options;
  // If the Go compiler is killed, it leaves its files behind. This folder goes when Lockstep ends.
  const build = language === LANGUAGES.go ? makeScratchFolder("lockstep-go-") : null;
  if (build && user) chownSync(build.folder, user.ids.uid, user.ids.gid);
  const { first, later } = findCommands(options, build?.folder, io);
  const child = {
    cwd: folder,
    env: { GOTMPDIR: build?.folder, ...(user ?? io).env },
    user: user?.ids,
    seconds,
    // Only a compiler needs minutes.
    startSeconds: (language === LANGUAGES.python && exec === undefined ? 6 : 36) * seconds,
    slowStartAdvice: exec === undefined ? SLOW_START : undefined,
    startAdvice: adviceAtStart(options),
  };
  const canOverlap = exec === undefined && (language !== LANGUAGES.typescript || later !== first);
  const restart = { child: { ...child, command: later }, canOverlap };
  const start = () => new ChildAdapter(restart.child);
  try {
    return await withChild(new ChildAdapter({ ...child, command: first }), strict, (subject) =>
      use({ subject, start, shrinks: true }, restart),
    );
  } finally {
    await build?.remove();
  }
}

/**
 * The command for the first process, which also compiles, and the command for each restart.
 *
 * @param build the folder for the compiled program; only Go has one
 */
function findCommands(
  { exec, language, folder, user }: ProgramOptions,
  build: string | undefined,
  io: CommandIo,
) {
  if (exec !== undefined) return { first: exec, later: exec };
  if (build !== undefined) {
    const program = quoted(join(build, "raft.exe"));
    return { first: `go build -buildvcs=false -o ${program} . && ${program}`, later: program };
  }
  if (language === LANGUAGES.python) {
    const command = pythonCommand(folder, (user ?? io).env, user);
    return { first: command, later: command };
  }
  // A student may have changed how npm starts the program.
  const scripts = join(folder, "package.json");
  const isCompiled =
    existsSync(scripts) && readFileSync(scripts, "utf8").includes(`&& ${COMPILED_TYPESCRIPT}"`);
  return { first: language.command, later: isCompiled ? COMPILED_TYPESCRIPT : language.command };
}

/** With a version manager, `python3` is a script that takes longer than Python needs to start. */
function pythonCommand(cwd: string, env: CommandIo["env"], user: User | undefined): string {
  const { command } = LANGUAGES.python;
  const [name = "", script] = command.split(" ");
  const ask = ["-c", "import sys; print(sys.executable)"];
  const options = { cwd, env: { ...env }, timeout: ANSWER_MILLISECONDS, ...user?.ids };
  const path = runChildSync(name, ask, options).stdout?.trim();
  return path && existsSync(path) ? `${quoted(path)} ${script}` : command;
}

/** The student did not choose the skeleton's command, so the fault is in the code or the set-up. */
function adviceAtStart({ exec, language, folder }: ProgramOptions): string | undefined {
  if (exec !== undefined) return undefined;
  const setUp = setUpCommands(language, folder).map((each) => ` A new folder first needs: ${each}`);
  return `Correct the error that it printed.${setUp.join("")}`;
}
