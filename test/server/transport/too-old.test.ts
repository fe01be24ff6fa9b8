/** A peer whose release cannot take part in a rolling upgrade. */
import { expect, onTestFinished } from "vitest";
import { startServer } from "../../../src/index.ts";
import { ByteWriter, FRAME, serversDigest } from "../../../src/server/codec/index.ts";
import { NO_HISTORY } from "../../../src/server/history/history.ts";
import { type Pong, readPong, TOO_OLD, writePong } from "../../../src/server/transport/pong.ts";
import { test } from "../../temporary.ts";
import { Register, until } from "../cluster.ts";
import { closeRaw, dialRaw, frame, hello, startWelcoming } from "./raw.ts";

const OF_LAST_RELEASE = {
  diskCosts: { recent: 2, lasting: null },
  hasSessions: false,
  unrecordedLimits: {},
};

const PONG: Pong = {
  introduction: {
    ...NO_HISTORY,
    server: "s2",
    currentTerm: 1,
    logEnd: { lastIndex: 0, lastTerm: 0 },
    isMigrating: false,
    isEmptied: false,
    lostData: [],
  },
  isAdmitted: true,
  whyUnfitToLead: null,
  isBacklogFull: false,
  wrappers: ["BytesMachine"],
  report: { ...OF_LAST_RELEASE, hasRealSnapshots: true, storeBytes: 100 },
};

/** The bytes of the fields that the last release lacks. */
const OPTIONAL_BYTES = 2;

function encodePong(): Buffer {
  const writer = new ByteWriter();
  writer.byte(FRAME.pong);
  writePong(writer, PONG);
  return writer.written();
}

test("a pong may have further fields, but must lack none", () => {
  const whole = encodePong();
  expect(readPong(Buffer.concat([whole, Buffer.from([7])]), "s2")).toEqual(PONG);
  expect(readPong(whole.subarray(0, -OPTIONAL_BYTES), "s2").report).toEqual(OF_LAST_RELEASE);
  for (const length of [1, 2, whole.length - OPTIONAL_BYTES - 2])
    expect(() => readPong(whole.subarray(0, length), "s2")).toThrow(TOO_OLD);
});

test("both servers get an error with the step of the upgrade", async ({ folder }) => {
  const old = await startWelcoming((socket) =>
    socket.write(frame((writer) => writer.bytes(encodePong().subarray(0, -OPTIONAL_BYTES - 2)))),
  );
  const errors: string[] = [];
  const server = await startServer({
    id: "s1",
    clusterId: "test",
    servers: { s1: "127.0.0.1:1", s2: old.address },
    listen: "127.0.0.1:0",
    folder,
    founding: true,
    segmentBytes: 4096,
    machine: new Register(),
    log: (level, message) => level === "error" && errors.push(message),
  });
  onTestFinished(async () => {
    await server.stop();
    closeRaw();
    old.close();
  });

  expect(await until(() => errors[0] ?? null)).toMatch(/s2: .*upgrade all servers together/);
  const servers = serversDigest(["s1", "s2"]);
  const raw = dialRaw(server.address ?? "", hello({ from: "s2", to: "s1", servers }));
  await raw.ended;
  expect(raw.received.toString()).toContain("upgrade all servers together");
});
