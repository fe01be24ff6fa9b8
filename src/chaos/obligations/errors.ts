/** Gives an error of the Raft a narrow name, so that a user can expect it and no other. */
import { truncate } from "../../support/text.ts";
import type { NamedLack } from "./standing.ts";

const MAX_WORDS = 8;
const MAX_TITLE = 200;

/** The function of a stack's frame in JavaScript and Java, in Go, and in Python. */
const FRAMES = [
  /^\s+at (?:async |new )?(?!node:|java\.|jdk\.)[^\s(]*?#?([A-Za-z_]\w*) ?\((?!node:)/m,
  /^(?!runtime[./]|panic\(|testing[./]|log\.)\S+\.([A-Za-z_]\w*)(?:\.func[\d.]+)?\(.*\)$/m,
  /, line \d+, in (\w+)(?![\s\S]*, line \d+, in \w)/,
];

/**
 * @param details its type and its message in the first line, and then its stack
 * @param server undefined if the client cannot tell
 * @param when a sentence about its place in the run, without the full stop
 */
export function describeError(
  details: string,
  server: string | undefined,
  when?: string,
): NamedLack {
  const title = truncate(details.trim().split("\n")[0] ?? "", MAX_TITLE);
  const [, frame] = FRAMES.map((pattern) => pattern.exec(details)).find((it) => it) ?? [];
  // An index, an address or a server's name differs from run to run.
  const words = title.split(/\W+/).filter((word) => /^[A-Za-z_]+$/.test(word));
  const cause = ["error", ...words.slice(0, MAX_WORDS), ...(frame ? ["in", frame] : [])].join("_");
  const text = [title.replace(/\.$/, ""), when].filter(Boolean).join(". ");
  return {
    name: "NoError",
    cause,
    text,
    details,
    server,
    ...(server === undefined && { subject: "a server" }),
  };
}
