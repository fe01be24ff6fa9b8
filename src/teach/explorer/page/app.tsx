/** The whole page: stage and steps on the left, spec and code on the right, time below. */

import { CallsPath } from "../model/calls-path.ts";
import { frameOf } from "../model/session.ts";
import { Book } from "./book/book.tsx";
import { CallPanel } from "./call-panel.tsx";
import { NetworkTools } from "./faults.tsx";
import { Front } from "./front.tsx";
import { Header } from "./header.tsx";
import { showsControl } from "./introduced.ts";
import { JointPhase } from "./joint-phase.tsx";
import { Legend } from "./legend.tsx";
import { LessonCard, LessonList } from "./lesson-panels.tsx";
import { isLessonOnly, lessonPageAt } from "./lessons.ts";
import { Logs, StateMachines } from "./logs.tsx";
import { Options } from "./options.tsx";
import { classes } from "./parts.tsx";
import { PropertyBar } from "./properties.tsx";
import { PropertiesPanel } from "./properties-panel.tsx";
import { RulesPanel } from "./rules-panel.tsx";
import { Stage } from "./stage.tsx";
import { StepPanel } from "./step-panel.tsx";
import { type Opened, type PageState, showsSession, store, type Tab, usePage } from "./store.ts";
import { Time } from "./time.tsx";
import { Banner, Questions, TraceRows } from "./verdicts.tsx";

export function App() {
  const page = usePage();
  if (page.book === null) return <Explorer page={page} />;
  return page.book === "front" ? <Front /> : <Book {...page.book} />;
}

/** The parts that stay when the drawing comes and goes, so that they keep the focus. */
function Explorer({ page }: { readonly page: PageState }) {
  const { session, recorded, opened } = page;
  // Green properties would look like a pass of a trace that has no verdict.
  const hasProperties =
    showsSession(page) &&
    !(session.path instanceof CallsPath) &&
    (recorded?.verdict !== "NO VERDICT" || session.path.violated.size > 0);
  return (
    <div
      class={classes("app", {
        reading: page.reading !== null,
        "lesson-only": isLessonOnly(page),
        running: page.isRunning,
        "only-logs": page.reading?.lesson.showsOnlyLogs === true,
      })}
    >
      <Header page={page} />
      {opened !== null && <TraceRows opened={opened} />}
      {hasProperties && <PropertyBar page={page} />}
      {page.showsLessons && <LessonList />}
      {recorded !== null && opened === null && <Banner {...recorded} />}
      {opened === null ? <Note note={page.note} /> : <Verdict page={page} opened={opened} />}
      {showsSession(page) && <Execution page={page} />}
      <div class="hidden" role="log" aria-live="polite">
        {page.announcement}
      </div>
    </div>
  );
}

function Note({ note }: Pick<PageState, "note">) {
  if (note === null) return null;
  return (
    <p class="banner note">
      {note}{" "}
      <button type="button" class="small" onClick={() => store.set({ note: null })}>
        close
      </button>
    </p>
  );
}

/** Of the chosen trace. Without a drawing, it is all that the page shows. */
function Verdict({ page, opened }: { readonly page: PageState; readonly opened: Opened }) {
  const row = opened.rows[opened.chosen];
  const Part = showsSession(page) ? "section" : "main";
  return (
    <Part class="opened" aria-label="The verdict">
      {row === undefined ? (
        <p class="banner note">{opened.status}</p>
      ) : (
        <>
          <Banner {...(page.recorded ?? { name: row.name, verdict: row.verdict, note: "" })} />
          <Questions opened={opened} />
        </>
      )}
      <Note note={page.note} />
    </Part>
  );
}

function Execution({ page }: { readonly page: PageState }) {
  const { session } = page;
  const frame = frameOf(session);
  const calls = session.path instanceof CallsPath ? session.path : null;
  return (
    <>
      <main class="main">
        <section class="left" aria-label="The cluster">
          <div class="scene">
            {page.reading !== null && <LessonCard page={page} reading={page.reading} />}
            <Stage
              session={session}
              frame={frame}
              picked={page.picked}
              arriving={page.arriving}
              clients={lessonPageAt(page)?.clients ?? []}
            />
            {/* Beside spec and code the logs have less room. The key makes them scroll again. */}
            <Logs key={isLessonOnly(page)} session={session} frame={frame} />
            <JointPhase session={session} frame={frame} />
            {page.reading !== null && <StateMachines session={session} frame={frame} />}
          </div>
          <Legend />
          {showsControl(page, "partitions") && <NetworkTools frame={frame} />}
          {(page.reading === null || page.picked === null) && showsControl(page, "ownSteps") && (
            <Options session={session} frame={frame} picked={page.picked} />
          )}
        </section>
        {calls !== null && (
          <section class="right" aria-label="The call">
            <CallPanel path={calls} position={session.position} />
          </section>
        )}
        {calls === null && !isLessonOnly(page) && (
          <section class="right" aria-label="The step, the properties, the rules">
            <Tabs page={page} />
            {page.tab === "step" && (
              <StepPanel
                session={session}
                frame={frame}
                notEnabled={lessonPageAt(page)?.notEnabled ?? null}
              />
            )}
            {page.tab === "properties" && <PropertiesPanel page={page} />}
            {page.tab === "rules" && <RulesPanel page={page} />}
          </section>
        )}
      </main>
      <Time page={page} />
    </>
  );
}

const TABS: readonly { readonly tab: Tab; readonly title: string }[] = [
  { tab: "step", title: "The step" },
  { tab: "properties", title: "Properties" },
  { tab: "rules", title: "Rules" },
];

function Tabs({ page }: { readonly page: PageState }) {
  const { forgotten } = frameOf(page.session);
  return (
    <div class="tabs" role="group" aria-label="What to show">
      {TABS.map(({ tab, title }) => (
        <button
          type="button"
          key={tab}
          aria-pressed={page.tab === tab}
          onClick={() => store.set({ tab })}
        >
          {title}
        </button>
      ))}
      {forgotten !== null && (
        <span class="forgotten-note">
          forgotten{forgotten.where === "code" ? " by the code alone" : ""}:{" "}
          <code>{forgotten.rule}</code>
        </span>
      )}
    </div>
  );
}
