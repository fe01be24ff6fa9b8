/** Splits the page into the files of a site, so that a first visit loads only what the first screen needs. */
import { createHash } from "node:crypto";

/** As tools/build/page.ts writes it. */
const PART = /^<script id="(part-\w+)" type="text\/plain">([^<]+)<\/script>$/gm;

/** The page without its parts, and the other files of its folder by their names. */
export function siteOf(page: string): { index: string; parts: ReadonlyMap<string, string> } {
  const parts = new Map<string, string>();
  const addresses: string[] = [];
  const index = page.replaceAll(PART, (_element, id: string, text: string) => {
    const file = `lockstep-${id}.js`;
    parts.set(file, `document.getElementById("${id}").textContent = "${text}";\n`);
    // The digest keeps a browser from using the cached part of an earlier page.
    const address = `${file}?${digestOf(text)}`;
    addresses.push(address);
    return `<script id="${id}" type="text/plain" data-file="${address}"></script>`;
  });
  parts.set("lockstep-offline.js", serviceWorker(["index.html", ...addresses], digestOf(index)));
  return { index, parts };
}

function digestOf(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 12);
}

/** Keeps a copy of the site's files, and answers with it only if the network fails. */
function serviceWorker(files: readonly string[], digest: string): string {
  return `// A browser stores the site again when this line changes: ${digest}
const FILES = ${JSON.stringify(files)}.map((file) => new URL(file, location).href);
const CACHE = "lockstep " + registration.scope;

async function store() {
  const cache = await caches.open(CACHE);
  await cache.addAll(FILES.map((file) => new Request(file, { cache: "no-cache" })));
  for (const old of await cache.keys()) if (!FILES.includes(old.url)) await cache.delete(old);
  await skipWaiting();
}

async function stored(file) {
  const response = await caches.match(file, { cacheName: CACHE, ignoreVary: true });
  // A browser rejects a page that was stored after a redirect, but takes its copy.
  return response ? new Response(response.body, response) : Response.error();
}

addEventListener("install", (event) => event.waitUntil(store()));
addEventListener("activate", (event) => event.waitUntil(clients.claim()));
addEventListener("fetch", (event) => {
  const { origin, pathname, search } = new URL(event.request.url);
  const path = origin + pathname.replace(/\\/$/, "/index.html");
  const file = FILES.find((each) => each === path || each === path + search);
  if (file) event.respondWith(fetch(event.request).catch(() => stored(file)));
});
`;
}
