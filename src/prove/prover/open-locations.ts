import type { SourceLocation } from "../../tla/engine/errors.ts";

/** The expressions that are being translated. Each is a part of the one before, or is called by it. */
export const openLocations: SourceLocation[] = [];
