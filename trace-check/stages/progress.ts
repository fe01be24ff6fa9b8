/** Says what the check of one execution is doing. The caller's clock decides what is printed. */
import { withCommas } from "../../src/support/counted.ts";
import type { Section } from "../read/files/sections.ts";
import { countLines, watchReading } from "../read/files/watch.ts";
import { LONG_TRACE, type OnStage } from "../search/feed.ts";

export class Progress {
  /** Reading these reports the progress. */
  readonly sections: readonly Section[];
  #activity = "surveying the lines";
  /** How often the present activity has begun to read each section. */
  readonly #passes = new Map<Section, number>();

  constructor(sections: readonly Section[], onStage: OnStage | undefined) {
    const isLong = countLines(sections) >= LONG_TRACE;
    this.sections = watchReading(sections, (section) => {
      const pass = (this.#passes.get(section) ?? 0) + 1;
      this.#passes.set(section, pass);

      let read = 0;
      const describe = () => {
        const share = `${withCommas(read)} of ${withCommas(section.lineCount)} lines`;
        return `${section.name}: ${this.#activity}, pass ${pass}: read ${share}`;
      };
      return (count) => {
        read += count;
        if (count > 0) onStage?.(describe, { isLong });
      };
    });
  }

  /** @param activity such as "looking for harm" */
  begin(activity: string): void {
    this.#activity = activity;
    this.#passes.clear();
  }
}
