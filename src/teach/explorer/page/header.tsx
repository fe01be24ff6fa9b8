/** The header: the title, and the controls to start, open and export an execution. */

import { CallsPath } from "../model/calls-path.ts";
import { newSession } from "../model/session.ts";
import { copyLink } from "./address.ts";
import { bookAddress } from "./book/links.ts";
import { exportSvg, exportTest, exportTrace } from "./exports.ts";
import { showsControl } from "./introduced.ts";
import { OpenTrace } from "./open-trace.tsx";
import { ThemeButton } from "./site-header.tsx";
import { type PageState, showsSession, store } from "./store.ts";

export function Header({ page }: { readonly page: PageState }) {
  const { showsLessons } = page;
  const { path, spec } = page.session;
  const isLive = path.at(0).cluster !== null;
  return (
    <header class="top">
      <h1>
        <a href="#home">Lockstep</a> <span>explorer</span>
      </h1>
      <p class="claim">Raft’s specification and its code, taking every step together</p>
      <div class="tools">
        <button
          type="button"
          class="primary"
          aria-expanded={showsLessons}
          onClick={() => store.set({ showsLessons: !showsLessons })}
        >
          Lessons
        </button>
        <a class="button" href={bookAddress(page.reading?.lesson)}>
          Book
        </a>
        <a class="button" href="#manual">
          Manual
        </a>
        {showsControl(page, "ownClusters") && (
          <label>
            <span class="hidden">Begin a new cluster</span>
            <select
              value=""
              onChange={(event) => {
                const [size = 0, voters = null] = event.currentTarget.value.split("/").map(Number);
                event.currentTarget.value = "";
                if (size > 0) store.show(newSession(size, voters));
              }}
            >
              <option value="">New cluster …</option>
              {[1, 2, 3, 4, 5, 7].map((size) => (
                <option key={size} value={size}>
                  of {size} {size === 1 ? "server" : "servers"}
                </option>
              ))}
              <option value="5/3">of 3 servers, and 2 that may join</option>
            </select>
          </label>
        )}
        {showsControl(page, "ownClusters") && <OpenTrace />}
        {showsControl(page, "share") && showsSession(page) && (
          <label>
            <span class="hidden">Share or export</span>
            <select
              value=""
              onChange={(event) => {
                const act = EXPORTS[event.currentTarget.value];
                event.currentTarget.value = "";
                act?.();
              }}
            >
              <option value="">Share …</option>
              <option value="link">copy a link to this moment</option>
              {!(path instanceof CallsPath) && <option value="trace">as a trace (.ndjson)</option>}
              {isLive && spec.voters === null && <option value="test">as a test (.test.ts)</option>}
              <option value="svg">as a picture (.svg)</option>
            </select>
          </label>
        )}
        <ThemeButton />
      </div>
    </header>
  );
}

const EXPORTS: Readonly<Record<string, () => void>> = {
  link: () => void copyLink(),
  trace: exportTrace,
  test: exportTest,
  svg: exportSvg,
};
