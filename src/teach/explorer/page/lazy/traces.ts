/** The worker that checks opened files with the code of `lockstep check`. */
import { checkOpened } from "../../model/opened.ts";

self.onmessage = ({ data }: MessageEvent<Parameters<typeof checkOpened>>) =>
  checkOpened(...data).then((rows) => self.postMessage(rows), reportError);
