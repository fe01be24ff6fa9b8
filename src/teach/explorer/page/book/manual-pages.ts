/**
 * Whether the site has a file of the package as a page of its manual. The build takes each such
 * file that a link leads to, and the page makes a link only to such a file.
 */
export function isManualPage(path: string): boolean {
  return /^(README|(docs(?!\/book\/)|loggers)\/[\w/-]+)\.md$/.test(path);
}
