/** Offers the single file on the pages of the manual that need it. */
import { packagePathOf } from "./links.ts";

const PAGES = ["docs/teach.md", "docs/install.md"];

/** Nothing on other pages, and nothing in a page that was written as one file. */
export function Download({ file }: { readonly file: string }) {
  // src/cli/explore/program.ts writes this element.
  const program = document.querySelector('meta[name="lockstep-program"]')?.getAttribute("content");
  if (!program || !PAGES.includes(packagePathOf(file))) return null;
  return (
    <blockquote>
      <a href={program} download={program}>
        Download {program}
      </a>{" "}
      from this site. It has the lab, and needs only Node.
    </blockquote>
  );
}
