/** The place where a reader edits a model or answers an exercise, and checks it. */
import { useEffect, useState } from "preact/hooks";
import { Code, languageOf } from "../code.tsx";
import { reveal } from "../results.ts";
import { Editor } from "./editor.tsx";
import { Result } from "./result.tsx";
import { useSavedWork, type Work } from "./saved.ts";
import { ANSWER, type Task } from "./tasks.ts";
import { useCheck } from "./use-check.ts";
import { workAddress } from "./work-link.ts";

interface Props {
  readonly task: Task;
  readonly work: Work;
  /** Without it, the files of a model are hidden until the reader presses Edit. */
  readonly opensAt?: { readonly file?: string | undefined; readonly line?: number };
}

/** A workbench on the reader's saved work. */
export function OwnWorkbench(props: Omit<Props, "work">) {
  return <Workbench {...props} work={useSavedWork(props.task)} />;
}

// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
export function Workbench({ task, work, opensAt }: Props) {
  const { given, frame, exercise, subject } = task;
  const texts = { ...given, ...work.changed };
  const names = Object.keys(frame ? { [frame.file]: "", ...frame.extended } : given);
  const [isOpen, setOpen] = useState(opensAt !== undefined || exercise !== undefined);
  const [file, setFile] = useState(names.find((name) => name === opensAt?.file) ?? names[0] ?? "");
  const [note, setNote] = useState("");
  const { check, start, stop } = useCheck(() => reveal(task.key));
  // The changed files at the last check, as JSON. Empty before the first check.
  const [checkedChanges, setCheckedChanges] = useState("");
  const isRunning = check !== null && "progress" in check;
  const isStale = checkedChanges !== JSON.stringify(work.changed);
  const begin = (): void => {
    setNote("");
    setCheckedChanges(JSON.stringify(work.changed));
    start(task.jobOf(texts));
  };

  const press = ({ detail }: MouseEvent): void => {
    if (!isRunning) begin();
    // The second click of a double click was meant for Check too.
    else if (detail < 2) stop();
  };

  const outcome = check !== null && "outcome" in check ? check.outcome : null;
  const place = outcome?.result === "error" && !isStale ? outcome.place : null;
  // A place without a module is in the configuration. Without a place, no name matches.
  const mistakenFile = names.find((name) =>
    place?.module === null ? name.endsWith(".cfg") : name === `${place?.module}.tla`,
  );
  useEffect(() => {
    if (mistakenFile === undefined) return;
    setOpen(true);
    // The cause of a mistake in an exercise is in the answer, wherever it shows.
    if (exercise === undefined) setFile(mistakenFile);
  }, [place]);

  const edited = exercise === undefined ? file : ANSWER;
  const editing = {
    text: texts[edited] ?? "",
    mistake: file === mistakenFile ? place : null,
    onChange: (text: string) => work.change({ [edited]: text }),
    onCheck: begin,
  };
  const hasFiles = exercise === undefined || frame !== undefined;
  const changedNames = Object.keys(work.changed);
  return (
    <section class="workbench" role="group" aria-label={task.title}>
      {isOpen && hasFiles && (
        <div class="files">
          {names.map((name) => (
            <button
              type="button"
              key={name}
              aria-pressed={name === file}
              onClick={() => setFile(name)}
            >
              {name}
              {changedNames.includes(name) && " (changed)"}
            </button>
          ))}
        </div>
      )}
      {isOpen && exercise === undefined && (
        <Editor
          {...editing}
          key={file}
          label={file}
          language={languageOf(file)}
          firstLine={1}
          opensAtLine={file === opensAt?.file ? opensAt.line : undefined}
        />
      )}
      {frame?.file === file && <Framed frame={frame} editing={editing} />}
      {frame !== undefined && frame.file !== file && (
        <Code text={frame.extended[file]?.trimEnd() ?? ""} language="tla" firstLine={1} />
      )}
      {subject && <Code text={subject.text} language={languageOf(subject.file)} firstLine={1} />}
      {!hasFiles && <Unframed task={task} editing={{ ...editing, mistake: place }} />}
      <div class="actions">
        <button type="button" class="primary" onClick={press}>
          {isRunning ? "Stop" : "Check"}
        </button>
        {exercise === undefined && (
          <button type="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            {isOpen ? "Hide the files" : "Edit"}
          </button>
        )}
        {isOpen && hasFiles && changedNames.includes(edited) && (
          <button type="button" onClick={() => editing.onChange(given[edited] ?? "")}>
            Restore the book’s text
          </button>
        )}
        {isOpen && (
          <button type="button" onClick={() => copy(workAddress(task, work.changed)).then(setNote)}>
            Copy a link
          </button>
        )}
        {!isOpen && changedNames.length > 0 && (
          <span class="quiet">You have changed {changedNames.join(" and ")}.</span>
        )}
      </div>
      {!work.isKept && (
        <p class="banner note">This browser does not store your work. Copy a link to keep it.</p>
      )}
      {note !== "" && (
        <p class="banner link-note" role="status">
          {note}
        </p>
      )}
      <Result check={check} isStale={isStale} />
    </section>
  );
}

