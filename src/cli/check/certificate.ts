/** `lockstep check --certificate FILE`. */
import type { CheckResult, Note } from "../../../trace-check/index.ts";
import { counted } from "../progress.ts";
import type { ReportFiles } from "../report-files.ts";

/** Lines are written in pieces of about this length, because each write is a system call. */
const PIECE_LENGTH = 64 * 1024;

/** Creates the file of the certificates. Null if none is asked for. @throws CommandError */
export function certificateWriter(file: string | null, files: ReportFiles) {
  if (file === null) return null;
  const writePiece = files.open({ file, format: "certificate" }, "--certificate");
  let written = 0;
  return {
    /** Adds the certificate of one execution. */
    write(lines: Iterable<string>): void {
      written++;
      let piece = "";
      for (const line of lines) {
        piece += `${line.trimEnd()}\n`;
        if (piece.length < PIECE_LENGTH) continue;
        writePiece(piece);
        piece = "";
      }
      writePiece(piece);
    },
    /** The verdict shows why a trace that is not certified is missing. A note must say the rest. */
    notesOn({ certifiedTraces }: CheckResult): readonly Note[] {
      if (certifiedTraces === written) return [];
      const traces = counted(certifiedTraces - written, "trace");
      const text = `${file} has nothing for ${traces} of steps: such a trace is its own certificate`;
      return [{ kind: "ownCertificate", text }];
    },
  };
}
