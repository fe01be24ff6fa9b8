/** TCP in memory: the part of `node:net` that the servers and clients use. */
import { EventEmitter } from "node:events";
import { isIP } from "node:net";
import type { Random } from "../../support/random.ts";
import { systemError } from "../storage/files.ts";
import type { Address } from "../transport/address.ts";
import type { Clock, Process } from "./clock.ts";

/** What a firewall does to the connections that one process dials to another. */
export const PORT_FAULTS = ["is closed", "drops packets"] as const;
export type PortFault = (typeof PORT_FAULTS)[number];

/** Connections keep their order. A partition holds their bytes back, as TCP's retries do. */
export class Network {
  /** Sees and may change what is sent. */
  filter: (bytes: Buffer, from: Process, to: Process) => Buffer = (bytes) => bytes;
  onDial: (address: Address) => void = () => {};
  /** The longest delay of a packet, in milliseconds. */
  delay = 2;
  readonly clock: Clock;
  readonly random: Random;
  /** By port: all hosts are this machine. */
  readonly listeners = new Map<number, Listener>();
  readonly sockets = new Set<Socket>();
  #isCut: (from: string, to: string) => boolean = () => false;
  readonly #brokenPorts = new Map<string, PortFault>();
  #ports = 0;

  constructor(clock: Clock, random: Random) {
    this.clock = clock;
    this.random = random;
  }

  /** From now on nothing passes between the processes with such names. It replaces the last cut. */
  cut(isCut: (from: string, to: string) => boolean): void {
    this.#isCut = isCut;
  }

  isCut(from: Process, to: Process): boolean {
    return this.#isCut(from.name, to.name);
  }

  /** Breaks the connections that `from` dials to `to`, and not those that `to` dials. @returns what mends them */
  breakPort(from: string, to: string, fault: PortFault): () => void {
    this.#brokenPorts.set(`${from} ${to}`, fault);
    for (const socket of this.sockets) if (socket.portFault === "is closed") socket.destroy();
    return () => this.#brokenPorts.delete(`${from} ${to}`);
  }

