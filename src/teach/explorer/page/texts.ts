/** The texts of spec and code that the page was built with, ready to look things up in. */
import given from "lockstep:sources";
import { definitionsOf, type Sources } from "../model/sources.ts";

export const sources = given as Sources;

export const definitions = definitionsOf(sources.spec);

/** The description of a rule; undefined if there is no such rule. */
export function ruleNamed(name: string | undefined) {
  return sources.rules.find((rule) => rule.name === name);
}
