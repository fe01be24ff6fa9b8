/** The entry point of the page. */
import { render } from "preact";
import { followReader, openAddress } from "./address.ts";
import { App } from "./app.tsx";
import { restoreHiding } from "./book/results.ts";
import { acceptDrops } from "./drops.ts";
import { fitStage } from "./geometry.ts";
import { listenToKeys } from "./keyboard.ts";
import { openEmbedded } from "./show-trace.ts";
import { store } from "./store.ts";
import { restoreTheme } from "./theme.ts";
import "./style.css";

const root = document.getElementById("page");
if (root !== null) {
  restoreTheme();
  restoreHiding();
  if (!openAddress(window.location.hash)) openEmbedded();
  followReader();
  window.addEventListener("hashchange", () => openAddress(window.location.hash));
  window.addEventListener("resize", () => {
    fitStage();
    // Nothing changes, but the page is rendered again.
    store.set({});
  });
  acceptDrops();
  listenToKeys();
  render(<App />, root);
}