  findPortFault(dialling: Process, listening: Process): PortFault | undefined {
    if (this.#brokenPorts.size === 0) return undefined;
    return this.#brokenPorts.get(`${dialling.name} ${listening.name}`);
  }

  /** Stands in for `net.connect`. The dialling end gets "connect" after one round trip. */
  connect(address: Address): Socket {
    this.onDial(address);
    const socket = new Socket(this, this.clock.current, address.port);
    const listener = this.listeners.get(address.port);
    socket.hasDialled = true;
    if (isIP(address.host) === 0) this.clock.after(0, () => socket.emit("lookup"));
    const isOpen = socket.takeDescriptor();
    const isClosed =
      listener && this.findPortFault(socket.process, listener.process) === "is closed";
    if (!isOpen || isClosed || listener?.process.isAlive !== true) {
      const error = systemError(isOpen ? "ECONNREFUSED" : "EMFILE", `connect ${address.port}`);
      this.clock.after(1, () => socket.destroy(error));
      return socket;
    }
    const accepted = new Socket(this, listener.process, ++this.#ports);
    [socket.other, accepted.other] = [accepted, socket];
    socket.transmit(() => {
      // Without a descriptor, Node closes a new connection at once.
      const isListening = this.listeners.get(address.port) === listener;
      if (!isListening || !accepted.takeDescriptor()) accepted.destroy();
      else {
        accepted.transmit(() => socket.emit("connect"));
        listener.emit("connection", accepted);
      }
    });
    return socket;
  }

  /** Ends the connections of a process, as its kernel does. */
  reset(process: Process): void {
    for (const socket of this.sockets) if (socket.process === process) socket.destroy();
  }
}

/** Stands in for `net.Server`. */
export class Listener extends EventEmitter {
  readonly process: Process;
  readonly #network: Network;
  #address: Address = { host: "", port: 0 };

  constructor(network: Network) {
    super();
    this.#network = network;
    this.process = network.clock.current;
  }

  listen(address: Address, done: () => void): void {
    const { listeners, clock } = this.#network;
    if (listeners.get(address.port)?.process.isAlive === true) {
      clock.after(0, () => this.emit("error", systemError("EADDRINUSE", "listen")));
      return;
    }
    this.#address = address;
    listeners.set(address.port, this);
    clock.after(0, done);
  }

  address() {
    return { address: this.#address.host, port: this.#address.port };
  }

  close(done: () => void): void {
    this.#network.listeners.delete(this.#address.port);
    this.#network.clock.after(0, done);
  }
}

const RETRY_MILLISECONDS = 200;

/** Stands in for `net.Socket`. Its buffers never fill. */
class Socket extends EventEmitter {
  readonly remoteAddress = "127.0.0.1";
  readonly remotePort: number;
  readonly process: Process;
  readonly writable = true;
  destroyed = false;
  /** The other end; null if the connection was refused at once. */
  other: Socket | null = null;
  hasDialled = false;
  /** While it is set, nothing that this end sends arrives, not even that it has closed. */
  silence: "for a while" | "for ever" | null = null;
  /** Where Node keeps the descriptor. */
  _handle: { readonly fd: number } | null = null;
  readonly #network: Network;
  readonly #inFlight: (() => void)[] = [];

  constructor(network: Network, process: Process, remotePort: number) {
    super();
    this.#network = network;
    this.process = process;
    this.remotePort = remotePort;
    network.sockets.add(this);
  }

  get portFault(): PortFault | undefined {
    if (this.other === null) return undefined;
    const [dialling, listening] = this.hasDialled ? [this, this.other] : [this.other, this];
    return this.#network.findPortFault(dialling.process, listening.process);
  }

  /** @returns false if its process has none left */
  takeDescriptor(): boolean {
    const fd = this.process.descriptors.take();
    this._handle = fd === null ? null : { fd };
    return fd !== null;
  }

  write(given: Buffer, done?: () => void): void {
    const { other } = this;
    if (other === null || this.destroyed) return;
    const { filter, random, clock } = this.#network;
    const bytes = filter(Buffer.from(given), this.process, other.process);
    // TCP keeps no boundaries, so some writes arrive in two parts.
    const split = random.happens(30) ? random.below(bytes.length) : 0;
    if (split > 0) this.transmit(() => other.emit("data", bytes.subarray(0, split)));
    this.transmit(() => other.emit("data", bytes.subarray(split)));
    if (done !== undefined) clock.after(0, done);
  }

  end(bytes: Buffer, done: () => void): void {
    this.write(bytes, done);
  }

  isPaused(): boolean {
    return false;
  }

  destroy(error?: Error): void {
    if (this.destroyed) return;
    this.destroyed = true;
    this.#network.sockets.delete(this);
    if (this._handle !== null) this.process.descriptors.free(this._handle.fd);
    this.transmit(() => this.other?.destroy());
    const close = (): void => {
      if (error !== undefined) this.emit("error", error);
      this.emit("close");
    };
    this.#network.clock.after(0, close, this.process);
  }

  /** Runs `arrive` at the other end, after everything that was sent before. */
  transmit(arrive: () => void): void {
    // If others are in flight, their delivery is already planned, and takes this one along.
    if (this.#inFlight.push(arrive) === 1) this.#deliverAfter(0);
  }

  /** Delivers all that is in flight, after this time and a random delay. A cut link is retried. */
  #deliverAfter(milliseconds: number): void {
    const { other } = this;
    if (other === null || other.destroyed) return;
    const network = this.#network;
    const deliver = (): void => {
      // `#inFlight` stays filled, so `transmit` never plans another delivery.
      if (this.silence === "for ever") return;
      const isHeld =
        this.silence !== null ||
        this.portFault === "drops packets" ||
        network.isCut(this.process, other.process);
      if (isHeld) this.#deliverAfter(RETRY_MILLISECONDS);
      else for (const arrive of this.#inFlight.splice(0)) if (!other.destroyed) arrive();
    };
    const delay = milliseconds + network.random.between(1, network.delay);
    // The event belongs to the receiver, so it waits while that is frozen.
    network.clock.after(delay, deliver, other.process);
  }
}
