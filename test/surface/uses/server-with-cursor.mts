// Covers 0.11.0: type lockstep-raft startServer
import { type CursorStateMachine, type NodeServerOptions, startServer } from "lockstep-raft";

declare const withCursor: NodeServerOptions<CursorStateMachine>;
declare const withText: NodeServerOptions<string>;

const options: Parameters<typeof startServer>[0] = withCursor;
await startServer(options);
// @ts-expect-error A text is not a state machine.
await startServer(withText);
