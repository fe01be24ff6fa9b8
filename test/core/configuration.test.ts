import { expect, test } from "vitest";
import { configurationIn, isOfMembers } from "../../src/core/configuration.ts";

test.each([null, "", "§", "§members", "§ 5.4.2", ' §members {"voters":["s1"]}'])(
  "the command %j changes no members",
  (command) => {
    expect(isOfMembers(command)).toBe(false);
    expect(configurationIn(command)).toBeNull();
  },
);
