/** When an entry of an earlier term is committed. */
import type { Scenario, Script } from "../script.ts";

/** Figure 8 (a) to (c): a majority has an entry of an old term, and s5 has a newer one at that index. */
export async function figure8(s: Script): Promise<void> {
  await s.elect("s1", "s2", "s3");
  await s.propose("s1");
  await s.replicate("s1", "s2");
  await s.elect("s5", "s3", "s4");
  await s.propose("s5");
  await s.move("restart", "s1");
  await s.elect("s1", "s2", "s3");
  await s.move("heartbeat", "s1");
  await s.replicate("s1", "s2", "s3");
  await s.move("restart", "s5");
}

export const FIGURE_8: readonly Scenario[] = [
  {
    name: "an entry of an old term is not committed by counting",
    servers: 5,
    play: async (s) => {
      await figure8(s);
      await s.campaign("s5", "s3", "s4");
      // s5 cannot win if leaders begin with an empty entry.
      if (await s.campaign("s5", "s3", "s4")) await s.commit("s5", "s1", "s2");
    },
  },
  {
    name: "an entry of the current term commits those before it",
    servers: 5,
    play: async (s) => {
      await figure8(s);
      await s.commit("s1", "s2", "s3");
      await s.campaign("s5", "s3", "s4");
      await s.campaign("s5", "s3", "s4");
    },
  },
  {
    name: "a committed entry replaces an entry of a later term",
    servers: 5,
    play: async (s) => {
      await figure8(s);
      await s.commit("s1", "s2", "s3");
      await s.commit("s1", "s2", "s5");
    },
  },
];
