// Records the Raft messages of an unchanged etcd as a wire trace for `lockstep check`. It is a proxy
// between the members, and needs only Node 20. docs/record-etcd.md of Lockstep has the steps.
//
// The trace has no keys and no values. It has their digests, under a random key that is not kept.
// @ts-check
import { createHmac, randomBytes } from "node:crypto";
import { once } from "node:events";
import { closeSync, openSync, realpathSync, writeFileSync } from "node:fs";
import { createServer, request as sendRequest } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";

const USAGE = `Usage: node etcd-recorder.mjs [OPTIONS] PORT=URL...

Give one PORT=URL for each member. The member advertises PORT as its peer URL, and listens at URL.
The recording begins when all members talk through these ports. They need the recorder from then on.

  --out FILE      the trace, which must not exist yet (etcd.ndjson)
  --endpoint URL  the client URL of a member, for the list of members (http://127.0.0.1:2379)
  --seconds N     end the recording after N seconds, and keep forwarding
  --host ADDRESS  where the ports listen (127.0.0.1). Anyone who reaches them can act as a member`;

// The numbers of raftpb/raft.proto.
const TYPE = { app: 3, appResp: 4, vote: 5, voteResp: 6, snap: 7, heartbeat: 8, preVote: 17 };
const ENTRY_CONF_CHANGE = 1;
const CHANGE = { addVoter: 0, remove: 1 };

/** A longer frame is not from etcd. */
const MAX_FRAME_BYTES = 512 * 1024 * 1024;

/** The fields of a protobuf message. Raft's have only numbers and bytes. */
class Fields {
  /** @type {Map<number, any[]>} */
  #values = new Map();

  /** @param {Buffer} bytes */
  constructor(bytes = Buffer.alloc(0)) {
    let at = 0;
    const readNumber = () => {
      for (let value = 0n, shift = 0n; shift < 70n; shift += 7n) {
        const byte = bytes.readUInt8(at++);
        value |= BigInt(byte & 127) << shift;
        if (byte < 128) return value;
      }
      throw new Error("a number is too long");
    };

    while (at < bytes.length) {
      const key = Number(readNumber());
      const value = readNumber();
      const hasBytes = key % 8 === 2;
      if (!hasBytes && key % 8 !== 0) throw new Error("a field has an unknown encoding");
      const all = this.list(key >> 3);
      all.push(hasBytes ? bytes.subarray(at, at + Number(value)) : value);
      this.#values.set(key >> 3, all);
      if (hasBytes) at += Number(value);
    }
  }

  list = (/** @type {number} */ field) => this.#values.get(field) ?? [];
  number = (/** @type {number} */ field) => Number(this.list(field)[0] ?? 0);
  member = (/** @type {number} */ field) => nameMember(this.list(field)[0] ?? 0);
  /** @type {(field: number) => Fields} */
  inner = (field) => new Fields(this.list(field)[0]);
}

/** As etcdctl prints it. @param {bigint | string | number} id */
function nameMember(id) {
  return BigInt(id).toString(16);
}

/** @param {Buffer} bytes */
function decodeMessage(bytes) {
  const fields = new Fields(bytes);
  return {
    type: fields.number(1),
    to: fields.member(2),
    from: fields.member(3),
    term: fields.number(4),
    logTerm: fields.number(5),
    index: fields.number(6),
    entries: fields.list(7).map(decodeEntry),
    commit: fields.number(8),
    snapshot: fields.inner(9).inner(2),
    isRejection: fields.number(10) === 1,
    rejectHint: fields.number(11),
  };
}

/** @param {Buffer} bytes */
function decodeEntry(bytes) {
  const fields = new Fields(bytes);
  const change = fields.number(1) === ENTRY_CONF_CHANGE ? fields.inner(4) : undefined;
  return {
    term: fields.number(2),
    index: fields.number(3),
    data: /** @type {Buffer | undefined} */ (fields.list(4)[0]),
    change: change && { type: change.number(2), member: change.member(3) },
  };
}

/**
 * @typedef {ReturnType<typeof decodeMessage>} Message
 * @typedef {ReturnType<typeof decodeEntry>} Entry
 * @typedef {(take: (message: Message) => void) => Generator<number, void, Buffer>} Decoder
 *   It yields how many bytes it needs next.
 */

/** @returns {Generator<number, number, Buffer>} */
function* readLength() {
  return Number((yield 8).readBigUInt64BE());
}

