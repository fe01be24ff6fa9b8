import { expect, onTestFinished, test, vi } from "vitest";
import { keepValidOptions } from "../../src/server/call-options.ts";
import { READ_SETTINGS } from "../../src/server/client/client-options.ts";
import { POSITIVE_INTEGER } from "../../src/server/settings/settings.ts";

test("a call gets only its valid options, and warns of the others", () => {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const { signal } = new AbortController();
  const settings = { ...READ_SETTINGS, timeout: POSITIVE_INTEGER, patience: POSITIVE_INTEGER };
  const given = { signal, timeout: "60000", patience: 5, unknown: 1 };
  expect(keepValidOptions("call", given, settings)).toEqual({ signal, patience: 5 });
  expect(warn).toHaveBeenCalledOnce();
});
