/** Code that the reader can edit. The editor is loaded when this comes into view. */
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { createEditor, EditorOptions, TextEditor } from "../../lazy/editor.ts";
import { loadPart } from "../../lazy/load.ts";
import { Code } from "../code.tsx";

interface Props extends Omit<EditorOptions, "parent"> {
  /** The line with a mistake. Each check gives a new object. */
  readonly mistake: { readonly line: number } | null;
  readonly opensAtLine?: number | undefined;
}

/** tools/build/page.ts gives the editor's script this name. */
declare const lockstepEditor: { createEditor: typeof createEditor } | undefined;

async function loadEditor(): Promise<typeof createEditor> {
  const code = await loadPart("editor");
  if (typeof lockstepEditor === "undefined") {
    document.head.append(Object.assign(document.createElement("script"), { textContent: code }));
  }
  if (typeof lockstepEditor === "undefined") throw new Error("The editor did not start.");
  return lockstepEditor.createEditor;
}

export function Editor(props: Props) {
  const { text, language, firstLine, mistake, opensAtLine } = props;
  const whole = useRef<HTMLDivElement>(null);
  const parent = useRef<HTMLDivElement>(null);
  // The editor is made once, and loads late. Through this ref it gets the props of the latest
  // render.
  const latest = useRef(props);
  latest.current = props;
  const [editor, setEditor] = useState<TextEditor | null>(null);
  const [error, setError] = useState<Error | null>(null);
  const open = (create: typeof createEditor): void => {
    if (parent.current === null) return;
    const onChange = (changed: string) => latest.current.onChange(changed);
    const onCheck = () => latest.current.onCheck();
    const opened = create({ ...latest.current, parent: parent.current, onChange, onCheck });
    if (opensAtLine !== undefined) opened.showLine(opensAtLine);
    setEditor(opened);
  };
  useEffect(() => {
    // "Try again" clears the error, which runs this effect again.
    if (error !== null) return undefined;
    const observer = new IntersectionObserver((entries) => {
      if (!entries.some(({ isIntersecting }) => isIntersecting)) return;
      observer.disconnect();
      loadEditor().then(open, setError);
    });
    if (whole.current !== null) observer.observe(whole.current);
    return () => observer.disconnect();
  }, [error]);
  useEffect(() => () => editor?.destroy(), [editor]);
  // At once: a later effect could bring back a text from before the reader's last key.
  useLayoutEffect(() => editor?.setText(text), [editor, text]);
  useLayoutEffect(() => {
    editor?.markLine(mistake?.line ?? null);
    if (mistake !== null) editor?.showLine(mistake.line);
  }, [editor, mistake]);
  return (
    <div class="editor code" ref={whole}>
      <div ref={parent} />
      {editor === null && <Code text={text} language={language} firstLine={firstLine} />}
      {error !== null && (
        <p class="banner note" role="alert">
          {error.message}{" "}
          <button type="button" onClick={() => setError(null)}>
            Try again
          </button>
        </p>
      )}
    </div>
  );
}
