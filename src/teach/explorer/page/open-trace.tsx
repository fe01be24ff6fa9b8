/** The button that opens a trace without dragging it. */
import { openFiles } from "./files.ts";

export function OpenTrace() {
  return (
    <label class="file">
      Open a trace …
      <input
        type="file"
        class="hidden"
        multiple
        accept=".ndjson,.jsonl,.json,.log,.gz,application/x-ndjson"
        onChange={(event) => {
          const { files } = event.currentTarget;
          if (files !== null) void openFiles([...files]);
          event.currentTarget.value = "";
        }}
      />
    </label>
  );
}
