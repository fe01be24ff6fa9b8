/** A part of a logged state that is not what the earlier lines give. Both values are as printed. */
export interface WrongValue {
  readonly part: string;
  readonly right: string;
  readonly wrong: string;
}

/** Its key in an explanation. As a symbol, it stays out of the JSON report. */
export const WRONG_VALUE = Symbol("the wrong value");
