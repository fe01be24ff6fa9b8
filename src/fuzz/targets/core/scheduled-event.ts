import type { Message } from "../../../core/index.ts";

/** An event that is scheduled for some tick of a seeded run. */
export type ScheduledEvent =
  | {
      readonly type: "deliver";
      readonly message: Message;
      /** Counts up over all messages sent. */
      readonly order: number;
    }
  | { readonly type: "timer"; readonly serverIndex: number; readonly at: number }
  | { readonly type: "persist" | "execute"; readonly serverIndex: number }
  | { readonly type: "propose"; readonly serverIndex: number }
  | { readonly type: "ask"; readonly client: number; readonly serverIndex: number }
  | { readonly type: "clientTimeout"; readonly client: number; readonly attempt: number }
  | { readonly type: "answer"; readonly client: number }
  | { readonly type: "restart"; readonly serverIndex: number }
  | {
      readonly type: "crash" | "partition" | "healPartition" | "clockJump" | "change" | "handover";
    };
