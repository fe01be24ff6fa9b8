/** The part of an AbortSignal that ends a search. So our types need neither Node's nor the browser's. */
export interface FuzzSignal {
  readonly aborted: boolean;
  throwIfAborted(): void;
  addEventListener(type: "abort", listener: () => void): void;
  removeEventListener(type: "abort", listener: () => void): void;
}
