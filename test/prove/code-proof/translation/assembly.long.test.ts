/** The long cases of assembly.costly.test.ts. */
import { expect, test } from "vitest";
import { inAction, RULES } from "./assembly.edits.ts";
import { beforeCall, CHANGES, isRefuted } from "./assembly.setup.ts";

test.each(CHANGES)("an action that changes %s is noticed", async (_, change, name) => {
  const obligation = new RegExp(`^${name}( only.*)?$`);
  expect(await isRefuted("sendTimeoutNow", obligation, [inAction(change)])).toBe(true);
});

test.each(CHANGES)("a step function that changes %s is noticed", async (_, change, name) => {
  const obligation = new RegExp(`^${name}.* outside of an action`);
  expect(await isRefuted("handOver", obligation, [beforeCall(change)])).toBe(true);
});

test.each(RULES)("%s is noticed", async (_, target, obligation, ...edits) => {
  expect(await isRefuted(target, obligation, edits)).toBe(true);
});

test("no obligation of the right code is refuted", async () => {
  expect(await isRefuted("handOver", /./, [])).toBe(false);
});
