/** The texts of spec and code that the page was built with, ready to look things up in. */
import given from "lockstep:sources";
import { definitionsOf, type Sources } from "../model/sources.ts";

export const sources = given as Sources;

export const definitions = definitionsOf(sources.spec);

/** The pages of the manual. Each has a blob address, so that its link works without a network. */
export const manual = sources.manual.map((text) => ({
  title: text.slice(2, text.indexOf("\n")),
  address: URL.createObjectURL(new Blob([text], { type: "text/plain;charset=utf-8" })),
}));

/** The description of a rule; undefined if there is no such rule. */
export function ruleNamed(name: string | undefined) {
  return sources.rules.find((rule) => rule.name === name);
}
