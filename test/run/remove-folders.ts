/** Runs in the worker before each test file. So its hook is the first, and Vitest calls it last. */
import { afterAll } from "vitest";
import { removeTemporaryFolders } from "../temporary.ts";

afterAll(removeTemporaryFolders);
