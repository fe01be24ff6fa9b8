/** The order of answers and errors on one connection. */
import { EventEmitter } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { PassThrough } from "node:stream";
import { expect, onTestFinished, test } from "vitest";
import { HttpConnections } from "../../../src/server/endpoints/http-connections.ts";

test("garbage in several pieces behind a waiting request gets one answer, and the socket stays", () => {
  const socket = new PassThrough() as unknown as Socket;
  onTestFinished(() => void socket.destroy());
  const response = new EventEmitter() as ServerResponse;
  const options = { maxHeaderBytes: 1000, maxBufferBytes: 1000, onTooLarge: () => {} };
  const connections = new HttpConnections(options);
  connections.begin({ socket, complete: true } as IncomingMessage, response);
  for (let piece = 0; piece < 3; piece++) connections.reject(new Error("garbage"), socket);
  expect(socket.writableEnded).toBe(false);
  response.emit("close");
  expect(socket).toMatchObject({ writableEnded: true, destroyed: false });
});
