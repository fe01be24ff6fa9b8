/** TLS checks a certificate only in the handshake. This ends connections that would now fail. */
import { X509Certificate } from "node:crypto";
import type { DetailedPeerCertificate, TLSSocket } from "node:tls";
import type { TlsOptions } from "../settings/options.ts";
import { parseCertificates, validChainOf } from "./certificate-chain.ts";

/** The clock may be set at any time, so a timer for the moment of expiry would not do. */
const CHECK_MILLISECONDS = 1000;

type Certificates = readonly X509Certificate[];

interface Watched {
  /** The other side's certificate, and the intermediates that it has sent. */
  readonly shown: readonly [X509Certificate, ...X509Certificate[]];
  /** The fingerprints of the certificates in the authority's file that its chain needs. */
  needs: readonly string[];
  /** When the first certificate of its chain expires, in milliseconds since 1970. */
  expiresAt: number;
  end(reason: string): void;
}

const WATCHES = new WeakMap<TlsOptions, CertificateWatch>();

/**
 * Calls `end` when the other side's certificate has expired, or no longer leads to the authority.
 * Call this first after the handshake: `getPeerX509Certificate` removes the chain from the socket.
 */
export function watchCertificate(socket: TLSSocket, tls: TlsOptions, end: Watched["end"]): void {
  watchOf(tls).add(socket, end);
}

/** Checks all connections that use these options now, because the authority may have changed. */
export function checkConnections(tls: TlsOptions): void {
  watchOf(tls).check();
}

function watchOf(tls: TlsOptions): CertificateWatch {
  const watch = WATCHES.get(tls) ?? new CertificateWatch(tls);
  WATCHES.set(tls, watch);
  return watch;
}

class CertificateWatch {
  readonly #tls: TlsOptions;
  readonly #watched = new Set<Watched>();
  #authority: string;
  #trusted: Certificates;
  /**
   * All certificates of earlier authorities. A handshake may have begun before the authority
   * changed.
   */
  #trustedBefore: Certificates = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(tls: TlsOptions) {
    this.#tls = tls;
    this.#authority = tls.authority;
    this.#trusted = parseCertificates(tls.authority);
  }

  /**
   * Watches a connection. `end` is called when the other side's certificate has expired, or is no
   * longer trusted.
   */
  add(socket: TLSSocket, end: Watched["end"]): void {
    const [own, ...issuers] = socket.destroyed ? [] : chainOn(socket);
    if (own === undefined) return;
    const known = [...this.#trusted, ...this.#trustedBefore];
    // TLS completes the chain from the authority's file. The other side may have sent the same.
    const isInDoubt = issuers.some((one) => one.subject !== one.issuer && isAmong(one, known));
    const sent = isInDoubt ? sentIssuersOn(socket) : [];
    const shown = [own, ...issuers.filter((one) => !isAmong(one, known)), ...sent] as const;
    // If TLS has found a chain that we do not find, the connection depends on the whole file.
    const needs = this.#trusted.map(({ fingerprint256 }) => fingerprint256);
    const watched: Watched = { shown, needs, expiresAt: expiryOf([own]), end };
    // Only a former authority vouches for it: the handshake began before the renewal.
    if (!this.#verify(watched) && validChainOf(shown, this.#trustedBefore) !== null) {
      end(faultOf(watched));
      return;
    }
    if (this.#watched.size === 0) {
      this.#timer = setInterval(() => this.check(), CHECK_MILLISECONDS).unref();
    }
    this.#watched.add(watched);
    socket.on("close", () => this.#forget(watched));
  }

  check(): void {
    const { authority } = this.#tls;
    if (authority !== this.#authority) {
      this.#authority = authority;
      const all = [...this.#trustedBefore, ...this.#trusted];
      this.#trustedBefore = all.filter((one, at) => !isAmong(one, all.slice(0, at)));
      this.#trusted = parseCertificates(authority);
    }
    const present = new Set(this.#trusted.map(({ fingerprint256 }) => fingerprint256));
    const now = Date.now();
    for (const watched of this.#watched) {
      // The last chain still holds if it has not expired and the authority has all that it needs.
      // Otherwise `#verify` looks for another chain, and updates `watched` if it finds one.
      const isAsBefore = now <= watched.expiresAt && watched.needs.every((one) => present.has(one));
      if (isAsBefore || this.#verify(watched)) continue;
      this.#forget(watched);
      watched.end(faultOf(watched));
    }
  }

  /** Looks for a chain that is valid now, and notes what it depends on. */
  #verify(watched: Watched): boolean {
    const chain = validChainOf(watched.shown, this.#trusted);
    if (chain === null) return false;
    const needed = chain.filter((certificate) => isAmong(certificate, this.#trusted));
    watched.needs = needed.map(({ fingerprint256 }) => fingerprint256);
    watched.expiresAt = expiryOf(chain);
    return true;
  }

  #forget(watched: Watched): void {
    if (this.#watched.delete(watched) && this.#watched.size === 0) clearInterval(this.#timer);
  }
}

function faultOf({ expiresAt }: Watched): string {
  return Date.now() > expiresAt
    ? "its certificate, or that of its authority, has expired"
    : "the authority of its certificate was removed";
}

/** The other side's certificate and its issuers. A root is its own issuer. */
function chainOn(socket: TLSSocket): Certificates {
  const chain = new Set<DetailedPeerCertificate>();
  const withIssuers = true;
  let next: DetailedPeerCertificate | undefined = socket.getPeerCertificate(withIssuers);
  for (; next?.raw !== undefined && !chain.has(next); next = next.issuerCertificate) {
    chain.add(next);
  }
  return [...chain].map(({ raw }) => new X509Certificate(raw));
}

/** The issuers that the other side has sent. Node gives them only once. */
function sentIssuersOn(socket: TLSSocket): Certificates {
  const sent: X509Certificate[] = [];
  let next = socket.getPeerX509Certificate()?.issuerCertificate;
  for (; next !== undefined; next = next.issuerCertificate) sent.push(next);
  return sent;
}

function isAmong({ raw }: X509Certificate, others: Certificates): boolean {
  return others.some((other) => other.raw.equals(raw));
}

function expiryOf(chain: Certificates): number {
  return Math.min(...chain.map(({ validTo }) => Date.parse(validTo)));
}
