// This is plain JavaScript, because an old Node cannot load the rest.
if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(
    `lockstep: Node ${process.versions.node} does not run lockstep: it needs 26 or newer. ` +
      "Get it from https://nodejs.org or by your version manager (nvm install 26).",
  );
  process.exit(3);
}
