/**
 * Reads a JSON object whose lists have arrays as their elements, such as `{"sessions":[[1],[2]]}`.
 * It gets the text in parts that may end anywhere, and holds only one element at a time.
 */

const [QUOTE, BACKSLASH, OPEN_ARRAY, CLOSE_ARRAY, OPEN_OBJECT, CLOSE_OBJECT] = [...'"\\[]{}'].map(
  (character) => character.charCodeAt(0),
);

/** The depths of a list and of its elements. */
const IN_LIST = 2;
const IN_ELEMENT = 3;

const SEPARATORS = /^[\s,]*$/;

/** The object so far, with empty lists. */
export type Frame = Readonly<Record<string, unknown>>;

/** Takes the elements of the list with this name. */
export type ListReader = (name: string, frame: Frame) => (element: unknown) => void;

export class JsonLists {
  readonly #beginList: ListReader;
  #take: (element: unknown) => void = () => {};
  /** The text outside the lists. */
  #frame = "";
  /** The text since the last bracket of a list or of an element. */
  #pending = "";
  #depth = 0;
  #isInText = false;
  #isEscaped = false;

  constructor(beginList: ListReader) {
    this.#beginList = beginList;
  }

  /** Throws a SyntaxError if the text is not such an object. */
  add(part: string): void {
    let from = 0;
    const takeUpTo = (end: number): string => {
      const text = this.#pending + part.slice(from, end);
      this.#pending = "";
      from = end;
      return text;
    };
    for (let at = this.#findBracket(part, 0); at >= 0; at = this.#findBracket(part, at + 1)) {
      const code = part.charCodeAt(at);
      const opens = code === OPEN_ARRAY || code === OPEN_OBJECT;
      const depth = opens ? ++this.#depth : this.#depth--;
      if (depth === IN_LIST && opens) this.#openList(takeUpTo(at + 1));
      else if (depth === IN_ELEMENT && !opens) this.#take(JSON.parse(takeUpTo(at + 1)));
      else if (depth === IN_LIST || depth === IN_ELEMENT) assertSeparators(takeUpTo(at));
    }
    this.#pending += part.slice(from);
  }

  /** Called after the last part. Throws a SyntaxError if the object is not complete. */
  end(): Frame {
    return JSON.parse(this.#frame + this.#pending);
  }

  #openList(text: string): void {
    this.#frame += text;
    const frame: Frame = JSON.parse(`${this.#frame}]}`);
    this.#take = this.#beginList(Object.keys(frame).at(-1) ?? "", frame);
  }

  /** The position of the next bracket outside a text; -1 for none. */
  #findBracket(part: string, from: number): number {
    for (let at = from; at < part.length; at++) {
      const code = part.charCodeAt(at);
      if (this.#isEscaped) this.#isEscaped = false;
      else if (code === QUOTE) this.#isInText = !this.#isInText;
      else if (this.#isInText) this.#isEscaped = code === BACKSLASH;
      else if (code === OPEN_ARRAY || code === CLOSE_ARRAY) return at;
      else if (code === OPEN_OBJECT || code === CLOSE_OBJECT) return at;
    }
    return -1;
  }
}

function assertSeparators(text: string): void {
  if (!SEPARATORS.test(text)) throw new SyntaxError("a list has an element that is not an array");
}
