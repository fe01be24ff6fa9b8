/** Fits the words of a failure to one student. */
import type { Story } from "../../fuzz/adapter/story.ts";
import type { Language } from "./languages.ts";

/**
 * Spells the names in braces as the student's language does.
 *
 * @param hasHints whether the failure says how to correct it
 */
export function forStudent(story: Story, { spell }: Language, hasHints: boolean): Story {
  const { advice, firstWrongStep: step, ...rest } = story;
  // Only the lab's own failures have advice. Other texts may quote the student's braces.
  const spelled = (text: string) =>
    advice === undefined ? text : text.replace(/\{(\w+)\}/g, (_, name) => spell(name));
  return {
    ...rest,
    explanation: spelled(story.explanation),
    ...(advice !== undefined && hasHints && { advice: spelled(advice) }),
    // The lab has no option --allow.
    firstWrongStep: step && { ...step, allow: null, instead: hasHints ? step.instead : "" },
  };
}
