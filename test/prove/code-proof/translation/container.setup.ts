/** What container.costly.test.ts and its long cases share. */
import { expect, vi } from "vitest";
import { Container, readContainer } from "../../../../src/prove/code-proof/container.ts";
import { copyOf, newArray } from "../../../../src/prove/code-proof/heap.ts";
import { int } from "../../../../src/prove/code-proof/logic.ts";
import { PageMemory } from "../../../../src/prove/code-proof/page-memory.ts";
import type { Sources } from "../../../../src/prove/code-proof/source.ts";
import type { Target } from "../../../../src/prove/code-proof/targets.ts";
import { UNDEFINED, type Value } from "../../../../src/prove/code-proof/values.ts";
import { bind } from "../../../../src/prove/code-replay/binding.ts";
import { Random, scatter } from "../../../../src/support/random.ts";
import { hypotheses, isExcused, isFalse } from "./comparison.ts";
import { type OpenContainer, PagedWorld, RealContainer, randomEntry } from "./containers.ts";
import { Coverage } from "./coverage.ts";
import { sameness } from "./same.ts";
import { CORE, subjectOf } from "./tools.ts";

const FILE = "packed-entries.ts";
export const REAL_SIZE = 256;
export const subject = await subjectOf(CORE);

export function edited(sources: Sources, find: string, by: string): Sources {
  const pieces = sources.get(FILE)?.split(find) ?? [];
  expect(pieces, `${FILE} has once: ${find}`).toHaveLength(2);
  return new Map([[FILE, pieces.join(by)]]);
}

/** With small pages, a random position is often at the edge of one. */
export function withPagesOf(size: number): Sources {
  return edited(readContainer(), `PAGE_ENTRIES = ${REAL_SIZE};`, `PAGE_ENTRIES = ${size};`);
}

/** The very execution that z3 gets, with the values that went into the method and came out. */
function translationOf({ program }: Container, target: Target) {
  const name = target.name.replace("PackedEntries.", "");
  const packed = program.find(FILE, "PackedEntries");
  if (packed.kind !== "class") throw new Error("PackedEntries is not a class.");
  let before: Value = UNDEFINED;
  const method = packed.members.get(name)?.f;
  const apply = method?.apply;
  const spy = apply
    ? vi.spyOn(method, "apply").mockImplementation((args, self) => {
        before = copyOf(self);
        return apply(args, self);
      })
    : vi.spyOn(packed, "construct");
  const packs = vi.spyOn(PageMemory.prototype, "pack");
  const [execution, ...others] = target.execute();
  if (!execution || others.length > 0) throw new Error(`${name} has not one execution.`);
  expect(spy).toHaveBeenCalledOnce();
  const [args = [], after] = spy.mock.calls[0] ?? [];
  const result: Value = spy.mock.results[0]?.value;
  const { contents } = (packs.mock.contexts[0] ?? new PageMemory(subject.program)) as PageMemory;
  vi.restoreAllMocks();
  return { name, execution, before, args, after, result, contents };
}

type Translation = ReturnType<typeof translationOf>;

/**
 * Compares one random call. "excused": the translation differs, but an obligation says so.
 *
 * @param isAllowed the proof is about this call, so all hypotheses and all obligations must hold
 */
export function compare(
  { name, execution, ...said }: Translation,
  real: RealContainer,
  size: number,
  random: Random,
  isAllowed: boolean,
): "same" | "excused" {
  const state = real.randomState(random, size);
  const packed = state.$pages.length * size - state.$dropped;
  const length = packed + state.$unpacked.length;
  if (!isAllowed) state.$dropped = random.between(-size, 2 * size);
  const position = () => {
    const edge = random.pick([0, size - state.$dropped, packed, length]) + random.between(-1, 1);
    const any = random.pick([edge, random.between(0, length), random.between(-length - 2, length)]);
    return isAllowed && name === "truncate" ? Math.max(0, Math.min(any, length)) : any;
  };
  const args = said.args.map(({ kind }) => (kind === "term" ? position() : randomEntry(random)));
  const contents = real.contents;
  const call = real.core.run("call", [state, name, args]);
  if (call === undefined) throw new Error(`${name} does not end.`);

  // The translation leaves sizes open, and the position at which `countWithin` stops.
  const [begin = 0, count = 0] = [args[0], call.result].map((x) => (typeof x === "number" ? x : 0));
  const { $spareBytes } = call.after as OpenContainer;
  const large = [$spareBytes, ...real.capacities, begin, count, begin + count];
  const world = new PagedWorld(state, contents, large, random);
  bind(world, said.before, state);
  for (const [k, value] of said.args.entries()) bind(world, value, args[k]);
  world.roots.set("any-position", position());

  const same = sameness(world, 0);
  const pageAt = (page: number) =>
    newArray({
      length: said.contents.countIn(int(page)),
      at: (k) => said.contents.entryIn(int(page), k),
    });
  const { obligations, neverReturns } = execution;
  const wrong =
    call.error?.message ??
    world.settle([
      () => (world.holds(neverReturns.goal) ? "the translation does not return" : undefined),
      ...same(said.result, call.result, "result"),
      ...(said.after ? same(said.after, call.after, "container") : []),
      ...[...real.contents].flatMap(([page, all]) => same(pageAt(page), all, `page ${page}`)),
      ...(isAllowed ? hypotheses(world, neverReturns.given) : []),
      world.falseFact,
    ]);
  if (wrong !== undefined && !isAllowed && isExcused(world, obligations)) return "excused";
  const lost = !wrong && isAllowed && obligations.find((each) => isFalse(world, each));
  if (wrong === undefined && !lost) return "same";
  const what = lost ? `the obligation ${lost.name} is false` : wrong;
  throw new Error(`${name}(${JSON.stringify(args)}): ${what?.slice(0, 500)}`);
}

/** Compares each target on `count` states that keep the invariant, and on `spoilt` that need not. */
export function compareAll(
  { size, count, spoilt = 0 }: { size: number; count: number; spoilt?: number },
  realSources = withPagesOf(size),
) {
  const container = new Container(subject, withPagesOf(size));
  const coverage = new Coverage();
  const real = new RealContainer(realSources, coverage);
  const total = { same: 0, excused: 0 };
  for (const target of container.targets) {
    const translation = translationOf(container, target);
    const random = new Random(scatter(size, ...Buffer.from(target.name)));
    for (let k = 0; k < count + spoilt; k++) {
      coverage.begin();
      total[compare(translation, real, size, random, k < count)]++;
      if (k < count) coverage.count(false);
    }
  }
  return { ...total, missed: coverage.missed };
}

/** These are about Code.tla alone, so there is no real run to compare them with. */
export const LEMMAS = ["Represents", "HostWrites", "LostSteps", "Receipts", "Writes"];
