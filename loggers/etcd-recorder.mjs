// Records the Raft messages of an unchanged etcd as a wire trace for `lockstep check`. It is a proxy
// between the members, and needs only Node 26. loggers/record-etcd.md of Lockstep has the steps.
//
// The trace has no keys and no values. It has their digests, under a random key that is not kept.
// @ts-check
import { createHmac, randomBytes } from "node:crypto";
import { once } from "node:events";
import {
  accessSync,
  closeSync,
  constants,
  openSync,
  readdirSync,
  realpathSync,
  writeFileSync,
} from "node:fs";
import { createServer, request as sendRequest } from "node:http";
import { connect } from "node:net";
import { join, parse } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";

const USAGE = `Usage: node etcd-recorder.mjs [OPTIONS] PORT=URL...

Give one PORT=URL for each member. The member advertises PORT as its peer URL, and listens at URL.
The recording begins when all running members talk through these ports. They need the recorder from then on.

  --out FILE      the first part of the trace (etcd.ndjson). The next is etcd.0002.ndjson
  --part-size MB  begin a new part when one has this size. A restart always begins one
  --endpoint URL  the client URL of a member, for the list of members (http://127.0.0.1:2379)
  --seconds N     end the recording after N seconds, and keep forwarding
  --host ADDRESS  where the ports listen (127.0.0.1). Anyone who reaches them can act as a member`;

// The numbers of raftpb/raft.proto.
const TYPE = { app: 3, appResp: 4, vote: 5, voteResp: 6, snap: 7, heartbeat: 8, preVote: 17 };
const ENTRY_CONF_CHANGE = 1;
const CHANGE = { addVoter: 0, remove: 1 };

/** A longer frame is not from etcd. */
const MAX_FRAME_BYTES = 512 * 1024 * 1024;

/** Lines wait until etcd has confirmed a change. With more than these, the part ends before them. */
const MAX_WAITING_LINES = 200_000;

/** The same if no member confirms a committed change in so many attempts. */
const MAX_ATTEMPTS = 300;

const POLL_MILLISECONDS = 100;
const ANSWER_MILLISECONDS = 2000;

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

/**
 * @typedef {Awaited<ReturnType<typeof readView>>} View
 * @typedef {{ index: number, term?: number, change?: Entry["change"] }} Doubt
 *   A change of members, or the last of some entries that the recorder has not seen.
 */

/**
 * The voters after each change. An entry does not show them: etcd first commits a change, and may
 * reject it when it applies it. So each change is compared with etcd's list of members.
 */
export class Membership {
  /** The voters at `settled`. @type {Set<string>} */
  voters;
  /** No change up to this index is in doubt. */
  settled;
  /** In the order of their indexes. @type {Doubt[]} */
  doubts = [];
  /** The highest commit index, and the term of a leader that has sent it. */
  #commit = { index: 0, term: 0 };
  #lastSeen;
  /** By term: the entry before the first one of that term. @type {Map<number, { index: number, term: number }>} */
  #bases = new Map();
  /** By index and term: the voters after each committed change. @type {Map<string, string[]>} */
  #confirmed = new Map();

  /** @param {View} view */
  constructor({ voters, applied }) {
    this.voters = new Set(voters);
    this.settled = applied;
    this.#lastSeen = applied;
  }

  /** Whether the first doubt is about a committed index, so that etcd can settle it. */
  get isDue() {
    return (this.doubts[0]?.index ?? Infinity) <= this.#commit.index;
  }

  /** Undefined unless etcd has applied this entry as a change. @param {{ index: number, term: number }} entry */
  findVoters({ index, term }) {
    return this.#confirmed.get(`${index} ${term}`);
  }

