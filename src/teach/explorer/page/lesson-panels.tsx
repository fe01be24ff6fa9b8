/** The list of lessons, and the current page of the open lesson. */

import { useEffect, useMemo, useRef } from "preact/hooks";
import { Random } from "../../../support/random.ts";
import { text } from "../../../tla/engine/generated/explained-raft.ts";
import { CHAPTERS, LESSONS } from "../lessons/index.ts";
import type { Question } from "../lessons/lesson.ts";
import { frameOf } from "../model/session.ts";
import { showsControl } from "./introduced.ts";
import {
  advanceLesson,
  answer,
  isLessonOnly,
  isPlayingToPage,
  readLesson,
  turnTo,
} from "./lessons.ts";
import { highlighted } from "./marked-text.tsx";
import { Options } from "./options.tsx";
import { playCounterexample } from "./play.ts";
import { type PageState, type Reading, store } from "./store.ts";
import { spaced, stepSentence } from "./words.ts";

/** Names such as Election Safety. They are highlighted, because they look like ordinary words. */
const PROPERTY = new RegExp(Object.keys(text.properties).map(spaced).join("|"), "g");

export function LessonList() {
  return (
    <section class="lesson-list" aria-label="Lessons">
      <h2>
        Lessons
        <button type="button" class="small" onClick={() => store.set({ showsLessons: false })}>
          close
        </button>
      </h2>
      <div class="chapters">
        {CHAPTERS.map(({ file, title: chapter, lessons }) => (
          <div key={file}>
            <h3>
              <a href={`#book=${file}`}>Chapter {chapter}</a>
            </h3>
            <ol start={LESSONS.findIndex((lesson) => lessons.includes(lesson)) + 1}>
              {lessons.map(({ id, title, about, section }) => (
                <li key={id}>
                  <button type="button" onClick={() => readLesson(id)}>
                    <b>{title}</b>
                    <span>
                      {about} <span class="section">§{section}</span>
                    </span>
                  </button>
                </li>
              ))}
            </ol>
          </div>
        ))}
      </div>
    </section>
  );
}

interface Props {
  readonly page: PageState;
  readonly reading: Reading;
}

/** The text of the current page, and its question. */
export function LessonCard({ page, reading }: Props) {
  const heading = useFocusFallback(`${reading.lesson.id} ${reading.page}`);
  const { lesson } = reading;
  const current = lesson.pages[reading.page];
  if (current === undefined) return null;
  const { question, counterexample } = current;
  const isLast = reading.page === lesson.pages.length - 1;
  const position = reading.positions[reading.page] ?? 0;
  const next = LESSONS[LESSONS.indexOf(lesson) + 1];
  const plays = isPlayingToPage(page);
  const isOffScript = page.session.path !== reading.session.path;
  // The text of a first page stays while its steps play.
  const showsStep = isOffScript || (plays && reading.page > 0);
  const showsText = !showsStep && page.picked === null;
  const isUnanswered = question !== undefined && !reading.answers.has(reading.page);
  const nextLabel = isUnanswered ? "skip the question →" : "go on →";
  return (
    <section class="lesson" aria-label="Lesson">
      <div class="lesson-head">
        <h2 ref={heading} tabindex={-1}>
          {lesson.title}
        </h2>
        <span class="section">
          §{lesson.section} · page {reading.page + 1} of {lesson.pages.length}
        </span>
        <button type="button" class="small" onClick={() => store.set({ reading: null })}>
          leave the lesson
        </button>
      </div>
      {page.picked !== null && (
        <Options session={page.session} frame={frameOf(page.session)} picked={page.picked} />
      )}
      {showsStep && <CurrentStep page={page} />}
      {showsText && <p class="prose">{highlighted(current.text, 0, PROPERTY)}</p>}
      {showsText && current.hasManual && <Manual />}
      {showsText && counterexample !== undefined && (
        <p>
          <button type="button" onClick={() => playCounterexample(counterexample)}>
            See it go wrong
          </button>
        </p>
      )}
      {isOffScript && <OffScript page={page} reading={reading} />}
      {!plays && !isOffScript && page.session.position !== position && (
        <p class="quiet">
          This page is about step {position}.{" "}
          <button type="button" class="small" onClick={() => turnTo(reading.page)}>
            go there
          </button>
        </p>
      )}
      {question !== undefined && showsText && <QuestionBox question={question} reading={reading} />}
      <div class="turn">
        <button
          type="button"
          disabled={reading.page === 0}
          onClick={() => turnTo(reading.page - 1)}
          title="Shift + left arrow"
        >
          ← back
        </button>
        {(!isLast || plays) && (
          <button type="button" class="primary" onClick={advanceLesson} title="Shift + right arrow">
            {plays ? "skip the steps →" : nextLabel}
          </button>
        )}
        {isLast && !plays && next !== undefined && (
          <button type="button" class="primary" onClick={() => readLesson(next.id)}>
            next lesson →
          </button>
        )}
        {showsControl(page, "specAndCode") && (
          <button
            type="button"
            class="source-toggle"
            aria-pressed={!isLessonOnly(page)}
            onClick={() => store.set({ showsSource: isLessonOnly(page), tab: "step" })}
          >
            Spec and code
          </button>
        )}
      </div>
    </section>
  );
}

