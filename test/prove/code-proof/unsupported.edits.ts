/** The edits of unsupported.long.test.ts. */
import { inFolder, type Planted } from "../../planted.ts";

/** Without a text to find, it adds to the end of the file. */
export type Edit = readonly [file: string, find: string | null, by: string];

const OPTIONS = "    sentBefore: 0,\n";

export const WHERE_REACHED: [name: string, only: RegExp, reason: RegExp, edits: Edit[]][] = [
  [
    "a comparison with old",
    /^leadIfElected$/,
    /a comparison of objects/,
    [
      [
        "step.ts",
        " */\nfunction leadIfElected",
        " * @ensures server !== old\n */\nfunction leadIfElected",
      ],
    ],
  ],
  [
    "a getsSnapshot of the core",
    /^createServer$/,
    /getsSnapshot is not the host's/,
    [
      ["start.ts", "getsSnapshot: () => false,", "getsSnapshot: isFirst,"],
      ["start.ts", null, "function isFirst(): boolean { return true; }"],
    ],
  ],
  [
    "a spread of an absent field",
    /^createServer$/,
    /may be absent/,
    [
      [
        "start.ts",
        OPTIONS,
        "sentBefore: { maxEntriesPerApply: 1, ...options }.maxEntriesPerApply === options.maxEntriesPerApply ? 0 : 7,\n",
      ],
    ],
  ],
];

export const PLANTED: Planted = WHERE_REACHED.map(([, , , edits]) =>
  inFolder("src/core", ...edits.map(([file, find, by]) => [file, find ?? /$/, by] as const)),
);
