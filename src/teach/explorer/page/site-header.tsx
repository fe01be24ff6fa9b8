/** The header of the front page, the book and the manual. */
import { toggleTheme } from "./theme.ts";

export function SiteHeader() {
  return (
    <header class="top site-top">
      <a class="home" href="#home">
        Lockstep
      </a>
      <nav aria-label="The site">
        <a href="#book">Book</a>
        <a href="#lesson=why">Lessons</a>
        <a href="#manual=docs/teach.md">Lab</a>
        <a href="#manual">Manual</a>
      </nav>
      <ThemeButton />
    </header>
  );
}

export function ThemeButton() {
  return (
    <button type="button" onClick={toggleTheme} title="Light or dark">
      ◐<span class="hidden">Light or dark</span>
    </button>
  );
}
