import { afterEach, expect, test, vi } from "vitest";
import { ClusterClient } from "../../src/server/client/cluster-client.ts";
import { clientCommand } from "../../src/server/commands/client/client.ts";

afterEach(() => {
  vi.restoreAllMocks();
});

test("a new server that does not answer is named once, and given up after --timeout", async () => {
  let now = 0;
  vi.spyOn(performance, "now").mockImplementation(() => now);
  vi.spyOn(ClusterClient.prototype, "members").mockImplementation(async () => {
    now += 2000;
    const members = [
      { id: "s1", address: "127.0.0.1:7001", role: "voter", lastIndex: 2, isUp: true },
      { id: "s2", address: "127.0.0.1:7002", role: "learner", lastIndex: 0, isUp: false },
    ] as const;
    return { id: "s1", leader: "s1", members, index: 2, isChanging: false, lastIndex: 2, left: [] };
  });
  const io = { stdout: vi.fn(), stderr: vi.fn(), env: {}, color: false };
  const args = ["add", "s2=127.0.0.1:7002", "--server", "s1=127.0.0.1:7001", "--timeout", "3"];
  await expect(clientCommand.run(args, io)).rejects.toMatchObject({
    exitCode: 3,
    message: expect.stringMatching(/not done in time: s2 does not answer.* again to continue/),
  });
  expect(now).toBe(4000);
  expect(io.stderr.mock.calls).toEqual([[expect.stringContaining("s2 does not answer")]]);
});
