import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { expect, test } from "vitest";
import { lockstepAgain, MAIN } from "../../cli/program.ts";
import { sampled } from "../../sample.ts";
import { adapter, cwd, fuzz } from "./exec.setup.ts";

test.each(["windows", "large-integer", "reads-chunks", "overtakes", "loud"])(
  "a correct adapter passes: %s",
  async (mode) => {
    // The runs of this seed are short.
    expect(await fuzz(adapter(mode), "--seed", "2648", "--verbose")).toMatchObject({
      exitCode: 0,
      text: expect.stringMatching(/restart \d+/),
    });
  },
);

// "no-newline" waits for the same timer as "hangs".
sampled(
  [
    ["exits", 1, /ended with exit code 7[\s\S]*It takes 2 moves/],
    ["hangs", 1, /the adapter gave no answer within 1 s.*\(NeverHangs\)[\s\S]*It takes 2 moves/],
    ["no-newline", 2, /End this line with a newline/],
    ["prints", 2, /hello\nPrint all other text to standard error/],
    ["floods", 2, /more than 16 MiB/],
    ["misspells", 2, /no field "disc"/],
    ["bad-state", 2, /state\.role/],
    ["bad-receiver", 2, /A message needs "to"/],
    ["random", 2, /not deterministic/],
  ],
  ([mode]) => mode !== "no-newline",
)(
  "an adapter that misbehaves is reported with its move and output: %s",
  async (mode, code, message) => {
    const { exitCode, text } = await fuzz(
      adapter(mode),
      "--timeout",
      /hangs|newline/.test(mode) ? "1" : "30",
    );
    expect(text).toMatch(message);
    expect(text).toMatch(/move \d+ of seed|propose x\d+ to s1/i);
    expect(text).toContain("| my <last> words");
    expect(exitCode).toBe(code);
  },
);

test("a command that does not start is named", async () => {
  expect(await fuzz("no-such-adapter")).toMatchObject({
    exitCode: 2,
    text: expect.stringContaining("Check the command: no-such-adapter"),
  });
});

test("a failure is shrunk, repeated from its file, and played on a page", async () => {
  const [failure] = JSON.parse((await fuzz(adapter("throws"), "--json")).stdout).failures;
  expect(failure).toMatchObject({
    property: "NeverThrows",
    moves: [
      { move: "timeout s1", output: "" },
      { move: "propose x1 to s1", output: "my <last> words" },
    ],
  });
  const replay = ["--replay", failure.scheduleFile];
  const { exitCode, text } = await fuzz(adapter("throws"), ...replay, "--open");
  expect(exitCode).toBe(1);
  expect(readFileSync(/^page +(.*html)/m.exec(text)?.[1] ?? "", "utf8")).toContain(
    "my \\u003clast> words",
  );
  expect((await fuzz(adapter("correct"), ...replay)).exitCode).toBe(0);
  expect((await lockstepAgain(["fuzz", ...replay], { cwd })).stderr).toContain("add --exec");
});

test.skipIf(process.platform === "win32")("Ctrl-C ends the adapter's children too", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const command = adapter(`has-child ${(server.address() as AddressInfo).port}`);
  const program = spawn(process.execPath, [MAIN, "fuzz", "--exec", command, "--timeout", "600"], {
    cwd,
  });
  const [socket] = await once(server, "connection");
  program.kill("SIGINT");
  const [[code]] = await Promise.all([once(program, "exit"), once(socket.resume(), "close")]);
  server.close();
  expect(code).toBe(130);
});
