/** The verdicts of traces: a row for each opened one, and the headline and the questions of one. */
import { counted } from "../../../support/counted.ts";
import type { Answers, OpenedRow, OpenQuestion } from "../model/opened.ts";
import { answerQuestion, chooseRow } from "./files.ts";
import type { Headline, Opened } from "./store.ts";

/** Nothing for a single trace, whose headline says as much. */
export function TraceRows({ opened }: { readonly opened: Opened }) {
  const { rows, chosen } = opened;
  if (rows.length < 2) return null;
  const counts = [...Map.groupBy(rows, ({ verdict }) => verdict)].map(
    ([verdict, { length }]) => `${length} ${verdict.toLowerCase()}`,
  );
  return (
    <nav class="trace-rows" aria-label="The opened traces">
      <p>
        {counted(rows.length, "trace")}: {counts.join(", ")}
      </p>
      <ul>
        {rows.map(({ name, verdict, cause }, position) => (
          <li key={position}>
            <button
              type="button"
              data-verdict={verdict}
              aria-pressed={position === chosen}
              onClick={() => chooseRow(opened, position)}
            >
              <strong>{verdict}</strong> <b>{name}</b> <span>{cause}</span>
            </button>
          </li>
        ))}
      </ul>
    </nav>
  );
}

/** The name of a trace, in the colour of its verdict. */
export function Banner({ name, note, verdict }: Omit<Headline, "isEmbedded">) {
  // The note of these has the verdict, and says what it rests on.
  const isInNote = verdict === "PASSED" || verdict === "UNCERTIFIED";
  return (
    <p class="banner" data-verdict={verdict}>
      {!isInNote && <strong>{verdict} </strong>}
      <b>{name}</b> {note}
    </p>
  );
}

/** What the chosen trace still asks, and what the user has answered. */
export function Questions({ opened }: { readonly opened: Opened }) {
  const { questions, answers } = opened.rows[opened.chosen] as OpenedRow;
  const given = writeOptions(answers);
  if (questions.length === 0 && given === "") return null;
  return (
    <section class="questions" aria-label="Questions">
      {given !== "" && (
        <p>
          Checked with <code>{given}</code>.{" "}
          <button type="button" class="small" onClick={() => answerQuestion(opened, {})}>
            Take it back
          </button>
        </p>
      )}
      {questions.map((question, position) => (
        <Question key={position} opened={opened} question={question} />
      ))}
    </section>
  );
}

interface QuestionProps {
  readonly opened: Opened;
  readonly question: OpenQuestion;
}

/** With the labels of the command's report. */
function Question({ opened, question }: QuestionProps) {
  const { file, line, field, message, problem, logged, atStake, remedy } = question;
  const { answer, command, repeats } = question;
  const what = problem === undefined ? message : `${field && `${field}: `}${problem}.`;
  const parts = {
    where: line > 0 && `${file}:${line}`,
    what: field === "" ? what.replace(/^this /, "This ") : what,
    line: logged && <code>{logged}</code>,
    "at stake": atStake,
    "to do": remedy?.replace(/(?<![.?])$/, "."),
    "then run": !answer && !repeats && command && <code>{command}</code>,
    answer: answer && (
      <button type="button" class="primary" onClick={() => answerQuestion(opened, answer)}>
        Check with <code>{writeOptions(answer)}</code>
      </button>
    ),
  };
  return (
    <dl class="why-not">
      {Object.entries(parts).map(
        ([label, text]) =>
          text && (
            <div key={label}>
              <dt>{label}</dt>
              <dd>{text}</dd>
            </div>
          ),
      )}
    </dl>
  );
}

function writeOptions({ lateStart, read = [] }: Answers): string {
  return [...(lateStart ? ["--late-start"] : []), ...read.map((it) => `--read ${it}`)].join(" ");
}
