/** Keeps the reader's work in the browser. Each task has its own, so a broken spec harms no other chapter. */
import { useEffect, useState } from "preact/hooks";
import { type Task, type Texts, textsFor } from "./tasks.ts";

/** The reader's changes to a task. */
export interface Work {
  /** Only the texts that differ from the book's. */
  readonly changed: Texts;
  /** False if the browser did not store them. */
  readonly isKept: boolean;
  change(texts: Texts): void;
}

const PREFIX = "lockstep book: ";

/** What the browser did not store. It lasts until the tab is closed. */
const unstored = new Map<string, Texts>();

const listeners = new Set<() => void>();

function read(task: Task): Texts {
  try {
    const stored = () => JSON.parse(localStorage.getItem(PREFIX + task.key) ?? "{}");
    return unstored.get(task.key) ?? textsFor(task, stored());
  } catch {
    return {};
  }
}

function write(task: Task, texts: Texts): void {
  const changed = textsFor(task, { ...read(task), ...texts });
  try {
    localStorage.setItem(PREFIX + task.key, JSON.stringify(changed));
    unstored.delete(task.key);
  } catch {
    unstored.set(task.key, changed);
  }
  for (const listener of listeners) listener();
}

/** The saved work. It follows changes in other places of the page, and in other tabs. */
export function useSavedWork(task: Task): Work {
  const [, setChanges] = useState(0);
  useEffect(() => {
    const listener = () => setChanges((count) => count + 1);
    listeners.add(listener);
    window.addEventListener("storage", listener);
    return () => {
      listeners.delete(listener);
      window.removeEventListener("storage", listener);
    };
  }, []);
  return {
    changed: read(task),
    isKept: !unstored.has(task.key),
    change: (texts) => write(task, texts),
  };
}
