/** The steps that can happen next, and those that cannot, each with its false conjunct. */

import { useEffect, useRef, useState } from "preact/hooks";
import type { Option } from "../model/choices.ts";
import { MessageFaults, ServerFaults } from "./faults.tsx";
import { Why } from "./not-enabled.tsx";
import { type Moment, optionsAt, type Picked, store } from "./store.ts";
import { choiceWords } from "./words.ts";

interface Props extends Moment {
  readonly picked: Picked | null;
}

export function Options({ session, frame, picked }: Props) {
  const section = useRef<HTMLElement>(null);
  // Scroll the options of the clicked server or message into view.
  useEffect(() => {
    if (picked !== null) section.current?.scrollIntoView({ block: "nearest" });
  }, [picked]);
  if (frame.cluster === null) return null;
  const all = optionsAt(frame, session);
  const options = all.filter((option) => concerns(option, picked));
  const possible = options.filter(({ isAllowed, obstacle }) => isAllowed && obstacle === null);
  const others = options.filter((option) => !possible.includes(option));
  return (
    <section class="options" aria-label="Steps" ref={section}>
      <h2>
        {picked === null ? "What can happen next" : `What can happen next: ${pickedWords(picked)}`}
        {picked !== null && (
          <button type="button" class="small" onClick={() => store.set({ picked: null })}>
            {store.state.reading === null ? "show all" : "back to the text"}
          </button>
        )}
      </h2>
      {picked?.kind === "server" && <ServerFaults frame={frame} id={picked.id} />}
      {picked?.kind === "message" && <MessageFaults frame={frame} id={picked.id} />}
      {possible.length === 0 && (
        <p class="quiet">
          Nothing
          {frame.step?.divergence
            ? ": the spec and the code have diverged. Go back to continue."
            : "."}
        </p>
      )}
      <ul>
        {possible.map((option) => (
          <li key={JSON.stringify(option.choice)}>
            <OptionButton option={option} />
          </li>
        ))}
      </ul>
      {others.length > 0 && <ImpossibleSteps session={session} frame={frame} others={others} />}
    </section>
  );
}

interface ImpossibleStepsProps extends Moment {
  readonly others: readonly Option[];
}

/**
 * Finding the reasons is the slowest work on the page, so it is done only when the list is open.
 */
function ImpossibleSteps({ session, frame, others }: ImpossibleStepsProps) {
  const [isOpen, setOpen] = useState(false);
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>What cannot happen, and why ({others.length})</summary>
      {isOpen && (
        <ul class="others">
          {others.map((option) => (
            <li key={JSON.stringify(option.choice)}>
              <b>{option.choice.server}</b> <code>{option.choice.action}</code>{" "}
              {choiceWords(option.choice, option.message)}
              <Why session={session} frame={frame} option={option} />
            </li>
          ))}
        </ul>
      )}
    </details>
  );
}

function OptionButton({ option }: { readonly option: Option }) {
  const { choice, message } = option;
  return (
    <button
      type="button"
      data-action={choice.action}
      onClick={() => store.move({ kind: "step", choice })}
      onMouseEnter={() => highlight(choice.received, choice.server)}
      onMouseLeave={() => highlight(null, null)}
    >
      <b>{choice.server}</b> <code>{choice.action}</code> {choiceWords(choice, message)}
    </button>
  );
}

/**
 * Highlights the message and the server of a step on the stage, without rendering the page again.
 */
function highlight(message: string | null, server: string | null): void {
  for (const each of document.querySelectorAll(".stage .pointed")) each.classList.remove("pointed");
  if (message !== null) onStage(`[data-message="${message}"]`)?.classList.add("pointed");
  if (server !== null) onStage(`[data-server="${server}"]`)?.classList.add("pointed");
}

function onStage(selector: string): Element | null {
  return document.querySelector(`.stage ${selector}`);
}

function concerns({ choice }: Option, picked: Picked | null): boolean {
  if (picked === null) return true;
  return picked.kind === "server" ? choice.server === picked.id : choice.received === picked.id;
}

function pickedWords(picked: Picked): string {
  return picked.kind === "server" ? picked.id : `the message ${picked.id}`;
}
