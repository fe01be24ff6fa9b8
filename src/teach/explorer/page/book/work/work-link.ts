/** The part of an address that carries a reader's work. */
import { type Task, type Texts, textsFor } from "./tasks.ts";

/** As `#work=…`, with JSON in base64 for URLs. */
export function workAddress({ key }: Task, changed: Texts): string {
  const bytes = new TextEncoder().encode(JSON.stringify([key, changed]));
  const letters = Array.from(bytes, (byte) => String.fromCharCode(byte)).join("");
  return `#work=${btoa(letters).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "")}`;
}

/** Reads what follows `#work=`. Null if it is damaged, or names no task of this book. */
export function workOfLink(data: string, tasks: readonly Task[]) {
  try {
    const letters = atob(data.replaceAll("-", "+").replaceAll("_", "/"));
    const bytes = Uint8Array.from(letters, (letter) => letter.charCodeAt(0));
    const [key, texts] = JSON.parse(new TextDecoder().decode(bytes));
    const task = tasks.find((each) => each.key === key);
    return task === undefined ? null : { task, changed: textsFor(task, texts) };
  } catch {
    return null;
  }
}
