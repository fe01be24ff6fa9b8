/** The runners that are downloaded first. */
import { test } from "vitest";
import { has } from "./folder.ts";
import { expectOwnFiles } from "./runners.setup.ts";

const JUNIT = "junit-platform-console-standalone";
const JAVA = "-XX:TieredStopAtLevel=1";

test.runIf(has("python3"))("pytest gives each cluster of each run a file of its own", () =>
  expectOwnFiles({
    build: ["python3 -m venv venv", "venv/bin/pip install -q pytest==9.2.0"],
    command: "venv/bin/python -m pytest -s -W error test_cases.py",
    files: ["test_cases/test_two_clusters", "test_cases/Old_test_fails"],
  }),
);

test.runIf(has("mvn"))("JUnit does the same", () =>
  expectOwnFiles({
    build: [
      `mvn -q dependency:copy -Dartifact=org.junit.platform:${JUNIT}:6.1.3 -DoutputDirectory=. -Dmdep.stripVersion`,
      `javac -J${JAVA} -cp ${JUNIT}.jar RaftTrace.java Cases.java`,
    ],
    command: `java ${JAVA} -jar ${JUNIT}.jar execute -cp . -c Cases -c WithoutExtension`,
    files: ["Cases/twoClusters", "Cases/fails"],
    more: { "WithoutExtension/isNamed": "a", "WithoutExtension/isNamed-2": "a" },
  }),
);
