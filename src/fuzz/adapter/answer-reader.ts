/**
 * Reads the answers of one run. Most calls change few fields of an answer, so each field is parsed
 * only when its text is new.
 */
import { type Fields, readAnswer } from "./answer.ts";
import { AdapterError } from "./protocol.ts";

/** So many fields are remembered. It is a power of two. */
const SLOTS = 512;
/** A longer answer is parsed whole, so that the memory is bounded. */
const MAX_LINE_LENGTH = 16_000;

const QUOTE = 0x22;
const COMMA = 0x2c;
const BACKSLASH = 0x5c;
const [OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT] = [0x5b, 0x5d, 0x7b, 0x7d];

interface Field {
  /** As the adapter wrote it, with the name. */
  readonly text: string;
  readonly name: string;
  readonly value: unknown;
}

/** Gives the same results and errors as `readAnswer`. Its results share parts, so change none. */
export class AnswerReader {
  /** By a hash of the text. A later field replaces an earlier one. */
  readonly #known = new Array<Field | undefined>(SLOTS).fill(undefined);

  read(line: string): Fields {
    return this.#readByFields(line) ?? readAnswer(line);
  }

  /** Cuts the line at the commas of its outer object. Null if anything in it is unusual. */
  #readByFields(line: string): Fields | null {
    const last = line.length - 1;
    if (last > MAX_LINE_LENGTH || line[0] !== "{" || line[last] !== "}") return null;
    const answer: Record<string, unknown> = {};
    let start = 1;
    let depth = 0;
    let hash = 0;
    let isInString = false;
    for (let position = 1; position <= last; position++) {
      const code = line.charCodeAt(position);
      if (position === last || (code === COMMA && depth === 0 && !isInString)) {
        const field = this.#fieldOf(line.slice(start, position), hash);
        if (field === null || field.name in answer) return null;
        answer[field.name] = field.value;
        start = position + 1;
        hash = 0;
        continue;
      }
      hash = (Math.imul(hash, 31) + code) | 0;
      if (code === QUOTE) isInString = !isInString;
      else if (isInString) position += code === BACKSLASH ? 1 : 0;
      else if (code === OPEN_OBJECT || code === OPEN_LIST) depth++;
      else if (code === CLOSE_OBJECT || code === CLOSE_LIST) depth--;
    }
    return start > last ? answer : null;
  }

  #fieldOf(text: string, hash: number): Field | null {
    const slot = hash & (SLOTS - 1);
    const known = this.#known[slot];
    if (known?.text === text) return known;
    const field = parseField(text);
    if (field !== null) this.#known[slot] = field;
    return field;
  }
}

function parseField(text: string): Field | null {
  try {
    const fields = readAnswer(`{${text}}`);
    const [name] = Object.keys(fields);
    return name === undefined ? null : { text, name, value: fields[name] };
  } catch (error) {
    // The error about the whole line is the one to report.
    if (error instanceof AdapterError) return null;
    throw error;
  }
}