/** A snapshot's data follows its message, and is not read. @type {Decoder} */
function* decodeOne(take) {
  take(decodeMessage(yield yield* readLength()));
}

/** rafthttp/msg_codec.go @type {Decoder} */
function* decodeStream(take) {
  for (;;) yield* decodeOne(take);
}

/** rafthttp/msgappv2_codec.go: a short frame continues the message before it. @type {Decoder} */
function* decodeAppends(take) {
  const [LINK_HEARTBEAT, SHORT, WHOLE] = [0, 1, 2];
  let last = decodeMessage(Buffer.alloc(0));
  for (;;) {
    const [frame] = yield 1;
    if (frame === LINK_HEARTBEAT) continue;
    if (frame === WHOLE) last = decodeMessage(yield yield* readLength());
    else if (frame === SHORT) {
      const entries = [];
      for (let left = yield* readLength(); left > 0; left--)
        entries.push(decodeEntry(yield yield* readLength()));
      const index = last.index + last.entries.length;
      last = { ...last, logTerm: last.term, index, entries, commit: yield* readLength() };
    } else throw new Error(`a stream has the unknown frame ${frame}`);
    take(last);
  }
}

/** Writes one trace. */
class Recording {
  #file;
  #key = randomBytes(32);
  #cluster;
  /** By index and term: the voters after each change. @type {Map<string, string[]>} */
  #voters = new Map();

  /** @param {string} path @param {Awaited<ReturnType<typeof readCluster>>} cluster */
  constructor(path, cluster) {
    this.#file = openSync(path, "wx");
    this.#cluster = cluster;
    const { servers, voters } = cluster;
    this.write({
      format: "lockstep-raft-wire",
      version: 1,
      servers,
      voters,
      goesByApplied: true,
      lateStart: true,
      // etcd sets the hint of each rejection, so a 0 there is not a default.
      read: ["AppendEntriesResponse:lastLogIndex=lastLogIndex"],
    });
  }

