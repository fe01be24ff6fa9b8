/** CodeMirror, set up for TLA+. This part is a script of its own, which the page runs when it needs it. */
import {
  defaultKeymap,
  history,
  historyKeymap,
  insertNewlineKeepIndent,
} from "@codemirror/commands";
import { EditorState, StateEffect, StateField } from "@codemirror/state";
import { Decoration, EditorView, keymap, lineNumbers } from "@codemirror/view";
import { colouredParts } from "../book/colouring.ts";

export interface EditorOptions {
  readonly parent: HTMLElement;
  readonly text: string;
  readonly language: string;
  readonly label: string;
  /** The number that the first line is shown with. All numbers of lines count from there. */
  readonly firstLine: number;
  onChange(text: string): void;
  onCheck(): void;
}

export interface TextEditor {
  /** Replaces the text. The reader can undo that. */
  setText(text: string): void;
  /** Marks the line of a mistake; null for none. The next change removes the mark. */
  markLine(line: number | null): void;
  /** Scrolls the editor, but not the page, to a line. */
  showLine(line: number): void;
  destroy(): void;
}

const setMistake = StateEffect.define<number | null>();

const MISTAKE = Decoration.line({ class: "mistaken" });

const mistake = StateField.define({
  create: () => Decoration.none,
  update: (marks, { effects, docChanged }) => {
    // A number sets the mark, and null removes it. Undefined means that the update says nothing of
    // it.
    const at = effects.find((effect) => effect.is(setMistake))?.value;
    if (typeof at === "number") return Decoration.set(MISTAKE.range(at));
    return at === null || docChanged ? Decoration.none : marks;
  },
  provide: (field) => EditorView.decorations.from(field),
});

function colours(language: string) {
  return EditorView.decorations.compute(["doc"], ({ doc }) =>
    Decoration.set(
      colouredParts(doc.toString(), language).map(({ kind, start, end }) =>
        Decoration.mark({ class: kind }).range(start, end),
      ),
    ),
  );
}

export function createEditor(options: EditorOptions): TextEditor {
  const { parent, firstLine } = options;
  const check = (): boolean => {
    options.onCheck();
    return true;
  };
  // True during `setText`. That change is not the reader's, so it is not reported.
  let isReplacing = false;
  const view = new EditorView({
    parent,
    doc: options.text,
    extensions: [
      lineNumbers({ formatNumber: (line) => String(line + firstLine - 1) }),
      history(),
      // Tab keeps its usual meaning, so that the keyboard can leave the editor.
      keymap.of([
        { key: "Mod-Enter", run: check },
        { key: "Enter", run: insertNewlineKeepIndent },
        ...defaultKeymap,
        ...historyKeymap,
      ]),
      // The columns of bullets have a meaning, and the parser counts a tab like this.
      EditorState.tabSize.of(8),
      EditorView.lineWrapping,
      EditorView.contentAttributes.of({ "aria-label": options.label, tabindex: "0" }),
      EditorView.updateListener.of(({ docChanged, state }) => {
        if (docChanged && !isReplacing) options.onChange(state.doc.toString());
      }),
      colours(options.language),
      mistake,
    ],
  });
  const startOf = (line: number): number | null => {
    const own = line - firstLine + 1;
    return own >= 1 && own <= view.state.doc.lines ? view.state.doc.line(own).from : null;
  };
  return {
    setText: (text) => {
      if (text === view.state.doc.toString()) return;
      isReplacing = true;
      view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert: text } });
      isReplacing = false;
    },
    markLine: (line) => view.dispatch({ effects: setMistake.of(line && startOf(line)) }),
    showLine: (line) => {
      const start = startOf(line);
      if (start === null) return;
      view.requestMeasure({
        read: () => view.lineBlockAt(start).top - 2 * view.defaultLineHeight,
        write: (top) => view.scrollDOM.scrollTo({ top }),
      });
    },
    destroy: () => view.destroy(),
  };
}
