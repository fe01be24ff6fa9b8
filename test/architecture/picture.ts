/** Reads the arrows of a picture that is drawn with box characters. */

const STEPS = { up: [-1, 0], down: [1, 0], left: [0, -1], right: [0, 1] } as const;
type Direction = keyof typeof STEPS;

/** The sides on which a line leaves each character. */
const LINES: Readonly<Record<string, readonly Direction[]>> = {
  "─": ["left", "right"],
  "│": ["up", "down"],
  "└": ["up", "right"],
  "┘": ["up", "left"],
  "├": ["up", "down", "right"],
  "┬": ["left", "right", "down"],
  "┴": ["left", "right", "up"],
};

const FOLDER = /[\w/-]+\//g;

/** For each folder of the picture, the folders at which its arrows end. A line begins at its right. */
export function arrowsIn(picture: string): Map<string, string[]> {
  const rows = picture.split("\n");
  const folders = rows.flatMap((text, row) =>
    [...text.matchAll(FOLDER)].map(({ 0: name, index }) => ({ name, row, start: index })),
  );
  const unknown = picture.replaceAll(FOLDER, "").match(/[^\s─│└┘├┬┴▶▲]/);
  if (unknown !== null) throw new Error(`The picture has the unknown character ${unknown[0]}.`);
  if (new Set(folders.map(({ name }) => name)).size < folders.length)
    throw new Error("The picture has a folder twice.");
  const folderAt = (row: number, column: number): string => {
    const found = folders.find(
      (it) => it.row === row && column >= it.start && column < it.start + it.name.length,
    );
    if (found === undefined) throw new Error(`An arrow points at no folder, in row ${row + 1}.`);
    return found.name;
  };
  const follow = (row: number, column: number, seen: Set<string>): string[] => {
    if (seen.has(`${row} ${column}`)) return [];
    seen.add(`${row} ${column}`);
    const character = rows[row]?.[column] ?? " ";
    if (character === "▶") return [folderAt(row, column + 2)];
    if (character === "▲") return [folderAt(row - 1, column)];
    return (LINES[character] ?? []).flatMap((side) =>
      follow(row + STEPS[side][0], column + STEPS[side][1], seen),
    );
  };
  return new Map(
    folders.map(({ name, row, start }) => [name, follow(row, start + name.length + 1, new Set())]),
  );
}
