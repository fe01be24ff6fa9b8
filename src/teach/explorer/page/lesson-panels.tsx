/** The lessons to choose from, and the page of the one that is read now. */

import { useEffect, useMemo, useRef } from "preact/hooks";
import { text } from "../../../tla/engine/generated/explained-raft.ts";
import { CHAPTERS, LESSONS } from "../lessons/index.ts";
import type { Question } from "../lessons/lesson.ts";
import { frameOf } from "../model/session.ts";
import { showsControl } from "./introduced.ts";
import { answer, goOn, isAlone, isOnTheWay, readLesson, turnTo } from "./lessons.ts";
import { highlighted } from "./marked-text.tsx";
import { Options } from "./options.tsx";
import { playCounterexample } from "./play.ts";
import { shuffled } from "./shuffled.ts";
import { type PageState, type Reading, store } from "./store.ts";
import { manual } from "./texts.ts";
import { spaced, stepSentence } from "./words.ts";

/** Names such as Election Safety, which would read as words of the sentence. */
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

/** What there is to see, and a question. */
export function LessonCard({ page, reading }: Props) {
  const heading = useFocusThatIsLost(`${reading.lesson.id} ${reading.page}`);
  const { lesson } = reading;
  const current = lesson.pages[reading.page];
  if (current === undefined) return null;
  const { question, counterexample } = current;
  const isLast = reading.page === lesson.pages.length - 1;
  const place = reading.places[reading.page] ?? 0;
  const next = LESSONS[LESSONS.indexOf(lesson) + 1];
  const plays = isOnTheWay(page);
  const isAway = page.session.path !== reading.session.path;
  // The text of a first page stays while its steps play.
  const showsStep = isAway || (plays && reading.page > 0);
  const isText = !showsStep && page.picked === null;
  const isAsked = question !== undefined && !reading.answers.has(reading.page);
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
      {showsStep && <OnTheWay page={page} />}
      {isText && <p class="prose">{highlighted(current.text, 0, PROPERTY)}</p>}
      {isText && current.hasManual && <Manual />}
      {isText && counterexample !== undefined && (
        <p>
          <button type="button" onClick={() => playCounterexample(counterexample)}>
            See it go wrong
          </button>
        </p>
      )}
      {isAway && <Away page={page} reading={reading} />}
      {!plays && !isAway && page.session.position !== place && (
        <p class="quiet">
          This page is about step {place}.{" "}
          <button type="button" class="small" onClick={() => turnTo(reading.page)}>
            go there
          </button>
        </p>
      )}
      {question !== undefined && isText && <QuestionBox question={question} reading={reading} />}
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
          <button type="button" class="primary" onClick={goOn} title="Shift + right arrow">
            {plays ? "skip the steps →" : isAsked ? "skip the question →" : "go on →"}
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
            aria-pressed={!isAlone(page)}
            onClick={() => store.set({ showsSource: isAlone(page), tab: "step" })}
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
      {manual.map(({ title, address }) => (
        <li key={title}>
          <a href={address} target="_blank" rel="noreferrer">
            {title}
          </a>
        </li>
      ))}
    </ul>
  );
}

/** In place of a page's text, at steps of which it does not speak: what happens. */
function OnTheWay({ page }: { readonly page: PageState }) {
  const { session, arriving } = page;
  const { path, position } = session;
  // A message that moves is of the step that comes.
  const frame = path.at(arriving === null ? position : position + 1);
  return <p class="prose">{stepSentence(frame)}</p>;
}

/** Away from the steps of the lesson: what is violated there, and the way back. */
function Away({ page, reading }: Props) {
  const { path, position } = page.session;
  const violated = [...path.fallenAt(position).keys()].map(spaced);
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

/**
 * The button that was pressed may be gone from the new page, and the focus with it: then the keyboard
 * goes on at the heading.
 */
function useFocusThatIsLost(page: string) {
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
  const answers = useMemo(() => shuffled([...question.answers.entries()]), [question]);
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
