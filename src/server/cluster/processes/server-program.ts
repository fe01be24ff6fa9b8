/**
 * The program of a server of a local cluster. It is like `lockstep serve`, but its disk can be made
 * to fail, and it notes what a power loss would erase.
 *
 * Usage: node server-program.js CONFIG.json
 */
import { runServer } from "./run-server.ts";

await runServer({});
