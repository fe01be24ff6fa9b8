import { describe, expect, test } from "vitest";
import {
  freePort,
  joinDistributed,
  LOOPBACK,
  runDistributed,
  whyNotDistributed,
} from "../../../src/tla/model-check/distributed.ts";
import { lockstepAgain } from "../../cli/program.ts";
import { TLC_MILLISECONDS } from "../../spec/checker.ts";
import {
  checker,
  distribute,
  folder,
  listListening,
  losingJava,
  model,
} from "./distributed.setup.ts";

describe.skipIf(typeof checker === "string")("two workers", () => {
  test(
    "of a process that joins find them too",
    async () => {
      if (typeof checker === "string") return;
      const server = { host: LOOPBACK, port: await freePort() };
      const tlc = checker;
      let joined: Promise<number | null> | undefined;
      const report = await runDistributed({
        ...checker,
        folder,
        model: model("passes"),
        server,
        workers: 0,
        onReady: () => {
          joined = joinDistributed(tlc, server, 2);
        },
      });
      expect(report).toMatchObject({ result: "pass", distinctStates: 512, problem: null });
      expect(await joined).toBe(0);
    },
    TLC_MILLISECONDS,
  );

  test.runIf(process.platform === "linux")(
    "and their server listen only on loopback",
    async () => {
      const server = { host: LOOPBACK, port: await freePort() };
      let addresses: readonly string[] = [];
      const onWorker = () => {
        addresses = listListening(`TLCServer.port=${server.port}\0`);
      };
      const { report } = await distribute("passes", { server, workers: 1, onWorker });
      expect(report.result).toBe("pass");
      // The registry, the server and the worker. Linux writes the bytes of 127.0.0.1 backwards.
      expect(addresses).toEqual(new Array(3).fill(expect.stringMatching(/0100007F:/)));
    },
    TLC_MILLISECONDS,
  );

  test(
    "do not run again if a search with remote workers is lost",
    async () => {
      const lost = await distribute("passes", { java: losingJava(1), workers: 0 });
      expect(lost.report.result).toBe("error");
      expect(lost.report.problem).toContain("lost a whole search at its end");
    },
    TLC_MILLISECONDS,
  );
});

test.each([
  [["--join", LOOPBACK, "--distributed"], "--join and --distributed do not go together"],
  [["Reads", "--listen", LOOPBACK, "--resume", "x"], "--listen and --resume do not go together"],
  [["Reads", "--join", LOOPBACK], "--join takes no NAME"],
])("lockstep model %s is rejected", async (args, why) => {
  const { exitCode, stderr } = await lockstepAgain(["model", ...args]);
  expect(exitCode).toBe(2);
  expect(stderr).toContain(why);
});

describe("what the distributed mode would ignore", () => {
  test("is named: a property of steps", async () => {
    expect(await whyNotDistributed(folder, model("passes"))).toBeNull();
    expect(await whyNotDistributed(folder, model("steps"))).toContain("would pass Grows unseen");
  });

  test("is named: a property that must be violated, and random behaviors", async () => {
    const violating = { ...model("violated"), expected: "Smaller" };
    expect(await whyNotDistributed(folder, violating)).toContain("does not name a violated");
    const random = { ...model("passes"), simulate: { behaviours: 1, depth: 1, seed: 1 } };
    expect(await whyNotDistributed(folder, random)).toContain("random");
  });

  test.skipIf(typeof checker === "string")("is rejected by the command", async () => {
    const { exitCode, stderr, stdout } = await lockstepAgain(["model", "Smoke", "--distributed"]);
    expect(exitCode).toBe(2);
    expect(stdout).toBe("");
    expect(stderr).toContain("Smoke cannot be distributed");
    expect(stderr).toContain("LeaderAppendOnly");
  });
});