  /** @param {Pick<Message, "type" | "term" | "index" | "logTerm" | "entries" | "commit">} message */
  take({ type, term, index, logTerm, entries, commit }) {
    if (type !== TYPE.app && type !== TYPE.heartbeat) return;
    if (commit > this.#commit.index) this.#commit = { index: commit, term };

    this.#skipTo(index);
    let previous = { index, term: logTerm };
    for (const { data: _, ...entry } of entries) {
      if (entry.term !== previous.term) this.#bases.set(entry.term, previous);
      if (entry.change) this.#doubt(entry);
      previous = entry;
    }
    this.#lastSeen = Math.max(this.#lastSeen, previous.index);
    this.#skipTo(commit);
    // No member applies a change that another entry has replaced.
    this.doubts = this.doubts.filter((it) => this.#isCommitted(it) !== false);
  }

  /** Settles what this view shows. False if the voters can no longer be known. @param {View} view */
  confirm(view) {
    while (this.isDue) {
      const [doubt, ...later] = this.doubts;
      if (doubt === undefined || doubt.index > view.applied) break;

      if (!this.#isCommitted(doubt) || !this.#apply(doubt, later, view)) return false;
      this.settled = doubt.index;
      this.doubts = later;
    }
    return true;
  }

  /** @param {Doubt} doubt @param {Doubt[]} later the view may include them too @param {View} view */
  #apply({ index, term, change }, later, view) {
    const mayDiffer = (/** @type {string} */ member) =>
      later.some((it) => it.change?.member === member);

    const effective = change && this.voters.has(change.member) ? CHANGE.remove : CHANGE.addVoter;
    if (change?.type === effective) {
      if (mayDiffer(change.member)) return false;
      if (view.voters.includes(change.member)) this.voters.add(change.member);
      else this.voters.delete(change.member);
    }
    if (change) this.#confirmed.set(`${index} ${term}`, [...this.voters]);

    return [...this.voters, ...view.voters].every(
      (member) => this.voters.has(member) === view.voters.includes(member) || mayDiffer(member),
    );
  }

  /** False if the entry will never be committed. Undefined if no message shows either. @param {Doubt} doubt */
  #isCommitted({ index, term }) {
    const commit = this.#commit;
    if (term === undefined) return index <= commit.index || undefined;
    if (index > commit.index) {
      // No entry can follow a committed one of a later term.
      const hasOwnCommit = (this.#bases.get(commit.term)?.index ?? Infinity) < commit.index;
      return hasOwnCommit && term < commit.term ? false : undefined;
    }

    let reached = commit.term;
    while (reached > term) {
      const base = this.#bases.get(reached);
      if (base === undefined || base.term >= reached) return undefined;
      if (base.index < index) return false;
      reached = base.term;
    }
    return reached === term;
  }

  /** Entries that were sent before this part may have a change. @param {number} index */
  #skipTo(index) {
    if (index <= this.#lastSeen) return;
    this.#lastSeen = index;
    this.#doubt({ index });
  }

  /** @param {Doubt} doubt */
  #doubt(doubt) {
    const isKnown = this.doubts.some((it) => it.index === doubt.index && it.term === doubt.term);
    if (doubt.index > this.settled && !isKnown)
      this.doubts = [...this.doubts, doubt].sort((a, b) => a.index - b.index);
  }
}

/** The path itself, or the part after the last that exists. @param {string} path */
function nameNextPart(path) {
  const { dir, base, name, ext } = parse(path);
  let last = 0;
  for (const file of readdirSync(dir || ".")) {
    const number = file.slice(name.length + 1, file.length - ext.length);
    if (file === base) last = Math.max(last, 1);
    else if (file === `${name}.${number}${ext}` && /^\d+$/.test(number))
      last = Math.max(last, Number(number));
  }
  return last === 0 ? path : join(dir, `${name}.${String(last + 1).padStart(4, "0")}${ext}`);
}

/** Writes one part. It is a trace of its own, with a late start. */
export class Part {
  path;
  bytes = 0;
  membership;
  /** The lines that are not written yet, because a change is in doubt. @type {object[]} */
  waiting = [];
  /** A server that has got a request, and that neither the header nor a change names. It ends the part. @type {string | undefined} */
  stranger;
  /** @type {Set<string>} */
  #named;
  /** The changes in those lines. @type {{ index: number, term: number, logged: object }[]} */
  #changes = [];
  /** @type {number | undefined} */
  #file;
  /** A trace without a message about votes or logs is invalid. So the file waits for one. */
  #hasMessage = false;
  #key = randomBytes(32);
  /** By server: its last `seq`. @type {Map<string, number>} */
  #counts = new Map();

