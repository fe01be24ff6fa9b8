/** What the browser keeps of the reader's choices. Without storage, one lasts until the tab is closed. */

export function readSetting(name: string): string | null {
  try {
    return localStorage.getItem(`lockstep ${name}`);
  } catch {
    return null;
  }
}

/** Null removes it. */
export function writeSetting(name: string, value: string | null): void {
  try {
    if (value === null) localStorage.removeItem(`lockstep ${name}`);
    else localStorage.setItem(`lockstep ${name}`, value);
  } catch {
    // The page has the choice in its own state too.
  }
}
