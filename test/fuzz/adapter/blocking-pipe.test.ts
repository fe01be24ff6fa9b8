import { writeSync } from "node:fs";
import { describe, expect, onTestFinished, test } from "vitest";
import { BlockingPipe } from "../../../src/fuzz/targets/adapter/protocol/blocking-pipe.ts";
import { ChildAdapter } from "../../../src/fuzz/targets/adapter/protocol/child.ts";

async function openPipe(): Promise<BlockingPipe> {
  return (await BlockingPipe.open()) ?? expect.fail("this system has no named pipes");
}

async function adapterOf(command: string): Promise<ChildAdapter> {
  const child = new ChildAdapter({ command, env: process.env, seconds: 600 }, await openPipe());
  onTestFinished(child.close);
  return child;
}

describe.skipIf(process.platform === "win32")("a blocking pipe", () => {
  test("wakes its reader without text, also in the middle of a character", async () => {
    const pipe = await openPipe();
    onTestFinished(() => pipe.close());
    const euro = Buffer.from("€");
    writeSync(pipe.writingEnd, euro.subarray(0, 1));
    let text = pipe.read();
    pipe.takeWakeUp();
    while (!pipe.takeWakeUp()) text += pipe.read();
    writeSync(pipe.writingEnd, euro.subarray(1));
    expect(text + pipe.readRest()).toBe("€");
  });

  test("carries a request and an answer that are larger than any pipe", async () => {
    const line = "x".repeat(1_000_000);
    expect(await (await adapterOf("cat")).call(line)).toBe(line);
  });

  test("lets an adapter print more than a pipe holds before it answers", async () => {
    const child = await adapterOf("read line; seq 100000 >&2; echo $line; read line");
    expect(await child.call("one")).toBe("one");
    expect(await child.takeOutput()).toMatch(/\n100000$/);
  });

  test("keeps the last answer of an adapter that exits, and reports the exit", async () => {
    const child = await adapterOf("read line; echo $line; exit 3");
    expect(await child.call("one")).toBe("one");
    await expect(child.call("two")).rejects.toMatchObject({ property: "NeverExits" });
    expect(await child.call("three")).toBe("three");
  });
});
