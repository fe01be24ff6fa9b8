import { X509Certificate } from "node:crypto";
import type { TlsOptions } from "../settings/options.ts";
import { SettingError } from "../settings/settings.ts";
import { certificatesIn } from "./tls.ts";

/**
 * Throws a SettingError unless signatures lead from the certificate to a root in the authority's
 * file, and each certificate on the way is valid now. Intermediates may be in either file. Purposes
 * and constraints on names or path lengths are not checked.
 */
export function checkChain(options: TlsOptions): void {
  const trusted = parseCertificates(options.authority);
  const own = new X509Certificate(options.certificate);
  const shown = [own, ...parseCertificates(options.certificate)] as const;
  if (validChainOf(shown, trusted) !== null) return;
  const { issuers, roots } = candidatesOf(shown, trusted);
  const outdated = chainOf(own, issuers, roots)?.find((certificate) => !isValidNow(certificate));
  if (outdated !== undefined) {
    const { subject, validFrom, validTo } = outdated;
    throw new SettingError(
      `the certificate of ${oneLine(subject)} is valid only from ${validFrom} to ${validTo}: renew it, or correct the clock.`,
    );
  }
  throw new SettingError(
    `no root in the authority's file has signed the certificate (its issuer is ${oneLine(own.issuer)}): add the root to that file, and any intermediates after the certificate.`,
  );
}

/**
 * The certificates from the first one that is shown to a trusted root, all of them valid now; null
 * if there is no such chain.
 */
export function validChainOf(
  shown: readonly [X509Certificate, ...X509Certificate[]],
  trusted: readonly X509Certificate[],
): readonly X509Certificate[] | null {
  const [own] = shown;
  const { issuers, roots } = candidatesOf(shown, trusted);
  return isValidNow(own) ? chainOf(own, issuers.filter(isValidNow), roots) : null;
}

function candidatesOf(shown: readonly X509Certificate[], trusted: readonly X509Certificate[]) {
  const roots = trusted.filter((certificate) => certificate.subject === certificate.issuer);
  // An old root may lack the mark of an authority, and TLS accepts it.
  const issuers = [...roots, ...[...shown, ...trusted].filter((certificate) => certificate.ca)];
  return { issuers, roots };
}

/** The certificates from `first` to one of the roots; null if there is no such chain. */
function chainOf(
  first: X509Certificate,
  issuers: readonly X509Certificate[],
  roots: readonly X509Certificate[],
  seen = new Set<X509Certificate>(),
): readonly X509Certificate[] | null {
  if (roots.some((root) => root.raw.equals(first.raw))) return [first];
  // Certificates may sign themselves or each other, so each is tried only once.
  seen.add(first);
  for (const issuer of issuers) {
    // `checkIssued` does not check the signature. Only `verify` does.
    if (seen.has(issuer) || !first.checkIssued(issuer) || !first.verify(issuer.publicKey)) continue;
    const rest = chainOf(issuer, issuers, roots, seen);
    if (rest !== null) return [first, ...rest];
  }
  return null;
}

/** The certificates of a PEM text. Throws if there is none. */
export function parseCertificates(pem: string): readonly X509Certificate[] {
  return certificatesIn(pem).map((text) => new X509Certificate(text));
}

function isValidNow({ validFrom, validTo }: X509Certificate): boolean {
  const now = Date.now();
  return Date.parse(validFrom) <= now && now <= Date.parse(validTo);
}

/** Node gives a name with one part on each line, and no text for an empty name. */
function oneLine(name: string | undefined): string {
  return JSON.stringify(name?.replaceAll("\n", ", ") ?? "");
}
