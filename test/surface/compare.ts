/** The differences between two surfaces that old input can meet. */
import { listCodeWords, type Surface } from "./surface.ts";

export interface Difference {
  readonly subject: string;
  readonly removed: readonly string[];
  readonly added: readonly string[];
}

const MEMBER = /^(?:readonly )?(\w+)\??[:(<]/;
const OPTIONAL_MEMBER = /^(readonly )?\w+\?/;

/** All that was removed or changed, and those additions that can break a use. */
export function compareSurfaces(before: Surface, now: Surface): readonly Difference[] {
  const inputs = listInputTypes(before);
  const mayBreak = (subject: string, fact: string) => {
    if (!subject.startsWith("type ") || !(subject in before)) return false;
    return fact.startsWith("function ") || (inputs.has(subject) && !OPTIONAL_MEMBER.test(fact));
  };

  return Object.keys({ ...before, ...now }).flatMap((subject) => {
    const [old, current] = [before[subject] ?? [], now[subject] ?? []];
    const removed = old.filter((fact) => !current.includes(fact));
    const added = current.filter((fact) => !old.includes(fact));
    const counts = removed.length > 0 || added.some((fact) => mayBreak(subject, fact));
    return counts ? { subject, removed, added } : [];
  });
}

/** The subject, and its facts as in a diff. */
export function describeDifference({ subject, removed, added }: Difference): string {
  return [subject, ...removed.map((it) => `  - ${it}`), ...added.map((it) => `  + ${it}`)].join(
    "\n",
  );
}

/** Whether the notes have in backticks the name of the subject, or that of each changed member. */
export function isNamed({ subject, removed, added }: Difference, notes: string): boolean {
  const words = listCodeWords(notes);
  const name = subject.split(/[ /]/).at(-1);
  const members = [...removed, ...added].map((fact) => MEMBER.exec(fact)?.[1]);
  const has = (word?: string) => word !== undefined && words.has(word);
  return has(name) || (members.length > 0 && members.every(has));
}

/** The types whose values a user writes: those that a parameter leads to. We make a class's values. */
function listInputTypes(surface: Surface): ReadonlySet<string> {
  const types = Object.keys(surface).filter((it) => it.startsWith("type "));
  const readCode = (type: string) => surface[type]?.join(" ") ?? "";
  const isCallable = (type: string) => /^(abstract|class|function|const) /.test(readCode(type));
  const plain = types.filter((it) => !isCallable(it));
  const listNamed = (code: string) => {
    const words = new Set(code.match(/\w+/g));
    return plain.filter((it) => words.has(it.slice(it.lastIndexOf(" ") + 1)));
  };

  const parameters = types
    .filter(isCallable)
    .map((it) => readCode(it).match(/\(([^()]|\([^()]*\))*\)/g));
  const inputs = new Set(listNamed(parameters.join()));
  for (const type of inputs) for (const named of listNamed(readCode(type))) inputs.add(named);
  return inputs;
}
