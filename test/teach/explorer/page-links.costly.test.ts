/** Follows each link of the built site, and looks at each table on a phone. It names no page. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { beforeAll, describe, expect, test } from "vitest";
import { MANUAL } from "../../../tools/build/page.ts";
import { lockstepAgain } from "../../cli/program.ts";
import { PAGE_FILES } from "../../docs/book/book.ts";
import { CHROMIUM, WITHOUT_CHROMIUM } from "../../support/browser.ts";
import { PHONE, shownPage } from "./shown-page.ts";

interface Visit {
  /** The title of a text or a lesson, or else what the page says in its place. */
  readonly title: string;
  readonly links: readonly string[];
  readonly anchors: readonly string[];
  readonly tables: number;
  /** The beginning of each table that scrolls or sticks out. */
  readonly cutTables: readonly string[];
  readonly brokenPictures: readonly string[];
}

/** Runs in the page. */
async function visit(hash: string): Promise<Visit> {
  const arrived = new Promise((resolve) => addEventListener("hashchange", resolve, { once: true }));
  location.hash = hash;
  await arrived;
  do await new Promise((resolve) => setTimeout(resolve));
  while (document.querySelector("main > p.quiet")?.textContent === "Loading …");

  await Promise.allSettled([...document.images].map((image) => image.decode()));
  const all = (selector: string) => [...document.querySelectorAll(selector)];
  const tables = all("main .table");
  const isCut = (table: Element) =>
    table.scrollWidth > table.clientWidth || table.getBoundingClientRect().right > innerWidth;
  const [title] = all(".app > .banner.note, main h1, .lesson h2");
  return {
    title: title?.textContent ?? "",
    links: all("a[href]").map((link) => link.getAttribute("href") ?? ""),
    anchors: all("main [id]").map(({ id }) => id),
    tables: tables.length,
    cutTables: tables.filter(isCut).map((table) => table.textContent.slice(0, 60)),
    brokenPictures: [...document.images].filter((it) => it.naturalWidth === 0).map((it) => it.alt),
  };
}

const splitLink = (link: string) => link.split("&at=") as [page: string, anchor?: string];

describe.skipIf(CHROMIUM === null)(`the whole site in Chromium${WITHOUT_CHROMIUM}`, () => {
  const chromium = shownPage();
  const site = join(chromium.folder, "site");
  const visits = new Map<string, Visit>();

  beforeAll(async () => {
    await lockstepAgain(["explore", "--out", `${site}/`]);
    const page = await chromium.openAt(pathToFileURL(join(site, "index.html")).href);
    await page.setViewportSize(PHONE);
    await page.emulateMedia({ reducedMotion: "reduce" });
    const found = new Set(["#home"]);
    // This loop also visits what it adds.
    for (const address of found) {
      const seen = await page.evaluate(visit, address);
      visits.set(address, seen);
      for (const link of seen.links) if (link.startsWith("#")) found.add(splitLink(link)[0]);
    }
  });

  function findFault(link: string): string | null {
    if (/^https?:/.test(link)) return null;
    if (!link.startsWith("#"))
      return link !== "" && existsSync(join(site, link)) ? null : "no file";
    const [page, anchor] = splitLink(link);
    const { title = "", anchors = [] } = visits.get(page) ?? {};
    if (/^$|^There is no |^The address /.test(title)) return title || "no title";
    return anchor === undefined || anchors.includes(anchor) ? null : "no such heading";
  }

  test("each link leads to a page, and to its heading", () => {
    const dead = [...visits].flatMap(([address, { links }]) =>
      links.filter(findFault).map((link) => `${address} has ${link}: ${findFault(link)}`),
    );
    expect([...new Set(dead)]).toEqual([]);
  });

  test("links lead to each page of the book and the manual", () => {
    const pages = [
      ...PAGE_FILES.map((file) => `#book=${file}`),
      ...MANUAL.filter((path) => path.endsWith(".md")).map((path) => `#manual=${path}`),
    ];
    expect([...visits.keys()]).toEqual(expect.arrayContaining(pages));
    // Only another page of the manual links to this one, and not its index.
    expect(pages).toContain("#manual=loggers/chaos-protocol.md");
  });

  test("no table is cut off on a phone, and each picture loads", () => {
    const faults = [...visits].flatMap(([address, { cutTables, brokenPictures }]) =>
      [...cutTables, ...brokenPictures].map((text) => `${address}: ${text}`),
    );
    expect(faults).toEqual([]);
    expect([...visits.values()].reduce((sum, { tables }) => sum + tables, 0)).toBeGreaterThan(100);
  });
});
