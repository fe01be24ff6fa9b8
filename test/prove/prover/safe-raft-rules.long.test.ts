import { expect, test } from "vitest";
import { prove } from "../../../src/prove/prover/prove.ts";
import { CLIENT_RULES } from "../../spec/client-rules.ts";
import { LOST } from "./safe-raft-rules.setup.ts";
import { treeOf, Z3 } from "./tools.ts";

async function isLostWithout(rule: string, obligation: string): Promise<void> {
  const tree = await treeOf("SafeRaft");
  const options = { ...Z3, attempts: 2, only: new RegExp(`^${obligation}$`) };
  expect((await prove(tree, options)).notProved).toEqual([]);
  const { notProved } = await prove(tree, { ...options, forgotten: rule });
  expect(notProved.map(({ lemma, action }) => `${lemma}:${action}`)).toEqual([obligation]);
}

test.each(Object.entries(LOST))("without %s, SafeRaft loses %s", isLostWithout);

test.each(Object.entries(CLIENT_RULES))(
  "without %s, SafeClients loses an obligation",
  (rule, { lost }) => isLostWithout(rule, lost),
);
