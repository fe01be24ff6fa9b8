import { describe, expect, it } from "vitest";
import { faultFreeParameters } from "../../../src/fuzz/moves/parameters.ts";
import { Acknowledged } from "../../../src/fuzz/targets/core/oracles/acknowledged.ts";
import { Replicas } from "../../../src/fuzz/targets/core/oracles/replicas.ts";
import { World } from "../../../src/fuzz/targets/core/world.ts";

describe("acknowledged commands", () => {
  const entry = { term: 1, command: "a" };

  it("count as lost if a server lacks one, or has another entry there", () => {
    const acknowledged = new Acknowledged();
    expect(acknowledged.add(1, entry)).toBe(null);
    expect(acknowledged.check("s1", [entry], 1)).toBe(null);
    const lost = [
      acknowledged.check("s1", [], 0),
      acknowledged.check("s1", [{ ...entry, term: 2 }], 1),
    ];
    expect(lost.map((violation) => violation?.property)).toEqual([
      "AcknowledgedNeverLost",
      "AcknowledgedNeverLost",
    ]);
  });

  it("cannot share an index", () => {
    const acknowledged = new Acknowledged();
    acknowledged.add(1, entry);
    expect(acknowledged.add(1, { ...entry, command: "b" })?.property).toBe("AcknowledgedNeverLost");
  });
});

describe("replicas", () => {
  it("are reported at their first different answer", () => {
    const replicas = new Replicas();
    expect(replicas.check("s1", 1, { status: "done", value: "1" })).toBe(null);
    expect(replicas.check("s2", 1, { status: "done", value: "1" })).toBe(null);
    const other = replicas.check("s3", 1, { status: "done", value: null });
    expect(other?.property).toBe("StateMachinesEqual");
    expect(replicas.check("s3", 1, { status: "noSession" })?.property).toBe("StateMachinesEqual");
  });
});

describe("the core's output", () => {
  it.each([
    ["voteChanged", false, { voteChanged: false }],
    ["logChangedFrom", false, { logChangedFrom: 0 }],
    ["logChangedFrom", false, { logChangedFrom: 2 }],
    ["snapshot", true, { snapshot: null }],
    ["snapshotInstalled", true, { snapshotInstalled: true }],
  ])("is reported if it lacks %s", (missing, isCompacted, wrong) => {
    const world = new World({ parameters: { ...faultFreeParameters, servers: 1 } });
    world.timeout(0, !isCompacted);
    if (isCompacted) world.compact(0, true);
    Object.assign(world.hosts[0]?.server?.output ?? {}, wrong);
    world.persist(0);
    expect(world.violation?.explanation).toContain(`, but output.${missing} is `);
  });
});
