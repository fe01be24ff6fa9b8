/** Shows Markdown. A command that the page can run gets a workbench, and so does an excerpt of its spec. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { openFiles } from "../files.ts";
import type { Files } from "../lazy/load.ts";
import { Code } from "./code.tsx";
import { ELECTIONS_FIGURE, Elections } from "./elections.tsx";
import { Figure } from "./figure.tsx";
import { addressOf, isOfManual, packagePathOf, pathFromBook } from "./links.ts";
import { anchorOf, type Block, spansOf } from "./markdown.ts";
import { findCommand, findHidden, reveal } from "./results.ts";
import { type Task, taskOfCommand } from "./work/tasks.ts";
import { OwnWorkbench } from "./work/workbench.tsx";

interface Props {
  readonly blocks: readonly Block[];
  readonly file: string;
  readonly files: Files;
  /** The heading that the address names. */
  readonly heading: string | null;
}

export function Blocks({ blocks, file, files, heading }: Props) {
  const tasks = blocks.map((block) =>
    block.kind === "code" && !isOfManual(file) ? taskOfCommand(block.text, file, files) : null,
  );
  const keys = blocks.map((block, index) => {
    const command = isOfManual(file) ? null : findCommand(block);
    return command === null ? null : (tasks[index]?.key ?? command);
  });
  const hidden = findHidden(blocks, keys, heading);
  const hiddenKey = keys[hidden] ?? null;
  const shown = hiddenKey === null ? blocks : blocks.slice(0, hidden + 1);
  const views = shown.map((whole, index) => {
    if (whole.kind !== "code")
      return <BlockView key={index} block={whole} file={file} files={files} />;
    const block = index === hidden ? { ...whole, text: findCommand(whole) ?? "" } : whole;
    const task = tasks[index];
    if (task) {
      return (
        <div key={index} class="runnable">
          {task.exercise === undefined && <Code {...block} />}
          <OwnWorkbench task={task} />
        </div>
      );
    }
    // A command that checks a trace which the page has.
    const traced = /^\$ npx lockstep check (?:.* )?(\S+\.ndjson)$/m.exec(block.text)?.[1] ?? "";
    const trace = traced && files[pathFromBook(packagePathOf(traced, "specs/"))];
    if (trace) return <TraceCommand key={index} code={block} path={traced} trace={trace} />;
    // The line above an excerpt links to its file. The next command with that file checks it, or
    // else the nearest one above.
    const above = blocks[index - 1];
    const label = above?.kind === "paragraph" ? above.text : "";
    const spec = /^\[[^\]]+\]\(specs\/([\w.]+)\)$/.exec(label)?.[1] ?? "";
    const nearest = [...tasks.slice(index), ...tasks.slice(0, index).reverse()];
    const checkingTask = nearest.find((each) => each?.given[spec] !== undefined);
    if (!checkingTask) return <Code key={index} {...block} />;
    return <Excerpt key={index} {...block} spec={spec} task={checkingTask} />;
  });
  return (
    <>
      {views}
      {hiddenKey !== null && (
        <p class="hidden-result on-screen">
          What will this check find? The result and the rest of the page are hidden until it has
          run.{" "}
          <button type="button" onClick={() => reveal(hiddenKey)}>
            Show the result
          </button>
        </p>
      )}
    </>
  );
}

interface TraceProps {
  readonly code: { readonly text: string; readonly language: string };
  readonly path: string;
  readonly trace: string;
}

