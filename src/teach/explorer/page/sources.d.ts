/** Made by tools/build/page.ts from spec/ and src/core/ when the page is built: `Sources`. */
declare module "lockstep:sources" {
  const sources: unknown;
  export default sources;
}

/** Made by tools/build/page.ts: the parser's WebAssembly, compressed twice and in base64. */
declare module "lockstep:parser" {
  const files: { readonly runtime: string; readonly grammar: string };
  export default files;
}

/** Made by tools/build/page.ts: the files that explain a divergence, by their paths in the package. */
declare module "lockstep:words" {
  const files: Readonly<Record<string, string>>;
  export default files;
}

declare module "*.css";
