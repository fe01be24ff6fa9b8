/** The page of work that a link carries. It is checked and saved only when the reader asks for that. */
import { useMemo, useState } from "preact/hooks";
import type { Files } from "../../lazy/load.ts";
import { noteInVisit, readVisit } from "../../visit.ts";
import { useSavedWork } from "./saved.ts";
import { type Task, type Texts, tasksOf, textsFor } from "./tasks.ts";
import { workOfLink } from "./work-link.ts";
import { Workbench } from "./workbench.tsx";

export function LinkedWork({ data, files }: { readonly data: string; readonly files: Files }) {
  const work = useMemo(() => workOfLink(data, tasksOf(files)), [data, files]);
  if (work !== null) return <Carried {...work} />;
  return (
    <>
      <h1>This link cannot be read</h1>
      <p>
        It is cut off, or was made with another edition of the book. Ask for it again, or see the{" "}
        <a href="#book">contents</a>.
      </p>
    </>
  );
}

function Carried({ task, changed: carried }: { readonly task: Task; readonly changed: Texts }) {
  const saved = useSavedWork(task);
  const [changed, setChanged] = useState(carried);
  const [isTaken, setTaken] = useState(readVisit().isTaken === true);
  const change = (texts: Texts) => setChanged((old) => textsFor(task, { ...old, ...texts }));
  const take = (): void => {
    saved.change({ ...task.given, ...changed });
    noteInVisit({ isTaken: true });
    setTaken(true);
  };
  return (
    <>
      <h1>{task.title}</h1>
      <p>
        It belongs to <a href={`#book=${task.page}`}>this chapter</a>.
      </p>
      {isTaken ? (
        <p class="banner">This is now your own work.</p>
      ) : (
        <p class="banner note">
          This text comes from a link, and is not saved. Your own work is unchanged.{" "}
          <button type="button" onClick={take}>
            {Object.keys(saved.changed).length > 0
              ? "Replace my work with it"
              : "Keep it as my work"}
          </button>
        </p>
      )}
      <Workbench
        task={task}
        work={isTaken ? saved : { changed, isKept: true, change }}
        opensAt={{ file: Object.keys(carried)[0] }}
      />
    </>
  );
}
