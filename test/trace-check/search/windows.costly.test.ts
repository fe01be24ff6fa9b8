/** The search for wire traces and the rules forget old lines. That may cost a pass, never a verdict. */
import { expect, test } from "vitest";
import { certifyMessages } from "../../../trace-check/checks/certifying.ts";
import { checkWire } from "../../../trace-check/checks/wire.ts";
import { RECENT_EVENTS } from "../../../trace-check/checks/wire-reading.ts";
import { runAsync } from "../../../trace-check/read/files/work.ts";
import { mapSections } from "../../../trace-check/read/mapping/canonical.ts";
import { groupSectionsOf } from "../../../trace-check/run/executions.ts";
import { createKernel } from "../../../trace-check/search/feed.ts";
import { searchWire } from "../../../trace-check/search/wire/search.ts";
import { sample } from "../../sample.ts";
import { type Line, randomFrom } from "../damage/correct-runs.ts";
import { fileOf, toSource } from "../kernel/run.ts";
import { record } from "../record.ts";
import { asWire, callsOfSteps } from "../wire/as-wire.ts";
import { EMPTY, entry, Script } from "../wire/script.ts";
import { type File, oneFile, STYLES } from "./wire-styles.ts";

async function open(files: readonly File[]) {
  const found = files.map(({ name, lines }) => groupSectionsOf(toSource(fileOf(name, lines)), {}));
  return await runAsync(mapSections((await Promise.all(found)).flat()));
}

async function check(files: readonly File[]) {
  let readings = 0;
  const sections = (await open(files)).map((section) => ({
    ...section,
    read() {
      readings++;
      return section.read();
    },
  }));
  const result = await runAsync(checkWire(sections, {}));
  const isCertified = (await runAsync(certifyMessages(result))).counts.certifiedTraces === 1;
  return { isCertified, broken: result.accusations[0], readings: readings / files.length };
}

/** The most messages that the kernel is told to keep from one window to the next. */
async function countKept(lines: readonly Line[]): Promise<number> {
  const sections = await open(oneFile(lines));
  const numbering = { positions: 0, progress: 0, logFrom: 0, hasPlaceholder: false };
  const kernel = createKernel(sections, { isWire: true, otherServers: [], numbering });
  for await (const batch of sections[0]?.read() ?? []) kernel.add(0, batch, 0);
  let most = 0;
  const { header, packed, reader } = kernel.lines;
  const searched = { header, packed, servers: reader.servers };
  for (const { start, moves, needed } of searchWire(searched, 256)) {
    kernel.begin(start);
    kernel.forget((step) => needed.has(step));
    for (const some of moves) kernel.take(some);
    most = Math.max(most, needed.size);
  }
  expect(kernel.finish()).toMatchObject({ isCertified: true });
  return most;
}

function addRequests(script: Script, count: number, hasEntries: boolean): Script {
  for (let sent = 1; sent <= count; sent++) {
    const index = hasEntries ? sent : 1;
    script.copy(1, "2", 1, [index, 1], hasEntries ? [entry(1)] : [], index);
  }
  return script;
}

const begin = () => new Script().elect(1, "2", 1).copy(1, "2", 1, EMPTY, [entry(1)]);

test.each([true, false])(
  "a longer trace keeps no more messages (entries: %s)",
  async (hasEntries) => {
    const short = await countKept(addRequests(begin(), 250, hasEntries).lines);
    expect(short).toBeGreaterThan(0);
    expect(await countKept(addRequests(begin(), 1000, hasEntries).lines)).toBe(short);
  },
);

test("runs under faults are certified in each style, and most in one pass", async () => {
  const faults = { compactions: 40, changes: 40, timeouts: 15, crashes: 10 };
  const repeated: string[] = [];
  const seeds = sample([1, 2, 3], (seed) => seed === 1);
  for (const seed of seeds) {
    const trace = record({ seed, servers: 5, events: 2000, longestLog: 200, ...faults });
    const [header, ...run] = asWire(
      callsOfSteps([trace.header, ...trace.events]),
      randomFrom(seed),
    );
    for (const [name, style] of Object.entries(STYLES)) {
      const { isCertified, readings } = await check(
        style([{ ...header, votersChange: true }, ...run]),
      );
      expect(isCertified, `seed ${seed} ${name}`).toBe(true);
      // Another numbering always costs a pass.
      if (readings > 1 && name !== "with indexes from 0") repeated.push(`seed ${seed} ${name}`);
    }
  }
  expect(repeated.length, `${repeated}`).toBeLessThanOrEqual(seeds.length + 1);
}, 300_000);

test("a reply whose request the rules have forgotten costs a pass, and hides no fault", async () => {
  const script = begin();
  const late = script.append(1, 3, 1, EMPTY, [entry(1)]);
  const reply = script.agree(script.receive(late));
  addRequests(script, RECENT_EVENTS / 2, false);
  script.receive(reply);
  expect(await check(oneFile(script.lines))).toMatchObject({ isCertified: true, readings: 3 });
  script.append(1, 2, 1, [1, 1], [entry(1)], 2);
  const { broken } = await check(oneFile(script.lines));
  expect(broken).toMatchObject({ rule: "IsCommitted", line: script.lines.length });
}, 300_000);
