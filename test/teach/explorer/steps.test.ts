import { expect, test } from "vitest";
import { stateOf } from "../../../src/fuzz/replay/server-state.ts";
import { optionsOf } from "../../../src/teach/explorer/model/choices.ts";
import { firstFrame, nextFrame } from "../../../src/teach/explorer/model/frame.ts";
import { SpecSide } from "../../../src/teach/explorer/model/spec-side.ts";
import { tracedOf, viewOf } from "../../../src/teach/explorer/model/view.ts";

test("the code takes each step that the spec allows, and both reach the same state", () => {
  for (let seed = 1; seed <= 6; seed++) {
    const servers = ["s1", "s2", "s3"];
    const spec = new SpecSide(servers);
    let frame = firstFrame(servers, spec);
    let random = seed;
    for (let step = 0; step < 40; step++) {
      const possible = optionsOf(frame, spec).filter(
        (option) => option.isAllowed && option.obstacle === null,
      );
      random = (random * 48271) % 2147483647;
      const option = possible[random % possible.length];
      if (option === undefined) throw new Error("nothing is possible");
      const next = nextFrame(frame, { kind: "step", choice: option.choice }, spec);
      if (typeof next === "string") throw new Error(`${option.choice.action}: ${next}`);
      expect(next.step?.divergence ?? null).toBeNull();
      expect(next.broken).toEqual([]);
      const view = viewOf(next.state, servers, spec.names);
      for (const server of servers) {
        const viewed = view.servers.get(server);
        if (viewed === undefined) throw new Error(server);
        const running = next.cluster?.get(server);
        expect(running && stateOf(running), server).toEqual(tracedOf(viewed));
      }
      frame = next;
    }
  }
});
