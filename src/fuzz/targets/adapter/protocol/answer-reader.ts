/**
 * Reads the answers of one run. Most calls change few fields of an answer, so a field is parsed only
 * when its text is new.
 */
import { type Fields, readAnswer } from "./answer.ts";
import { AdapterError } from "./protocol.ts";

/** Where a line is cut into parts. A wrong cut, inside a value, leaves a part that is not JSON. */
const NEXT_FIELD = /, ?"(?:state|sent|disk|offers|coverage)":/g;
/** So many parts are remembered for each position in a line. */
const RECENT_PARTS = 8;
/** A longer answer is parsed whole, so that the memory is bounded. */
const MAX_LINE_LENGTH = 16_000;

/**
 * One field of an answer, or several in a row. For example, `{"state":{…},"sent":[]}` has the parts
 * `"state":{…}` and `"sent":[]`. A heartbeat leaves the state as it was, so the text of that part
 * is known, and is not parsed again.
 */
interface Part {
  readonly text: string;
  readonly fields: Fields;
}

/** Gives the same results and errors as `readAnswer`. Its results share values, so change none. */
export class AnswerReader {
  /** By position in the line. The part that was used last is first. */
  readonly #recent: Part[][] = [];
  /** False after a wrong cut, since the next answers would have it too. */
  #cutsLines = true;

  read(line: string): Fields {
    const isObject = line.startsWith('{"') && line.endsWith("}");
    // `#readInParts` does not look at the first and the last character, so they are tested here.
    if (!this.#cutsLines || !isObject || line.length > MAX_LINE_LENGTH) return readAnswer(line);
    const answer = this.#readInParts(line);
    this.#cutsLines = answer !== null;
    return answer ?? readAnswer(line);
  }

  /** Null if a part cannot be read, or a field is there twice. */
  #readInParts(line: string): Fields | null {
    const answer: Record<string, unknown> = {};
    // A part lies between two cuts, without the outer braces and without the comma of a cut.
    for (let start = 1, position = 0; start < line.length; position++) {
      NEXT_FIELD.lastIndex = start;
      const end = NEXT_FIELD.exec(line)?.index ?? line.length - 1;
      const fields = this.#fieldsOf(line.slice(start, end), position);
      if (fields === null) return null;
      for (const name in fields) {
        // Only `readAnswer` on the whole line decides what a repeated field means.
        if (answer[name] !== undefined) return null;
        answer[name] = fields[name];
      }
      start = end + 1;
    }
    return answer;
  }

  #fieldsOf(text: string, position: number): Fields | null {
    this.#recent[position] ??= [];
    const recent = this.#recent[position];
    const known = recent.findIndex((each) => each.text === text);
    const part = known < 0 ? parsePart(text) : (recent[known] as Part);
    if (part === null) return null;
    // A new part replaces the one that was not used for the longest time.
    const freed = known < 0 ? Math.min(recent.length, RECENT_PARTS - 1) : known;
    for (let at = freed; at > 0; at--) recent[at] = recent[at - 1] as Part;
    recent[0] = part;
    return part.fields;
  }
}

function parsePart(text: string): Part | null {
  try {
    return { text, fields: readAnswer(`{${text}}`) };
  } catch (error) {
    // The error about the whole line is the one to report.
    if (error instanceof AdapterError) return null;
    throw error;
  }
}
