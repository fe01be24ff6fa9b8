/** What the loggers' packages repeat must agree with its source. install.long.test.ts installs them. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT, readDocument } from "../../docs/documents.ts";

// Users install two Go modules from a git URL, and a module can contain no link. So each has a copy.
test.each(["rafttrace.go", "rafttrace_network.go", "rafttrace_chaos.go"])(
  "the module in loggers/go has the current %s (-u copies it)",
  (file) =>
    expect(readDocument(`loggers/${file}`)).toMatchFileSnapshot(join(ROOT, "loggers/go", file)),
);

test.each(["Cargo.toml", "openraft/Cargo.toml", "pyproject.toml", "pom.xml", "java.md"])(
  "loggers/%s has Lockstep's version",
  (file) => {
    const [, version] =
      /(?:^version = "|<version>)([^"<]+)/m.exec(readDocument(`loggers/${file}`)) ?? [];
    expect(version).toBe(JSON.parse(readDocument("package.json")).version);
  },
);