function Manual() {
  return (
    <ul>
      <li>
        <a href="#manual=docs/server.md">Run a cluster</a>
      </li>
      <li>
        <a href="#manual">Check your own Raft</a>
      </li>
    </ul>
  );
}

/** Describes the current step while the steps between two pages are played. */
function CurrentStep({ page }: { readonly page: PageState }) {
  const { session, arriving } = page;
  const { path, position } = session;
  // A moving message belongs to the next step.
  const frame = path.at(arriving === null ? position : position + 1);
  return <p class="prose">{stepSentence(frame)}</p>;
}

/** Shown after the reader has left the lesson's steps: the violated properties, and a way back. */
function OffScript({ page, reading }: Props) {
  const { path, position } = page.session;
  const violated = [...path.violatedAt(position).keys()].map(spaced);
  return (
    <>
      {violated.length > 0 && (
        <p role="status">✗ Violated: {highlighted(violated.join(", "), 0, PROPERTY)}.</p>
      )}
      <p>
        <button type="button" onClick={() => turnTo(reading.page)}>
          back to the lesson
        </button>
      </p>
    </>
  );
}

/** The pressed button may be missing from the new page. The focus then moves to the heading. */
function useFocusFallback(page: string) {
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    const { activeElement, body } = document;
    if (activeElement === null || activeElement === body) {
      heading.current?.focus({ preventScroll: true });
    }
  }, [page]);
  return heading;
}

interface QuestionProps {
  readonly question: Question;
  readonly reading: Reading;
}

function QuestionBox({ question, reading }: QuestionProps) {
  const given = reading.answers.get(reading.page);
  const chosen = given === undefined ? undefined : question.answers[given];
  const answers = useMemo(
    () => new Random(Math.random() * 2 ** 32).shuffled([...question.answers.entries()]),
    [question],
  );
  return (
    <fieldset class="question">
      <legend>{highlighted(question.ask, 0, PROPERTY)}</legend>
      {answers.map(([i, { text }]) => (
        <button
          type="button"
          key={text}
          aria-pressed={given === i}
          class={given === i ? (chosen?.isRight ? "right-answer" : "wrong-answer") : ""}
          onClick={() => answer(reading, i)}
        >
          {text}
        </button>
      ))}
      {chosen !== undefined && (
        <p role="status">
          <b>{chosen.isRight ? "✓ Right." : "✗ Wrong."}</b>{" "}
          {highlighted(chosen.because, 0, PROPERTY)}
        </p>
      )}
    </fieldset>
  );
}
