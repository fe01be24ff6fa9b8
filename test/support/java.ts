/** Whether tests can run TLC. The set-up in built.ts has looked for Java. */
export const hasJava = process.env.LOCKSTEP_TESTS_LACK_JAVA !== "1";
