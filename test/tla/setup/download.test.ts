import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect } from "vitest";
import { EnvironmentError } from "../../../src/support/environment-error.ts";
import { type Download, download, saveVerified } from "../../../src/tla/setup/download.ts";
import { test } from "../../temporary.ts";
import { type Answer, type FileServer, serve } from "./file-server.ts";

const BYTES = Buffer.from(Array.from({ length: 300_000 }, (_, index) => (index * 31) % 251));
const SHA256 = createHash("sha256").update(BYTES).digest("hex");

let server: FileServer | undefined;

afterEach(async () => {
  await server?.close();
  server = undefined;
});

async function from(answer: Answer, more: Partial<Download> = {}): Promise<Download> {
  server = await serve(answer);
  return { url: server.url, retryMilliseconds: 5, ...more };
}

describe("a download", () => {
  test("gives the whole file, and reports its progress", async () => {
    const progress: number[] = [];
    const wanted = await from((response) => response.end(BYTES), {
      onProgress: (received) => progress.push(received),
    });
    expect((await download(wanted)).equals(BYTES)).toBe(true);
    expect(progress.at(-1)).toBe(BYTES.length);
  });

  test("that is cut off is retried, and fails if it never completes", async () => {
    let isDown = false;
    const cutOff: Answer = (response, number) => {
      if (number > 0 && !isDown) response.end(BYTES);
      else {
        response.writeHead(200, { "content-length": BYTES.length });
        response.write(BYTES.subarray(0, 100_000), () => response.destroy());
      }
    };
    const wanted = await from(cutOff);
    expect((await download(wanted)).equals(BYTES)).toBe(true);
    isDown = true;
    await expect(download(wanted)).rejects.toThrow(EnvironmentError);
  });

  test("is tried again when the server is busy, and not when the file is not there", async () => {
    const busy = await from((response, number) => {
      if (number < 2) response.writeHead(503).end();
      else response.end(BYTES);
    });
    await download(busy);
    expect(server?.requests()).toBe(3);
    await server?.close();

    const missing = await from((response) => response.writeHead(404).end());
    await expect(download(missing)).rejects.toThrow(/404/);
    expect(server?.requests()).toBe(1);
  });

  test("does not hang on a server that falls silent", async () => {
    const silent: Answer = (response) => {
      response.writeHead(200, { "content-length": BYTES.length });
      response.write(BYTES.subarray(0, 1000));
    };
    const wanted = await from(silent, { stallMilliseconds: 50 });
    await expect(download(wanted)).rejects.toThrow(/nothing came for 0.05 seconds/);
  });
});

test("a file is saved only if its SHA-256 is correct", async ({ folder }) => {
  const target = { from: "http://here", file: join(folder, "file.jar"), sha256: SHA256 };
  await expect(saveVerified(BYTES.subarray(1), target)).rejects.toThrow(
    /SHA-256 is [0-9a-f]{64}, not /,
  );
  expect(readdirSync(folder)).toEqual([]);
  await saveVerified(BYTES, target);
  expect(readdirSync(folder)).toEqual(["file.jar"]);
  expect(readFileSync(target.file).equals(BYTES)).toBe(true);
});
