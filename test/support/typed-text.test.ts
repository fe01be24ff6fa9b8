import { expect, test } from "vitest";
import { decodeText, parseTypedJson } from "../../src/support/typed-text.ts";

test("a byte-order mark names the encoding, and is dropped", () => {
  const encode = (encoding: BufferEncoding) => Buffer.from('\ufeff{"é":1}\r\n', encoding);
  for (const bytes of [encode("utf8"), encode("utf16le"), encode("utf16le").swap16()])
    expect(parseTypedJson(decodeText(bytes))).toEqual({ é: 1 });
});

test.for([
  ['{"a":[\n"],",\n]}', "line 2: remove the comma before ]"],
  ['{"a":-1.5e3\n"b":2}', 'line 2: "b":2} is unexpected'],
  ["{\n\n// why\n}", "line 3: remove the comment"],
  ['{"a":{},\r\n"b":"C:\\data"}', 'line 2: "C:\\data"} is unexpected'],
  ['{"a":[\ntrue\n\n', "line 2: the text ends too early"],
  ["[".repeat(100_000), "line 1: [[[["],
  ["{}\n{}", "line 2: {} is unexpected"],
] as const)("mistake %# has a line and a cause", ([text, message]) => {
  expect(() => parseTypedJson(text)).toThrow(message);
});
