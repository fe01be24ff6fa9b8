/** "Exam sheets": the sheet of a seed, and its answers. */
import { useMemo, useState } from "preact/hooks";
import type { ShownServer } from "../../sheets/facts.ts";
import { makeSheet, parseSeed } from "../../sheets/sheet.ts";
import { SITUATION, writeAnswers, writeQuestions } from "../../sheets/wording.ts";
import type { Files } from "../lazy/load.ts";
import { termColour } from "../parts.tsx";
import { store } from "../store.ts";
import { sources } from "../texts.ts";
import { Blocks } from "./blocks.tsx";
import { blocksOf } from "./markdown.ts";

/** The page of the book whose place this takes. */
export const SHEETS = "sheets.md";

/** From this heading on, the file has a sheet for readers without a browser. */
const EXAMPLE = "\n## Sheet 1\n";

interface Props {
  /** As the reader or the address gives it. */
  readonly seed: string;
  readonly files: Files;
}

export function Sheets({ seed: text, files }: Props) {
  const [introduction = ""] = (files[SHEETS] ?? "").split(EXAMPLE);
  const seed = parseSeed(text.trim());
  return (
    <>
      <div class="on-screen">
        <Text text={introduction} files={files} />
        <p class="sheet-tools">
          <label>
            Seed{" "}
            <input
              inputMode="numeric"
              size={10}
              value={text}
              aria-invalid={seed === null}
              onInput={({ currentTarget }) => showSheet(currentTarget.value, "replaceState")}
            />
          </label>
          <button type="button" onClick={() => showSheet(`${drawSeed()}`, "pushState")}>
            Another sheet
          </button>
        </p>
      </div>
      {seed === null ? (
        <p role="alert">A seed is a whole number with 1 to 9 digits, such as 42. Type one above.</p>
      ) : (
        <SheetView key={`${seed} ${store.state.hidesResults}`} seed={seed} files={files} />
      )}
    </>
  );
}

const drawSeed = () => 1 + Math.floor(Math.random() * 999_999);

/**
 * The address follows the field, so that a link gives the same sheet. A drawn seed gets its own entry
 * in the history, so that Back leads to the sheet before.
 */
function showSheet(seed: string, change: "pushState" | "replaceState"): void {
  window.history[change](null, "", `#book=${SHEETS}&seed=${encodeURIComponent(seed.trim())}`);
  store.set({ book: { file: SHEETS, heading: null, seed } });
}

function SheetView({ seed, files }: { readonly seed: number; readonly files: Files }) {
  const sheet = useMemo(() => makeSheet(seed), [seed]);
  const [showsAnswers, setShowsAnswers] = useState(false);
  const parts = (texts: readonly string[]) =>
    texts.map((text) => (
      <div class="part" key={text}>
        <Text text={text} files={files} />
      </div>
    ));
  // Another release may give another sheet for the same seed.
  const version = <span class="quiet">Lockstep {sources.version}</span>;
  return (
    <>
      <section class="sheet questions" aria-label="Questions">
        <h2>
          Sheet {seed} {version} <span class="student">Name:</span>
        </h2>
        <p>{SITUATION}</p>
        <SheetLogs servers={sheet.servers} />
        {parts(writeQuestions(sheet))}
      </section>
      <button type="button" class="primary" onClick={() => setShowsAnswers(!showsAnswers)}>
        {showsAnswers ? "Hide the answers" : "Show the answers"}
      </button>
      {showsAnswers && (
        <section class="sheet answers" aria-label="Answers">
          <h2>
            Answers to sheet {seed} {version}
          </h2>
          {parts(writeAnswers(sheet))}
        </section>
      )}
    </>
  );
}

function Text({ text, files }: { readonly text: string; readonly files: Files }) {
  return <Blocks blocks={blocksOf(text)} file={SHEETS} files={files} heading={null} />;
}

function SheetLogs({ servers }: { readonly servers: readonly ShownServer[] }) {
  const length = Math.max(...servers.map(({ log }) => log.length));
  const indexes = Array.from({ length }, (_, at) => at + 1);
  return (
    <div class="logs" tabindex={0} role="group" aria-label="Logs">
      <table>
        <thead>
          <tr>
            <th scope="col" rowSpan={2}>
              server
            </th>
            <th scope="col" rowSpan={2} class="index">
              current
              <br />
              term
            </th>
            <th scope="colgroup" colSpan={length} class="index">
              log, by index
            </th>
          </tr>
          <tr>
            {indexes.map((index) => (
              <th scope="col" class="index" key={index}>
                {index}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {servers.map(({ id, currentTerm, log }) => (
            <tr key={id}>
              <th scope="row">{id}</th>
              <td class="term">{currentTerm}</td>
              {log.map((term, at) => (
                <td class="cell entry" key={at} style={termColour(term)}>
                  <b>{term}</b>
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
