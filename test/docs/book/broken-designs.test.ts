import { expect, test } from "vitest";
import { checkTexts } from "../../../src/tla/model-check/texts/check-texts.ts";
import { parserInNode } from "../../../src/tla/parser/in-node.ts";
import { FILES } from "./book.ts";

const textOf = (file: string): string => FILES[`specs/${file}`] ?? "";

function replaced(text: string, from: string, to: string): string {
  expect(text).toContain(from);
  return text.replace(from, to);
}

test("the design that is proved is that of chapter 2, word for word", () => {
  const definitions = (file: string) => /^IsMajority[\s\S]*=> s = t$/m.exec(textOf(file))?.[0];
  expect(definitions("AnySize.tla")).toContain("OneLeader");
  expect(definitions("AnySize.tla")).toBe(definitions("Votes.tla"));
});

test("the induction of chapter 11 breaks as the reader is told", async () => {
  const parser = await parserInNode();
  const check = (from: string, to: string, servers: string) =>
    checkTexts(parser, {
      root: "Induction",
      modules: {
        Induction: textOf("Induction.tla"),
        Votes: replaced(textOf("Votes.tla"), from, to),
      },
      configuration: replaced(textOf("Induction.cfg"), "s1, s2, s3", servers),
    });
  const withoutGuard = check("  /\\ votedFor[v] = None\n", "", "s1, s2, s3");
  expect(withoutGuard).toMatchObject({ violated: "LeadersHaveVotes" });
  const half = ["> Cardinality(Server)", ">= Cardinality(Server)"] as const;
  expect(check(...half, "s1, s2, s3").result).toBe("holds");
  expect(check(...half, "s1, s2, s3, s4")).toMatchObject({ violated: "OneLeader" });
});

test("the founder of LostMembers keeps its members in the safe order", async () => {
  const names = ["LostMembers", "Writes", "Commits", "Logs"];
  const result = checkTexts(await parserInNode(), {
    root: "LostMembers",
    modules: Object.fromEntries(names.map((name) => [name, textOf(`${name}.tla`)])),
    configuration: replaced(textOf("LostMembers.cfg"), "LostMembersNext", "KeptMembersNext"),
  });
  expect(result).toMatchObject({ result: "holds" });
});