interface Editing {
  readonly text: string;
  readonly mistake: { readonly line: number } | null;
  onChange(text: string): void;
  onCheck(): void;
}

/** The module of an exercise. Only its answer can be edited. */
function Framed({ frame, editing }: { frame: NonNullable<Task["frame"]>; editing: Editing }) {
  const before = frame.before.replace(/\n$/, "");
  const answerLine = before.split("\n").length + 1;
  const afterLine = answerLine + editing.text.split("\n").length;
  const code = { language: "tla", mistaken: editing.mistake?.line ?? null };
  return (
    <div class="framed">
      <Code {...code} text={before} firstLine={1} />
      <Editor {...editing} label="Your answer" language="tla" firstLine={answerLine} />
      <Code {...code} text={frame.after.replace(/^\n|\n$/g, "")} firstLine={afterLine} />
    </div>
  );
}

/** An answer that has no module of the book around it. */
function Unframed({ task, editing }: { task: Task; editing: Editing }) {
  if (task.exercise?.kind !== "specification") return <ShortAnswer task={task} editing={editing} />;
  return (
    <div class="own-spec">
      <p class="quiet">Your spec:</p>
      <Editor {...editing} label="Your spec" language="tla" firstLine={1} />
    </div>
  );
}

/** An answer that is a number, or one of a few names. */
function ShortAnswer({ task: { exercise, key }, editing }: { task: Task; editing: Editing }) {
  const { text, onChange, onCheck } = editing;
  if (exercise?.kind !== "choice") {
    return (
      <label class="short-answer">
        Your answer
        <input
          inputMode="numeric"
          size={6}
          value={text}
          onInput={(event) => onChange(event.currentTarget.value)}
          onKeyDown={(event) => event.key === "Enter" && onCheck()}
        />
      </label>
    );
  }
  return (
    <div class="short-answer" role="radiogroup" aria-label="Your answer">
      {exercise.choices.map((choice) => (
        <label key={choice}>
          <input
            type="radio"
            name={key}
            checked={text === choice}
            onChange={() => onChange(choice)}
          />
          <code>{choice}</code>
        </label>
      ))}
    </div>
  );
}

/** Copies the address of this page with another hash. @returns what to tell the reader */
async function copy(hash: string): Promise<string> {
  const { href, hostname, protocol } = new URL(hash, window.location.href);
  const isLocal = protocol === "file:" || ["127.0.0.1", "localhost"].includes(hostname);
  const warning = isLocal ? " It works only on this machine, because the page is here." : "";
  try {
    await navigator.clipboard.writeText(href);
    return `The link is copied. It carries your text.${warning}`;
  } catch {
    return `Copy this link: ${href}${warning}`;
  }
}
