import { fileURLToPath } from "node:url";
import { afterEach, expect, test, vi } from "vitest";
import { watchCertificates } from "../../../src/server/commands/serve/certificate-files.ts";
import type { NodeServer } from "../../../src/server/node-server.ts";
import type { TlsOptions } from "../../../src/server/settings/options.ts";
import { RenewableTls } from "../../../src/server/transport/renewable-tls.ts";
import { makeAuthority, makeCertificate } from "../certificates.ts";

const S1 = { names: ["s1"] };
const UNSIGNED = /no root in the authority's file has signed/;
const root = await makeAuthority("root");
const old = await makeCertificate(root, S1);

afterEach(() => vi.useRealTimers());

function expectTaken(options: TlsOptions): void {
  const tls = new RenewableTls("s1", old);
  tls.renew(options);
  expect(tls.certificate).toBe(options.certificate);
}

function expectRejected(options: TlsOptions, reason: RegExp): void {
  const tls = new RenewableTls("s1", old);
  const listener = { setSecureContext: vi.fn() };
  tls.keepRenewed(listener);
  expect(() => tls.renew(options)).toThrow(reason);
  expect({ authority: tls.authority, certificate: tls.certificate, key: tls.key }).toEqual(old);
  expect(listener.setSecureContext).not.toHaveBeenCalled();
}

test.each(["other", "root"])("another authority named %s must be in the file", async (name) => {
  const made = await makeCertificate(await makeAuthority(name), S1);
  expectRejected({ ...made, authority: root.certificate }, UNSIGNED);
  const withItsRoot = `${made.certificate}\n${made.authority}`;
  expectRejected({ ...made, certificate: withItsRoot, authority: root.certificate }, UNSIGNED);
  expectTaken({ ...made, authority: `${root.certificate}\n${made.authority}` });
});

test("an intermediate may be in either file, and needs its root", async () => {
  const middle = await makeAuthority("middle", root);
  const made = await makeCertificate(middle, S1);
  const certificate = `${made.certificate}\n${middle.certificate}`;
  expectTaken({ ...made, certificate, authority: root.certificate });
  expectTaken({ ...made, authority: `${middle.certificate}\n${root.certificate}` });
  expectRejected({ ...made, authority: root.certificate }, UNSIGNED);
  expectRejected({ ...made, authority: middle.certificate }, UNSIGNED);
});

test("a certificate that is not an authority cannot be an intermediate", async () => {
  const made = await makeCertificate(await makeCertificate(root, {}), S1);
  const certificate = `${made.certificate}\n${made.authority}`;
  expectRejected({ ...made, certificate, authority: root.certificate }, UNSIGNED);
});

test("a certificate is rejected after its end and before its beginning", async () => {
  const expired = await makeCertificate(root, { ...S1, notAfter: new Date(86_400_000) });
  expectRejected(expired, /"CN=s1" is valid only from/);
  const early = await makeCertificate(root, S1);
  vi.setSystemTime(Date.now() - 7 * 86_400_000);
  expectRejected(early, /"CN=s1" is valid only from/);
});

test("rejected files are tried again until they are taken", () => {
  vi.useFakeTimers();
  const renewCertificate = vi.fn().mockImplementationOnce(() => {
    throw new Error("not valid yet");
  });
  const file = fileURLToPath(import.meta.url);
  const files = { authority: file, certificate: file, key: file };
  const log = vi.fn();
  const watch = watchCertificates({ renewCertificate } as unknown as NodeServer, files, log);
  watch.renew();
  vi.runAllTimers();
  watch.end();
  expect(renewCertificate).toHaveBeenCalledTimes(2);
  expect(log).toHaveBeenCalledTimes(1);
});