/** A command that checks a trace. The page opens that trace as if it had been dropped. */
function TraceCommand({ code, path, trace }: TraceProps) {
  const open = () => {
    reveal(code.text.replace(/\n.*/s, ""));
    return openFiles([new File([trace], path.replace(/.*\//, ""))]);
  };
  return (
    <div class="runnable">
      <Code {...code} />
      <p class="workbench">
        <button type="button" class="primary" onClick={open}>
          Step through this trace
        </button>
      </p>
    </div>
  );
}

interface ExcerptProps {
  readonly text: string;
  readonly language: string;
  readonly spec: string;
  readonly task: Task;
}

function Excerpt({ text, language, spec, task }: ExcerptProps) {
  const [isEdited, setEdited] = useState(false);
  const lines = task.given[spec]?.split("\n").map((line) => line.trim()) ?? [];
  const line = lines.indexOf(text.split("\n", 1)[0]?.trim() ?? "") + 1;
  return (
    <div class="excerpt">
      <button type="button" class="small" onClick={() => setEdited(!isEdited)}>
        {isEdited ? "Back to the excerpt" : "Edit here"}
      </button>
      {isEdited ? (
        <OwnWorkbench task={task} opensAt={{ file: spec, line }} />
      ) : (
        <Code text={text} language={language} />
      )}
    </div>
  );
}

interface BlockProps extends Pick<Props, "file" | "files"> {
  readonly block: Exclude<Block, { kind: "code" }>;
}

function BlockView({ block, file, files }: BlockProps) {
  const line = (text: string) => <Line text={text} file={file} />;
  switch (block.kind) {
    case "heading": {
      const Heading = (["h1", "h2"] as const)[block.level - 1] ?? "h3";
      return <Heading id={anchorOf(block.text)}>{line(block.text)}</Heading>;
    }
    case "paragraph":
      if (block.text.startsWith("> ")) return <blockquote>{line(block.text.slice(2))}</blockquote>;
      return <p>{line(block.text)}</p>;
    case "figure": {
      if (block.file === ELECTIONS_FIGURE) return <Elections caption={block.caption} />;
      // The README has a screenshot of this page, which its reader does not need.
      if (block.file.endsWith("book.png")) return null;
      const svg = files[pathFromBook(packagePathOf(block.file, file))] ?? "";
      return <Figure svg={svg} caption={block.caption} />;
    }
    case "list": {
      const items = block.items.map((item) => <li key={item}>{line(item)}</li>);
      return block.start === null ? <ul>{items}</ul> : <ol start={block.start}>{items}</ol>;
    }
    case "table":
      return <Table rows={block.rows} file={file} />;
  }
}

interface TableProps {
  readonly rows: readonly (readonly string[])[];
  readonly file: string;
}

function Table({ rows, file }: TableProps) {
  const [heads = []] = rows;
  const columns = heads.map((head) => readPlain(head) || undefined);
  const frame = useRef<HTMLDivElement>(null);
  // On a phone, the style sheet stacks a wide table. Two columns are wide if their words do not fit.
  useLayoutEffect(() => {
    const table = frame.current;
    table?.classList.toggle("wide", heads.length > 2);
    if (table && table.scrollWidth > table.clientWidth) table.classList.add("wide");
  }, [rows, window.innerWidth]);
  return (
    <div class="table" ref={frame} tabindex={0} role="group" aria-label="Table">
      <table>
        <tbody>
          {rows.map((cells, row) => (
            <tr key={row}>
              {cells.map((cell, column) => {
                const Cell = row === 0 && cell !== "" ? "th" : "td";
                return (
                  <Cell key={column} data-column={columns[column]}>
                    <Line text={cell} file={file} />
                  </Cell>
                );
              })}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function readPlain(line: string): string {
  return spansOf(line)
    .map(({ text }) => text.replaceAll("`", ""))
    .join("");
}

function Line({ text: line, file }: { readonly text: string; readonly file: string }) {
  const parts = spansOf(line).map((span, index) => {
    if (span.kind === "text") return span.text;
    if (span.kind === "code") return <code key={index}>{span.text}</code>;
    const content = <Line text={span.text} file={file} />;
    if (span.kind === "emphasis") return <em key={index}>{content}</em>;
    if (span.kind !== "link") return <strong key={index}>{content}</strong>;
    const address = addressOf(span.target, file);
    if (address !== null) {
      return (
        <a key={index} href={address}>
          {content}
        </a>
      );
    }
    const path = packagePathOf(span.target, file);
    if (span.text.includes(path)) return content;
    return (
      <span key={index}>
        {content} (<code>{path}</code>)
      </span>
    );
  });
  return <>{parts}</>;
}
