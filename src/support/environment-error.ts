import { attachMarks, withoutMarks } from "./keep-whole.ts";

/** The machine lacks something, such as Java, the network or a tool. The exit code is 3. */
export class EnvironmentError extends Error {
  constructor(message: string) {
    super(withoutMarks(message));
    attachMarks(this, message);
    this.name = "EnvironmentError";
  }
}
