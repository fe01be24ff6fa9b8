import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { freePorts, takePort } from "../../../src/server/cluster/network/ports.ts";
import { runProgram } from "../../cli/program.ts";

async function listen(port: number): Promise<number> {
  const server = createServer().listen(port, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}

test("no process gets the port of a server that is down", async () => {
  const [port = 0] = await freePorts(1);
  expect(await takePort(port)).toBe(false);

  // The other process must also end, although it holds a reservation.
  const script = `import { freePorts, takePort } from "./src/server/cluster/network/ports.ts";
    await freePorts(1);
    process.stdout.write(String(await takePort(${port})));`;
  const other = await runProgram(process.execPath, ["--input-type=module", "-e", script]);
  expect(other).toMatchObject({ exitCode: 0, stdout: "false" });
  expect(await listen(port)).toBe(port);
});

test("nobody gets the port of another program", async () => {
  expect(await takePort(await listen(0))).toBe(false);
});
