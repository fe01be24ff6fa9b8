/** Lets the user drop files and folders anywhere on the page. */
import { hasTraceExtension } from "../../../../trace-check/browser.ts";
import { droppedSources } from "./dropped.ts";
import { openWhenRead } from "./files.ts";

export function acceptDrops(): void {
  const root = document.documentElement;
  root.addEventListener("dragover", (event) => {
    // Text may be dragged within the editor.
    if (!event.dataTransfer?.types.includes("Files")) return;
    event.preventDefault();
    root.classList.add("dropping");
  });
  root.addEventListener("dragleave", (event) => {
    if (event.relatedTarget === null) root.classList.remove("dropping");
  });
  // Before an editor sees it, so that a file is either inserted there or opened, and never both.
  root.addEventListener("drop", takeDrop, { capture: true });
}

function takeDrop(event: DragEvent): void {
  document.documentElement.classList.remove("dropping");
  if (isForEditor(event)) return;
  event.preventDefault();
  event.stopPropagation();
  if (event.dataTransfer?.files.length) void openWhenRead(droppedSources(event.dataTransfer));
}

/** An editor inserts what is dropped on its text, unless that is a trace. */
function isForEditor({ target, dataTransfer }: DragEvent): boolean {
  const isOnText = target instanceof Element && target.closest(".cm-content") !== null;
  return isOnText && ![...(dataTransfer?.files ?? [])].some(({ name }) => hasTraceExtension(name));
}