  /** @param {string} path @param {View} view */
  constructor(path, view) {
    this.path = path;
    accessSync(parse(path).dir || ".", constants.W_OK);
    this.membership = new Membership(view);
    const { servers, voters } = view;
    this.#named = new Set(servers);
    this.waiting.push({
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

  /** @param {string} server @param {object} fields */
  add(server, fields) {
    const seq = (this.#counts.get(server) ?? 0) + 1;
    this.#counts.set(server, seq);
    this.waiting.push({ server, seq, ...fields });
  }

  /** Writes the lines, unless a change is in doubt. */
  flush() {
    if (!this.#hasMessage || this.membership.doubts.length > 0 || this.waiting.length === 0) return;
    for (const change of this.#changes.splice(0)) {
      const voters = this.membership.findVoters(change);
      if (voters) Object.assign(change.logged, { configuration: { voters } });
    }

    const text = this.waiting
      .splice(0)
      .map((line) => `${JSON.stringify(line)}\n`)
      .join("");
    this.#file ??= openSync(this.path, "ax");
    writeFileSync(this.#file, text);
    this.bytes += text.length;
  }

  close() {
    if (this.#file !== undefined) closeSync(this.#file);
  }

  /** @param {Message} message */
  take(message) {
    const { from, to, term } = message;
    const fields = this.#translate(message);
    // A stream keeps itself alive with messages from nobody.
    if (fields === undefined || from === "0") return;
    // A learner was added just before this part. Without its entry, a pass would need an assumption.
    if (fields.type.endsWith("Request") && !this.#named.has(to)) this.stranger ??= to;
    if (this.stranger !== undefined) return;

    this.#hasMessage ||= !fields.preVote;
    this.membership.take(message);
    this.add(from, { sent: { ...fields, term, to } });
    this.add(to, { received: { ...fields, term, from } });
    this.flush();
  }

  /** @param {Message} message */
  #translate({ type, index, logTerm, entries, commit, snapshot, isRejection, rejectHint }) {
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
        const logged = entries.map((entry) => this.#translateEntry(entry));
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

  /** @param {Entry} entry */
  #translateEntry(entry) {
    const { term, index, data } = entry;
    const command = data?.length
      ? createHmac("sha256", this.#key).update(data).digest("hex").slice(0, 16)
      : null;
    const logged = { term, command };
    if (entry.change) this.#changes.push({ index, term, logged });
    if (entry.change && index > this.membership.settled) this.#named.add(entry.change.member);
    return logged;
  }
}

/** @param {string} path @param {string | URL} base @param {RequestInit} [options] */
async function fetchJson(path, base, options) {
  const signal = AbortSignal.timeout(ANSWER_MILLISECONDS);
  const response = await fetch(new URL(path, base), { ...options, signal });
  const text = await response.text();
  if (!response.ok) throw new Error(`${path} gives status ${response.status}`);
  return { body: JSON.parse(text), cluster: response.headers.get("x-etcd-cluster-id") };
}

/** The members as one of them knows them, and an index up to which they include all changes. @param {string} endpoint */
async function readView(endpoint) {
  const options = { method: "POST", body: "{}" };
  const status = (await fetchJson("/v3/maintenance/status", endpoint, options)).body;
  /** @type {{ ID: string, isLearner?: boolean }[]} */
  const members = (await fetchJson("/v3/cluster/member/list", endpoint, options)).body.members;
  return {
    member: nameMember(status.header.member_id),
    cluster: nameMember(status.header.cluster_id),
    applied: Number(status.raftAppliedIndex ?? 0),
    servers: members.map(({ ID }) => nameMember(ID)),
    voters: members
      .filter(({ isLearner }) => !isLearner)
      .map(({ ID }) => nameMember(ID))
      .sort(),
  };
}

/**
 * The views of all members that answer, the newest first. Any member may be down or removed.
 * @param {string} endpoint @param {URL[]} peers they name the other client URLs
 */
async function readViews(endpoint, peers) {
  const listed = await Promise.any(peers.map((peer) => fetchJson("/members", peer))).catch(
    () => undefined,
  );
  /** @type {{ clientURLs?: string[] }[]} */
  const members = listed?.body ?? [];
  const urls = new Set([endpoint, ...members.flatMap(({ clientURLs }) => clientURLs ?? [])]);

  const answers = await Promise.allSettled([...urls].map(readView));
  const views = answers
    .flatMap((it) => (it.status === "fulfilled" ? it.value : []))
    // From here, a URL such as localhost:2379 may lead to another cluster.
    .filter(({ cluster }) => cluster === (listed?.cluster ?? cluster))
    .sort((a, b) => b.applied - a.applied);
  const error = answers[0]?.status === "rejected" ? answers[0].reason : undefined;
  return { views, fault: `${error?.cause?.code ?? error?.message ?? "it is of another cluster"}` };
}

/** A member that still counts by other voters than a header would be accused. @param {View[]} views the newest first */
function findLagging([newest, ...others]) {
  return others.find(
    (it) => newest?.servers.includes(it.member) && `${it.voters}` !== `${newest.voters}`,
  )?.member;
}

/**
 * @typedef {{ target: URL, name?: string }} Route `name` is the member that has last answered there.
 * @typedef {{ path: string, endpoint: string, partBytes: number, signal: AbortSignal,
 *   look: () => ReturnType<typeof readViews> }} Job One recording. `look` throws once it has ended.
 */

/** The proxy. A fault of the recording ends the recording, and never the forwarding. */
export class Recorder {
  /** The parts of the last recording. @type {string[]} */
  paths = [];
  /** @type {Part | undefined} */
  #part;
  #recording = new AbortController();
  /** @type {URL[]} */
  #targets = [];
  /** The open streams, each with its sender, receiver and kind. @type {Map<object, string>} */
  #streams = new Map();
  /** The members that have not answered their last request. @type {Set<string>} */
  #silent = new Set();
  /** The members that have run, and whose port was closed since. @type {Set<string>} */
  #stopped = new Set();
  #report;

  /** @param {(text: string) => void} report */
  constructor(report) {
    this.#report = report;
  }

  /** Forwards a port to a member. @param {number} port @param {URL} target */
  async listen(port, target, host = "127.0.0.1") {
    const route = { target };
    this.#targets.push(target);
    // A snapshot may take longer than Node's limit for a request.
    const server = createServer({ requestTimeout: 0 }, (request, response) =>
      this.#forward(route, request, response),
    );
    await once(server.listen(port, host), "listening");
    const probes = setInterval(() => this.#probe(route), POLL_MILLISECONDS).unref();
    return server.on("close", () => clearInterval(probes));
  }

  /**
   * Begins once no stream can pass by the proxy.
   * @param {string} path @param {string} endpoint @param {{ partBytes?: number }} [options]
   */
  async begin(path, endpoint, { partBytes = Infinity } = {}) {
    this.end();
    this.paths = [];
    this.#recording = new AbortController();
    const { signal } = this.#recording;
    const look = async () => {
      const answers = await readViews(endpoint, this.#targets);
      signal.throwIfAborted();
      return answers;
    };

    const job = { path, endpoint, partBytes, signal, look };
    await this.#awaitStart(job);
    this.#follow(job).catch((error) => signal.aborted || this.#giveUp(error));
  }

  end() {
    this.#recording.abort();
    this.#closePart();
  }

  /** Whether lines wait until etcd confirms the voters. `end` would drop them. */
  get hasDoubt() {
    return this.#part !== undefined && this.#part.membership.doubts.length > 0;
  }

  /** Whether the port of a member was seen closed, so that its return is a restart. @param {string} member */
  isStopped(member) {
    return this.#stopped.has(member);
  }

  /** @param {Job} job @param {string} [stranger] the header lists it, even if it is no member now */
  async #awaitStart({ path, endpoint, look }, stranger) {
    for (let reported = ""; ; await sleep(250)) {
      const { views, fault } = await look();
      const [newest] = views;
      const lacking = newest ? this.#findLacking(newest, views) : `${endpoint} (${fault})`;
      if (newest && lacking === undefined) {
        const servers = [...new Set([...newest.servers, stranger ?? []].flat())];
        return this.#openPart(path, { ...newest, servers });
      }

      if (lacking !== reported) this.#report(`waiting for ${lacking}`);
      reported = `${lacking}`;
    }
  }

  /** Confirms changes and begins new parts, until the recording ends. @param {Job} job */
  async #follow(job) {
    for (let attempts = 0; ;) {
      await sleep(POLL_MILLISECONDS, undefined, { signal: job.signal, ref: false });
      const { membership, bytes, waiting, stranger } = /** @type {Part} */ (this.#part);
      const isFull = bytes >= job.partBytes;
      const views = membership.isDue || isFull ? (await job.look()).views : [];

      const { settled } = membership;
      const isKnown = views[0] === undefined || membership.confirm(views[0]);
      attempts = membership.isDue && membership.settled === settled ? attempts + 1 : 0;
      const isUsable = isKnown && stranger === undefined;
      if (isUsable && attempts < MAX_ATTEMPTS && waiting.length < MAX_WAITING_LINES) {
        this.#part?.flush();
        if (isFull) this.#rotate(job.path, membership, views);
      } else {
        this.#closePart();
        await this.#awaitStart(job, stranger);
      }
    }
  }

  /** Goes on in a new part, unless a change is under way. @param {string} path @param {Membership} membership @param {View[]} views */
  #rotate(path, { doubts, settled }, views) {
    const [newest] = views;
    if (!newest || newest.applied < settled || doubts.length > 0 || findLagging(views)) return;
    this.#closePart();
    this.#openPart(path, newest);
  }

  /** @param {string} path @param {View} view */
  #openPart(path, view) {
    this.#part = new Part(nameNextPart(path), view);
    if (this.paths.push(this.#part.path) > 1) this.#report(`recording to ${this.#part.path}`);
  }

  #closePart() {
    const part = this.#part;
    this.#part = undefined;
    part?.close();
    if (part?.bytes === 0) this.paths.pop();
    const doubt = part?.membership.doubts[0];
    if (part && doubt)
      this.#report(
        `${part.path} ends ${part.waiting.length} lines early: etcd has not confirmed the voters at index ${doubt.index}`,
      );
  }

  /** Whether a member sends or receives on an open stream. @param {string} member */
  #hasStream(member) {
    return [...this.#streams.values()].some((stream) => stream.split(" ").includes(member));
  }

  /** If all members stop, none connects to a closed port. So the recorder does. @param {Route} route */
  #probe({ target, name }) {
    if (name === undefined || this.isStopped(name) || this.#hasStream(name)) return;
    const host = target.hostname.replace(/^\[|\]$/g, "");
    const socket = connect({ host, port: Number(target.port || 80), timeout: ANSWER_MILLISECONDS });
    socket.on("error", (error) => this.#noteError(name, error));
    for (const event of ["connect", "timeout"]) socket.on(event, () => socket.destroy());
  }

  /** @param {string | undefined} member @param {NodeJS.ErrnoException} error */
  #noteError(member, { code }) {
    if (member !== undefined && code === "ECONNREFUSED") this.#stopped.add(member);
  }

  /** @param {string} member */
  #noteRunning(member) {
    this.#silent.delete(member);
    if (this.#stopped.delete(member)) this.#part?.add(member, { restarted: true });
  }

  /** What a part must wait for. @param {View} newest @param {View[]} views */
  #findLacking({ servers }, views) {
    const lagging = findLagging(views);
    if (lagging) return `member ${lagging} to apply the last change of members`;

    // A member that still listens at an old port is silent too. But it shows in other ways.
    const members = servers.filter(
      (it) =>
        !this.#silent.has(it) || this.#hasStream(it) || views.some(({ member }) => member === it),
    );
    const open = new Set(this.#streams.values());
    for (const from of members)
      for (const to of members)
        if (from !== to && !(open.has(`${from} ${to} msgapp`) && open.has(`${from} ${to} message`)))
          return `member ${to} to connect to ${from} through the recorder`;
    return undefined;
  }

  /**
   * @param {Route} route
   * @param {import("node:http").IncomingMessage} request
   * @param {import("node:http").ServerResponse} response
   */
  #forward(route, request, response) {
    const { url: path = "", method, headers } = request;
    const onward = sendRequest(route.target, { path, method, headers, agent: false });
    response.on("close", () => {
      this.#streams.delete(response);
      onward.destroy();
    });
    onward.on("error", (error) => {
      if (headers["x-raft-to"]) this.#silent.add(`${headers["x-raft-to"]}`);
      this.#noteError(route.name, error);
      response.destroy();
    });

    onward.on("response", (reply) => {
      // The receiver of a stream opens it.
      const [, kind, receiver] = /^\/raft\/stream\/(\w+)\/(\w+)$/.exec(path) ?? [];
      if (kind !== undefined && reply.statusCode === 200) {
        route.name = `${headers["x-raft-to"]}`;
        for (const member of [route.name, `${receiver}`]) this.#noteRunning(member);
        this.#streams.set(response, `${route.name} ${receiver} ${kind}`);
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
   * Call it before the bytes are piped on, so that each message is logged before its reply.
   * @param {import("node:stream").Readable} bytes @param {Decoder} decode
   */
  #watch(bytes, decode) {
    const decoder = decode((message) => this.#part?.take(message));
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

  /** A trace without some messages would accuse etcd. So it ends at the first fault. @param {() => void} work */
  #guard(work) {
    try {
      work();
      return true;
    } catch (error) {
      this.#giveUp(error);
      return false;
    }
  }

  /** @param {unknown} error */
  #giveUp(error) {
    this.end();
    this.#report(`the recording has ended early, and forwarding goes on: ${error}`);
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
    "part-size": text,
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
  const partBytes = 1e6 * Number(values["part-size"] ?? Infinity);
  if (!(partBytes > 0)) throw new Error("--part-size needs a positive number of megabytes");

  const recorder = new Recorder(console.log);
  for (const signal of ["SIGINT", "SIGTERM"])
    process.on(signal, () => {
      // The listener stays until the trace is written, because npm repeats a signal.
      recorder.end();
      process.removeAllListeners(signal);
      process.kill(process.pid, signal);
    });
  for (const { port, target } of routes) await recorder.listen(port, target, host);

  // From here on the members depend on this process, so no error may end it.
  try {
    await recorder.begin(out, endpoint, { partBytes });
  } catch (error) {
    return console.log(`nothing is recorded, and forwarding goes on: ${error}`);
  }
  console.log(`recording to ${recorder.paths[0]}`);
  if (seconds === undefined) return;
  await sleep(1000 * Number(seconds));
  recorder.end();
  const last = recorder.paths.at(-1);
  console.log(
    `${last ? `${last} is complete` : "no message was recorded"}, and forwarding goes on`,
  );
}

if (process.argv[1] && realpathSync(process.argv[1]) === fileURLToPath(import.meta.url))
  main().catch((error) => {
    console.error(`etcd-recorder: ${error.message}. See --help.`);
    process.exit(2);
  });
