/** The translation is trusted, so TLC must agree with it: on all successors, and on every lemma. */
import { test } from "vitest";
import { Command, compare } from "./against-tlc.setup.ts";

test("TLC agrees with the translation on every branch of Raft", async () => {
  await compare("Raft", [{ Command }]);
});