  /** @param {object[]} lines */
  write(...lines) {
    writeFileSync(this.#file, lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  }

  close() {
    closeSync(this.#file);
  }

  /** @param {Message} message @param {Entry[]} changes those in the latest leader's log */
  take(message, changes) {
    const { from, to, term } = message;
    const fields = this.#translate(message, changes);
    // A stream keeps itself alive with messages from nobody.
    if (fields === undefined || from === "0") return;
    this.write(
      { server: from, sent: { ...fields, term, to } },
      { server: to, received: { ...fields, term, from } },
    );
  }

  /** @param {Message} message @param {Entry[]} changes */
  #translate(
    { type, index, logTerm, entries, commit, snapshot, isRejection, rejectHint },
    changes,
  ) {
    switch (type) {
      case TYPE.preVote:
      case TYPE.vote:
        return {
          type: "RequestVoteRequest",
          lastLogIndex: index,
          lastLogTerm: logTerm,
          preVote: type === TYPE.preVote,
        };
      case TYPE.voteResp:
        return { type: "RequestVoteResponse", voteGranted: !isRejection };
      case TYPE.heartbeat:
      case TYPE.app: {
        const logged = entries.map((entry) => this.#translateEntry(entry, changes));
        return {
          type: "AppendEntriesRequest",
          prevLogIndex: index,
          prevLogTerm: logTerm,
          entries: logged,
          leaderCommit: commit,
        };
      }
      case TYPE.appResp:
        // Since 3.5, the hint leaves out entries that conflict. It never leaves out a committed one.
        if (isRejection)
          return { type: "AppendEntriesResponse", success: false, lastLogIndex: rejectHint };
        return { type: "AppendEntriesResponse", success: true, matchIndex: index };
      case TYPE.snap:
        return {
          type: "InstallSnapshotRequest",
          lastIncludedIndex: snapshot.number(2),
          lastIncludedTerm: snapshot.number(3),
        };
      default:
        return undefined;
    }
  }

  /** An entry of etcd adds or removes one member. The trace needs all voters. @param {Entry} entry @param {Entry[]} changes */
  #translateEntry(entry, changes) {
    const { term, index, data } = entry;
    const command = data?.length
      ? createHmac("sha256", this.#key).update(data).digest("hex").slice(0, 16)
      : null;
    if (entry.change === undefined || index <= this.#cluster.applied) return { term, command };

    const voters = new Set(this.#cluster.voters);
    const earlier = changes.filter((it) => it.index > this.#cluster.applied && it.index < index);
    for (const { change } of [...earlier, entry]) {
      if (change?.type === CHANGE.addVoter) voters.add(change.member);
      if (change?.type === CHANGE.remove) voters.delete(change.member);
    }
    const name = `${index} ${term}`;
    if (!this.#voters.has(name)) this.#voters.set(name, [...voters]);
    return { term, command, configuration: { voters: this.#voters.get(name) } };
  }
}

/** The members, and an index up to which they include all changes. @param {string} endpoint */
async function readCluster(endpoint) {
  /** @type {(path: string) => Promise<any>} */
  const call = async (path) => {
    const options = { method: "POST", body: "{}", signal: AbortSignal.timeout(5000) };
    const response = await fetch(new URL(`/v3/${path}`, endpoint), options);
    if (!response.ok) throw new Error(`${path} gives status ${response.status}`);
    return await response.json();
  };
  const applied = Number((await call("maintenance/status")).raftAppliedIndex);
  /** @type {{ ID: string, isLearner?: boolean }[]} */
  const members = (await call("cluster/member/list")).members;
  const voters = members.filter(({ isLearner }) => !isLearner).map(({ ID }) => nameMember(ID));
  return { applied, voters, servers: members.map(({ ID }) => nameMember(ID)) };
}

/** The proxy. A fault of the recording ends the recording, and never the forwarding. */
export class Recorder {
  /** @type {Recording | undefined} */
  #recording;
  /** The open streams, each with its sender, receiver and kind. @type {Map<object, string>} */
  #streams = new Map();
  /** The changes of members in the log of the latest leader. @type {Entry[]} */
  #changes = [];
  #term = 0;
  #report;

  /** @param {(text: string) => void} report */
  constructor(report) {
    this.#report = report;
  }

  /** Forwards a port to a member. @param {number} port @param {URL} target */
  async listen(port, target, host = "127.0.0.1") {
    const member = { target, name: "", isDown: false };
    // A snapshot may take longer than Node's limit for a request.
    const server = createServer({ requestTimeout: 0 }, (request, response) =>
      this.#forward(member, request, response),
    );
    await once(server.listen(port, host), "listening");
    return server;
  }

  /** Begins once no stream can pass by the proxy. @param {string} path @param {string} endpoint */
  async begin(path, endpoint) {
    for (let reported = ""; ; await sleep(250)) {
      const cluster = await readCluster(endpoint).catch(
        (error) => `${error.cause?.code ?? error.message}`,
      );
      const lacking =
        typeof cluster === "string"
          ? `${endpoint} (${cluster})`
          : this.#findLacking(cluster.servers);
      if (typeof cluster !== "string" && lacking === undefined) {
        this.#recording = new Recording(path, cluster);
        return;
      }
      if (lacking !== reported) this.#report(`waiting for ${lacking}`);
      reported = `${lacking}`;
    }
  }

  end() {
    this.#recording?.close();
    this.#recording = undefined;
  }

  /** @param {string[]} members */
  #findLacking(members) {
    const open = new Set(this.#streams.values());
    for (const from of members)
      for (const to of members)
        if (from !== to && !(open.has(`${from} ${to} msgapp`) && open.has(`${from} ${to} message`)))
          return `member ${to} to connect to ${from} through the recorder`;
    return undefined;
  }

  /**
   * @param {{ target: URL, name: string, isDown: boolean }} member
   * @param {import("node:http").IncomingMessage} request
   * @param {import("node:http").ServerResponse} response
   */
  #forward(member, request, response) {
    const { url: path = "", method, headers } = request;
    const onward = sendRequest(member.target, { path, method, headers, agent: false });
    response.on("close", () => {
      this.#streams.delete(response);
      onward.destroy();
    });
    onward.on("error", (/** @type {NodeJS.ErrnoException} */ error) => {
      member.isDown ||= error.code === "ECONNREFUSED";
      response.destroy();
    });

    onward.on("response", (reply) => {
      if (member.isDown && member.name)
        this.#guard(() => this.#recording?.write({ server: member.name, restarted: true }));
      member.isDown = false;

      // The receiver of a stream opens it.
      const [, kind, receiver] = /^\/raft\/stream\/(\w+)\/(\w+)$/.exec(path) ?? [];
      if (kind !== undefined && reply.statusCode === 200) {
        member.name = `${headers["x-raft-to"]}`;
        this.#streams.set(response, `${member.name} ${receiver} ${kind}`);
        this.#watch(reply, kind === "msgapp" ? decodeAppends : decodeStream);
      }
      response.writeHead(reply.statusCode ?? 502, reply.headers).flushHeaders();
      reply.on("error", () => response.destroy()).pipe(response);
    });

    if (method === "POST" && path === "/raft/snapshot") this.#watch(request, decodeOne);
    if (method === "POST" && path === "/raft")
      this.#watch(request, function* (take) {
        take(decodeMessage(yield Number(headers["content-length"])));
      });
    request.pipe(onward);
  }

  /**
   * Call it before the bytes are piped on, so that each message is logged before it arrives.
   * @param {import("node:stream").Readable} bytes @param {Decoder} decode
   */
  #watch(bytes, decode) {
    const decoder = decode((message) => this.#take(message));
    let next = decoder.next();
    /** @type {Buffer[]} */
    let chunks = [];
    let length = 0;

    const read = () => {
      let rest = Buffer.concat(chunks);
      while (!next.done && next.value <= rest.length) {
        const part = rest.subarray(0, next.value);
        rest = rest.subarray(next.value);
        next = decoder.next(part);
      }
      if (!next.done && !(next.value <= MAX_FRAME_BYTES))
        throw new Error("a message has no usual length");
      [chunks, length] = [[rest], rest.length];
    };
    bytes.on("data", (chunk) => {
      if (next.done) return;
      chunks.push(chunk);
      length += chunk.length;
      if (length < next.value && next.value <= MAX_FRAME_BYTES) return;
      if (!this.#guard(read)) next = decoder.return();
    });
  }

  /** @param {Message} message */
  #take(message) {
    if (message.type === TYPE.app && message.term >= this.#term) {
      this.#term = message.term;
      for (const entry of message.entries) {
        const isReplaced = (/** @type {Entry} */ it) =>
          it.index === entry.index || (it.index > entry.index && it.term < entry.term);
        this.#changes = this.#changes.filter((it) => !isReplaced(it));
        if (entry.change)
          this.#changes = [...this.#changes, entry].sort((a, b) => a.index - b.index);
      }
    }
    this.#recording?.take(message, this.#changes);
  }

  /** A trace without some messages would accuse etcd. So it ends at the first fault. @param {() => void} work */
  #guard(work) {
    try {
      work();
      return true;
    } catch (error) {
      this.end();
      this.#report(`the recording has ended early, and forwarding goes on: ${error}`);
      return false;
    }
  }
}

/** @param {string} text */
function parseRoute(text) {
  const [, port, target = ""] = /^(\d+)=(http:\/\/.+)$/.exec(text) ?? [];
  if (!URL.canParse(target))
    throw new Error(`${text} is not like 12380=http://127.0.0.1:2380. TLS is unsupported`);
  return { port: Number(port), target: new URL(target) };
}

async function main() {
  const text = /** @type {const} */ ({ type: "string" });
  const options = {
    out: text,
    endpoint: text,
    seconds: text,
    host: text,
    help: /** @type {const} */ ({ type: "boolean" }),
  };
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const { out = "etcd.ndjson", endpoint = "http://127.0.0.1:2379", seconds, host, help } = values;
  if (help) return console.log(USAGE);
  const routes = positionals.map(parseRoute);
  if (routes.length < 2) throw new Error("give one PORT=URL for each member");
  if (seconds !== undefined && !(Number(seconds) > 0))
    throw new Error("--seconds needs a positive number");

  const recorder = new Recorder(console.log);
  for (const { port, target } of routes) await recorder.listen(port, target, host);

  // From here on the members depend on this process, so no error may end it.
  try {
    await recorder.begin(out, endpoint);
  } catch (error) {
    return console.log(`nothing is recorded, and forwarding goes on: ${error}`);
  }
  console.log(`recording to ${out}`);
  if (seconds === undefined) return;
  await sleep(1000 * Number(seconds));
  recorder.end();
  console.log(`${out} is complete, and forwarding goes on`);
}

if (process.argv[1] && realpathSync(process.argv[1]) === fileURLToPath(import.meta.url))
  main().catch((error) => {
    console.error(`etcd-recorder: ${error.message}. See --help.`);
    process.exit(2);
  });
