/** A button for each property. It turns red at the step that violates the property. */

import { useState } from "preact/hooks";
import { text } from "../../../tla/engine/generated/explained-raft.ts";
import { showsProperty } from "./introduced.ts";
import { classes } from "./parts.tsx";
import type { PageState } from "./store.ts";
import { store } from "./store.ts";
import { spaced } from "./words.ts";

/** The properties of the paper's Figure 3. They come first, and the others are collapsed. */
export const FIGURE_3 = [
  "ElectionSafety",
  "LeaderAppendOnly",
  "LogMatching",
  "LeaderCompleteness",
  "StateMachineSafety",
];

export function PropertyBar({ page }: { readonly page: PageState }) {
  const { path, position } = page.session;
  const violated = path.violatedAt(position);
  const others = Object.keys(text.properties).filter((name) => !FIGURE_3.includes(name));
  const [isOpen, setOpen] = useState(false);
  const isSelected = (name: string): boolean => page.tab === "properties" && page.property === name;
  const shown = others.filter((name) => isOpen || violated.has(name) || isSelected(name));
  const hidden = others.length - shown.length;
  const main = FIGURE_3.filter((name) => violated.has(name) || showsProperty(page, name));
  if (main.length + shown.length === 0) return null;
  return (
    <nav class="property-bar" aria-label="Properties">
      {[...main, ...shown].map((name) => (
        <button
          type="button"
          key={name}
          class={classes("property-button", {
            violated: violated.has(name),
            "main-property": FIGURE_3.includes(name),
          })}
          data-property={name}
          data-violated={violated.get(name) ?? ""}
          aria-pressed={isSelected(name)}
          onClick={() => store.set({ tab: "properties", property: name })}
        >
          <i aria-hidden="true">{violated.has(name) ? "✗" : "●"}</i>
          {spaced(name)}
          <span class="hidden">
            {violated.has(name) ? ` is violated at step ${violated.get(name)}` : " holds"}
          </span>
        </button>
      ))}
      {main.length === FIGURE_3.length && (
        <button
          type="button"
          class="property-button"
          aria-expanded={isOpen}
          onClick={() => setOpen(!isOpen)}
        >
          {isOpen ? (
            "fewer"
          ) : (
            <>
              <i aria-hidden="true">●</i>
              {hidden === 1 ? "1 more, which holds" : `${hidden} more, all hold`}
            </>
          )}
        </button>
      )}
    </nav>
  );
}
