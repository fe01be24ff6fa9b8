/** Small parts that several panels have. */
import type { ComponentChildren } from "preact";
import type { Excerpt } from "../model/sources.ts";

/** The classes of an element: those whose value is true. */
export function classes(always: string, sometimes: Readonly<Record<string, boolean>>): string {
  return [always, ...Object.keys(sometimes).filter((name) => sometimes[name])].join(" ");
}

/** The style that gives an element the colour of a term. */
export function termColour(term: number) {
  return { "--term": `var(--t${term % 8})` };
}

interface SourceProps {
  readonly title: string;
  readonly excerpt: Pick<Excerpt, "where" | "line">;
  readonly children: ComponentChildren;
}

/** An excerpt of the spec or the code, under its title and its location. */
export function Source({ title, excerpt, children }: SourceProps) {
  return (
    <section class="source" aria-label={title}>
      <h3>
        {title} <span>{`${excerpt.where}:${excerpt.line}`}</span>
      </h3>
      {children}
    </section>
  );
}

interface GlossaryProps {
  readonly as: "kbd" | "code";
  readonly signs: readonly (readonly [sign: string, means: string])[];
}

/** Keys or signs, each with its meaning. */
export function Glossary({ as: Sign, signs }: GlossaryProps) {
  return (
    <dl class="keys">
      {signs.map(([sign, means]) => (
        <div key={sign}>
          <dt>
            <Sign>{sign}</Sign>
          </dt>
          <dd>{means}</dd>
        </div>
      ))}
    </dl>
  );
}
