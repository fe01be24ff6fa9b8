/** Exports from the page: a trace, a test, a picture. */

import { VARIABLES } from "../../../trace/format.ts";
import { traceText } from "../../../trace/writer.ts";
import { stepsOf } from "../model/path.ts";
import { RecordedPath } from "../model/recorded.ts";
import { frameOf } from "../model/session.ts";
import { testText } from "../model/test-text.ts";
import { linkOfPage } from "./address.ts";
import { pictureOf } from "./picture.tsx";
import { store } from "./store.ts";
import { sources } from "./texts.ts";

/** Saves the execution up to the current position as a trace. */
export function exportTrace(): void {
  const { session } = store.state;
  const { path, position, spec } = session;
  const events = stepsOf(path, 1, position).map(({ event }) => event);
  const { forgotten } = frameOf(session);
  const link = path instanceof RecordedPath ? null : linkOfPage();
  const header =
    path instanceof RecordedPath
      ? path.trace.header
      : {
          servers: spec.servers,
          ...(spec.voters === null ? {} : { voters: spec.voters }),
          variables: VARIABLES,
          implementation: { name: "lockstep-raft, in the explorer", version: sources.version },
          ...(forgotten === null ? {} : { note: `without ${forgotten.rule}` }),
          ...(link === null ? {} : { replay: `lockstep explore, #${link}`.slice(0, 2000) }),
        };
  // The export is one file with all servers, even if the trace came as one file for each.
  const all = { format: "", version: 1, server: "", execution: "", ...header };
  const { format: _format, version: _version, server: _server, execution: _id, ...fields } = all;
  save("execution.ndjson", "application/x-ndjson", traceText(fields, events));
}

/** Saves the execution up to the current position as a test of the implementation. */
export function exportTest(): void {
  const { session } = store.state;
  const text = testText(session.path, session.position, session.spec.servers);
  save("execution.test.ts", "text/plain", text);
}

/** The moment as a picture, for a paper or a slide. */
export function exportSvg(): void {
  save("execution.svg", "image/svg+xml", pictureOf(store.state.session));
}

function save(name: string, type: string, text: string): void {
  const url = URL.createObjectURL(new Blob([text], { type }));
  const link = document.createElement("a");
  link.href = url;
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(url), 10_000);
  store.set({ note: `${name} is saved.` });
}
