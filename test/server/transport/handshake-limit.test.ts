import { Socket } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { limitHandshake } from "../../../src/server/transport/handshake-limit.ts";

function begin(host: string) {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const socket = new Socket();
  const limit = { milliseconds: 5000, onLate: vi.fn(), onSlowLookUp: vi.fn() };
  return { ...limit, socket, stop: limitHandshake(socket, { host, port: 1 }, limit) };
}

test("the limit begins after the look-up of a name", () => {
  const { socket, onLate, onSlowLookUp } = begin("db1.test");
  vi.advanceTimersByTime(20_000);
  expect(onSlowLookUp).toHaveBeenCalledOnce();
  socket.emit("lookup");
  vi.advanceTimersByTime(4999);
  expect(onLate).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(onLate).toHaveBeenCalledOnce();
});

test("an IP address has no look-up", () => {
  const { onLate } = begin("::1");
  vi.advanceTimersByTime(5000);
  expect(onLate).toHaveBeenCalledOnce();
});

test("a look-up that ends after its connection starts no timer", () => {
  const { socket, stop } = begin("db1.test");
  stop();
  socket.emit("lookup");
  expect(vi.getTimerCount()).toBe(0);
});
