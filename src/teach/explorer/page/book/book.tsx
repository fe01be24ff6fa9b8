/** A page of the book or the manual, or one of the files that the book links to. */
import { useEffect, useLayoutEffect, useMemo } from "preact/hooks";
import { type Files, useFiles } from "../lazy/load.ts";
import { classes } from "../parts.tsx";
import { SiteHeader } from "../site-header.tsx";
import { type BookPlace, store } from "../store.ts";
import { noteInVisit, readVisit } from "../visit.ts";
import { Blocks } from "./blocks.tsx";
import { Code, languageOf } from "./code.tsx";
import { Download } from "./download.tsx";
import { isChapter, isOfManual } from "./links.ts";
import { ManualPages, ManualSearch } from "./manual.tsx";
import { blocksOf } from "./markdown.ts";
import { SHEETS, Sheets } from "./sheets.tsx";
import { BookTools } from "./tools.tsx";
import { LinkedWork } from "./work/linked-work.tsx";
import { taskOfFile } from "./work/tasks.ts";
import { OwnWorkbench } from "./work/workbench.tsx";

/** How far each page was scrolled, so that a reader comes back from a lesson to the same line. */
const scrolled = new Map<string, number>();

/** Readers' bookmarks may have these anchors, and must still lead to their headings. */
const RENAMED_HEADINGS = new Map([
  ["after-a-refusal", "after-a-rejection"],
  ["known-faults", "known-bugs"],
  ["known-faults-of-tlc", "known-bugs-of-tlc"],
  ["a-vote-on-disk", "a-persistent-vote"],
  [
    "a-request-for-a-vote-arrives-handlerequestvoterequest",
    "requestvote-arrives-handlerequestvoterequest",
  ],
]);

/** "Raft on one page", which prints in two columns. */
const HANDOUT = "summary.md";

export function Book({ file, heading: anchor, work, seed = "1" }: BookPlace) {
  const heading = RENAMED_HEADINGS.get(anchor ?? "") ?? anchor;
  const files = useFiles(isOfManual(file) ? "manual" : "book");
  const key = work ?? file;
  useLayoutEffect(() => {
    if (files === null) return undefined;
    const { scrolled: last = heading === null ? (scrolled.get(key) ?? 0) : null } = readVisit();
    if (last !== null) window.scrollTo(0, last);
    else document.getElementById(heading ?? "")?.scrollIntoView();
    const remember = (): void => void scrolled.set(key, window.scrollY);
    const rememberForReload = (): void => noteInVisit({ scrolled: window.scrollY });
    // The address does not change, so the browser does not report such a link.
    const followAgain = ({ target, ctrlKey, metaKey, shiftKey }: MouseEvent): void => {
      const link = target instanceof Element ? target.closest("a") : null;
      if (link?.href !== window.location.href || ctrlKey || metaKey || shiftKey) return;
      // The results of a search must first leave the page.
      requestAnimationFrame(() =>
        (document.getElementById(heading ?? "") ?? document.body).scrollIntoView(),
      );
    };
    window.addEventListener("click", followAgain, { capture: true });
    window.addEventListener("scroll", remember);
    window.addEventListener("scrollend", rememberForReload);
    return () => {
      window.removeEventListener("click", followAgain, { capture: true });
      window.removeEventListener("scroll", remember);
      window.removeEventListener("scrollend", rememberForReload);
    };
  }, [key, heading, files]);
  useEffect(() => {
    const { title } = document;
    const own = document.querySelector(".book h1")?.textContent;
    if (own) document.title = `${own} · Lockstep`;
    return () => {
      document.title = title;
    };
  }, [key, files]);
  const isLoaded = files !== null && !(files instanceof Error);
  const Sidebar = isOfManual(file) ? ManualPages : Chapters;
  const content = () => {
    if (files === null) return <p class="quiet">Loading …</p>;
    if (files instanceof Error)
      return <p role="alert">{files.message} Then load the page again.</p>;
    if (work !== undefined) return <LinkedWork data={work} files={files} />;
    if (file === SHEETS) return <Sheets seed={seed} files={files} />;
    // The key makes the switch drop what the reader's own checks have found.
    return <Page key={store.state.hidesResults} file={file} files={files} heading={heading} />;
  };
  const kinds = { handout: file === HANDOUT, "hides-results": store.state.hidesResults };
  return (
    <>
      <SiteHeader />
      {isLoaded && <Sidebar current={file} files={files} />}
      <main class={classes("book", kinds)} key={key}>
        {isLoaded && !isOfManual(file) && <BookTools />}
        {isLoaded && isOfManual(file) && <ManualSearch files={files} />}
        <Download file={file} />
        {content()}
      </main>
    </>
  );
}

/** Beside the text, if the window is wide enough. */
function Chapters({ current, files }: { readonly current: string; readonly files: Files }) {
  const chapters = Object.keys(files).filter(isChapter);
  return (
    <nav class="chapters" aria-label="Chapters">
      {[...chapters.sort(), HANDOUT, SHEETS].map((file) => (
        <a key={file} href={`#book=${file}`} aria-current={file === current ? "page" : undefined}>
          {/^# (.+)/.exec(files[file] ?? "")?.[1]}
        </a>
      ))}
    </nav>
  );
}

interface PageProps {
  readonly file: string;
  readonly files: Files;
  readonly heading: string | null;
}

function Page({ file, files, heading }: PageProps) {
  const text = files[file];
  const blocks = useMemo(() => (file.endsWith(".md") ? blocksOf(text ?? "") : null), [file, text]);
  if (text === undefined) {
    return (
      <>
        <h1>There is no such page</h1>
        <p>
          See the <a href="#book">contents of the book</a>, or the <a href="#manual">manual</a>.
        </p>
      </>
    );
  }
  if (blocks !== null)
    return <Blocks blocks={blocks} file={file} files={files} heading={heading} />;
  const name = file.replace("specs/", "");
  const task = taskOfFile(name, files);
  return (
    <>
      <h1>{name}</h1>
      {task === undefined ? (
        <Code text={text.trimEnd()} language={languageOf(file)} />
      ) : (
        <>
          <p>
            Check runs {task.title}, of <a href={`#book=${task.page}`}>this chapter</a>.
          </p>
          <OwnWorkbench task={task} opensAt={{ file: name }} />
        </>
      )}
    </>
  );
}
