// Runs the built program as often as its parent asks, each time as if it were started anew.
import { pathToFileURL } from "node:url";

// Each run listens for signals, and to the streams.
for (const emitter of [process, process.stdout, process.stderr]) emitter.setMaxListeners(0);

let runs = 0;

process.on("message", async (message) => {
  const { main, args, env, cwd } = /** @type {import("./program.ts").SharedRun} */ (message);
  const output = { stdout: "", stderr: "" };
  for (const name of /** @type {const} */ (["stdout", "stderr"])) {
    process[name].write = (/** @type {string | Uint8Array} */ text) => {
      output[name] += text;
      return true;
    };
  }
  process.argv = [process.execPath, main, ...args];
  // The system's own environment is changed, which is where os.tmpdir() looks.
  for (const name of Object.keys(process.env)) delete process.env[name];
  Object.assign(process.env, env);
  process.chdir(cwd);
  // The query makes it another module, which runs again; what it imports is loaded once.
  await import(`${pathToFileURL(main)}?run=${++runs}`);
  process.send?.({ exitCode: process.exitCode, ...output });
});
