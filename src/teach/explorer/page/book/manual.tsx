/** The ways through the manual: a sidebar that follows its index, and a search. */
import { useEffect, useMemo, useState } from "preact/hooks";
import type { Files } from "../lazy/load.ts";
import { noteInVisit, readVisit } from "../visit.ts";
import { findSections, splitSections } from "./find-sections.ts";
import { addressOf, INDEX, packagePathOf, pathFromBook } from "./links.ts";

const MAX_RESULTS = 12;

/** Beside the text, if the window is wide enough. */
export function ManualPages({
  current,
  files,
}: {
  readonly current: string;
  readonly files: Files;
}) {
  const index = pathFromBook(INDEX);
  const marks = [...(files[index] ?? "").matchAll(/^## (.+)|\]\(((?:reference\/)?[\w-]+\.md)\)/gm)];
  return (
    <nav class="chapters pages" aria-label="Pages">
      {marks.map(([mark, heading, target = ""]) => {
        if (heading !== undefined) return <strong key={mark}>{heading}</strong>;
        const file = pathFromBook(packagePathOf(target, index));
        return (
          <a
            key={mark}
            href={addressOf(target, index) ?? ""}
            aria-current={file === current ? "page" : undefined}
          >
            {/^# (.+)/.exec(files[file] ?? "")?.[1]?.replaceAll("`", "")}
          </a>
        );
      })}
    </nav>
  );
}

/** A field, and below it the sections that have its words. */
export function ManualSearch({ files }: { readonly files: Files }) {
  const [query, setQuery] = useState(readVisit().query ?? "");
  useEffect(() => {
    const restore = () => setQuery(readVisit().query ?? "");
    window.addEventListener("hashchange", restore);
    return () => window.removeEventListener("hashchange", restore);
  }, []);
  const leave = (): void => {
    noteInVisit({ query });
    setQuery("");
  };
  const isAsked = query.trim() !== "";
  const sections = useMemo(() => (isAsked ? splitSections(files) : []), [files, isAsked]);
  const found = findSections(sections, query);
  const shown = found.slice(0, MAX_RESULTS);
  const count =
    found.length === 0
      ? "No section has all these words."
      : `Sections shown: ${shown.length} of ${found.length}.`;
  return (
    <search class="manual-search">
      <input
        type="search"
        aria-label="Search the manual"
        placeholder="Search the manual"
        value={query}
        onInput={({ currentTarget }) => setQuery(currentTarget.value)}
      />
      <div class="quiet" aria-live="polite">
        {isAsked && count}
      </div>
      {shown.map(({ file, anchor, title, excerpt }, position) => (
        <p key={position}>
          <a href={addressOf(`#${anchor}`, file) ?? ""} onClick={leave}>
            {title}
          </a>
          <br />
          {excerpt}
        </p>
      ))}
    </search>
  );
}
