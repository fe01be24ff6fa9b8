/** The model Plain with `TypeInvariant`. It checks all that MCRaft.cfg does, in half the states. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { reconfigure } from "../../tla/model-check/first/properties.ts";
import { folderOf, type Model } from "../../tla/model-check/manifest.ts";

const MODULE = "MCPlainTyped";

/** @param scratch the folder for its module and its `.cfg` */
export function addTypeInvariant(plain: Model, scratch: string): Model {
  const text = `---- MODULE ${MODULE} ----\nEXTENDS ${plain.module}, RaftTyping\n====\n`;
  writeFileSync(join(scratch, `${MODULE}.tla`), text);
  const change = { added: ["INVARIANT TypeInvariant"], dropped: [] };
  reconfigure(plain, change, folderOf(plain), scratch);
  // That has written a `.cfg` of the same name. The states are the same, so the counts stay.
  return { ...plain, module: MODULE, folder: scratch };
}
