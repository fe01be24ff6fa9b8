// Covers 0.10.0: type lockstep-raft startServer
import { type NodeServerOptions, startServer } from "lockstep-raft";

const createApp = (start = startServer) => ({ start });

createApp((options: NodeServerOptions) => startServer({ ...options, segmentBytes: 4096 }));
createApp((options) => startServer(options));
// @ts-expect-error A function of other values does not fit.
createApp((id: string) => Promise.reject(id));
