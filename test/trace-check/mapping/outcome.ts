/** Checks lines, and keeps all that the check can write about them. */
import {
  checkPaths,
  createFileEngine,
  MappingProposer,
  parseMappingFile,
  verifyFiles,
  writeSection,
} from "../../../trace-check/index.ts";

const BLANK = /=\? {2}# .*?\. Write (\S+) .*/g;
const UNSUGGESTED = /^.*=\? {2}# no known name has this field.*/gm;

const toSource = (text: string) => ({ file: "trace", content: Buffer.from(text) });
const toText = (lines: readonly unknown[]) => lines.map((it) => `${JSON.stringify(it)}\n`).join("");

/** The verdict is a word, or the broken rule with its line. */
export async function check(lines: readonly unknown[] | string, mapping?: readonly string[]) {
  const source = toSource(typeof lines === "string" ? lines : toText(lines));
  const proposer = new MappingProposer(["trace"], "mapping", {});
  let canonical = "";
  let certificate = "";
  const result = await checkPaths([source], {
    engine: createFileEngine(1),
    mapping,
    ...(!mapping && { onExecution: proposer.add }),
    onCanonical: async (sections) => {
      try {
        for (const section of sections)
          for await (const text of writeSection(section)) canonical += text;
      } catch {
        canonical = "";
      }
    },
    onCertificate: (all) => {
      certificate += `${[...all].join("\n")}\n`;
    },
  });
  const {
    divergences: [failure],
    malformed: [error],
    uncertified: [open],
  } = result;
  const written = (await proposer.finish())?.text ?? "";
  const word = error ? "no verdict" : open ? "uncertified" : "certified";
  return {
    result,
    verdict: failure ? `${failure.property} in line ${failure.line}` : word,
    reason: error?.message ?? (open ? `${open.reason}. ${open.next}` : ""),
    /** With the likeliest answer in each line to fill in, if the trace suggests one. */
    proposal: parseMappingFile(
      written.replace(UNSUGGESTED, "").replace(BLANK, "=$1"),
    ) as readonly string[],
    canonical,
    verify: async () => (await verifyFiles([source], toSource(certificate)))[0],
  };
}
