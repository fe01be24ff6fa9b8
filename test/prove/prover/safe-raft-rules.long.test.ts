import { expect, test } from "vitest";
import { DEFAULT_ATTEMPTS } from "../../../src/prove/prover/discharge.ts";
import { prove } from "../../../src/prove/prover/prove.ts";
import { thin } from "../../sample.ts";
import { CLIENT_RULES } from "../../spec/client-rules.ts";
import { LOST } from "./safe-raft-rules.setup.ts";
import { treeOf, Z3 } from "./tools.ts";

/** A search that fails takes long, so it gets only the attempts that are enough with the rule. */
async function isLostWithout(rule: string, obligation: string): Promise<void> {
  const tree = await treeOf("SafeRaft");
  for (const attempts of [2, 8, DEFAULT_ATTEMPTS]) {
    const options = { ...Z3, attempts, only: new RegExp(`^${obligation}$`) };
    if ((await prove(tree, options)).notProved.length > 0) continue;
    const { notProved } = await prove(tree, { ...options, forgotten: rule });
    expect(notProved.map(({ lemma, action }) => `${lemma}:${action}`)).toEqual([obligation]);
    return;
  }
  expect.unreachable(`${obligation} is not proved with ${rule} either`);
}

test.each(thin(Object.entries(LOST), 6))("without %s, SafeRaft loses %s", isLostWithout);

test.each(thin(Object.entries(CLIENT_RULES), 2))(
  "without %s, SafeClients loses an obligation",
  (rule, { lost }) => isLostWithout(rule, lost),
);
