/** Most of the tests' time goes into checks and simulations, for which the program tunes V8 too. */
import { tuneV8 } from "../../src/cli/tune-v8.ts";

tuneV8();
