import type { Reporter, TestModule } from "vitest/node";

/** The soak looks for this line. */
export const SKIPPED = "Skipped, since this machine lacks a tool:";

const ADVICE = `TLC needs Java, and the page needs Chromium. Loggers and other Rafts need Go, Rust, Python and a
JDK. Certificates need OpenSSL 3, and some tests need Linux. Get Go from go.dev, Rust from rustup.rs,
and on Debian: apt-get install chromium openssl procps zip
Long tests also need the packages that .ci/run installs for them.`;

/** Vitest only counts skipped tests. This names their files, and the tools that they need. */
export default class SkippedReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    const lines = modules.flatMap((module) => {
      // A failed hook and the option -t skip tests too.
      if (!module.ok() || module.project.globalConfig.testNamePattern) return [];
      const count = [...module.children.allTests("skipped")].length;
      return count === 0 ? [] : [`  ${count} in ${module.relativeModuleId}\n`];
    });
    if (lines.length === 0) return;
    process.stdout.write(`${SKIPPED}\n${lines.join("")}${ADVICE}\n`);
  }
}
