import { expect, test } from "vitest";
import { readDocument } from "../../docs/documents.ts";
import { readBlock } from "../packages/user.ts";

test.for([
  ["go", "test/loggers/chaos/hashicorp/chaos_test.go"],
  ["rust", "test/loggers/chaos/openraft.rs"],
  ["java", "test/peers/ratis/RatisChaos.java"],
] as const)(
  "the page's test in %s has at most 25 lines, and a long test runs it",
  ([language, file]) => {
    const lines = readBlock(`loggers/${language}.md`, language, "## The chaos test");
    expect(readDocument(file)).toContain(lines.join("\n"));
    expect(lines.filter((line) => line !== "").length).toBeLessThanOrEqual(25);
  },
);
