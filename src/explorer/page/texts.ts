/** The texts of spec and code that the page was built with, ready to look things up in. */
import given from "lockstep:sources";
import { definitionsOf, type Excerpt, functionOf, type Sources } from "../model/sources.ts";

export const sources = given as Sources;

export const definitions = definitionsOf(sources.spec);

/**
 * The pages of the manual, each under an address within this page: it works wherever the page was
 * opened from, also without a network.
 */
export const manual = sources.manual.map((text) => ({
  title: text.slice(2, text.indexOf("\n")),
  address: URL.createObjectURL(new Blob([text], { type: "text/plain;charset=utf-8" })),
}));

const functions = new Map<string, Omit<Excerpt, "comment"> | null>();

/** The function of the implementation that is an action of the spec. */
export function coreFunction(action: string): Omit<Excerpt, "comment"> | null {
  const known = functions.get(action);
  if (known !== undefined) return known;
  const found = functionOf(action, sources.core);
  functions.set(action, found);
  return found;
}
