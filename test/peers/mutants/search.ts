/** The search of `fuzz --exec`, within a budget of calls. So the machine's load changes no result. */

import { search } from "../../../src/fuzz/engine/search.ts";
import { adapterParameters } from "../../../src/fuzz/targets/adapter/faults/run.ts";
import { TriedSenders } from "../../../src/fuzz/targets/adapter/faults/senders.ts";
import { BlockingPipe } from "../../../src/fuzz/targets/adapter/protocol/blocking-pipe.ts";
import { ChildAdapter } from "../../../src/fuzz/targets/adapter/protocol/child.ts";
import {
  type Adapter,
  AdapterError,
  Interrupted,
} from "../../../src/fuzz/targets/adapter/protocol/protocol.ts";
import {
  ADAPTER_SIZES,
  adapterTarget,
  connectAdapter,
} from "../../../src/fuzz/targets/adapter/search/campaign.ts";
import { OpenQuestion } from "../../../src/fuzz/targets/adapter/world/checks/checked-trace.ts";

export interface Budget {
  readonly calls: number;
  readonly seed: number;
}

/** What the search has reported, and after how many calls. They include the run that confirms it. */
export interface Report {
  readonly by: string;
  readonly calls: number;
}

/** Null if nothing is reported. */
export async function searchWithin(
  command: string,
  budget: Budget,
  onCall: (call: string) => void = () => {},
): Promise<Report | null> {
  const child = new ChildAdapter(
    { command, env: process.env, seconds: 5 },
    await BlockingPipe.open(),
  );
  const { seed } = budget;
  let calls = 0;
  const adapter = watchCalls(child, (call) => {
    if (calls === budget.calls) throw new Interrupted();
    calls++;
    onCall(call);
  });

  try {
    const connected = { ...(await connectAdapter(child, "safety")), adapter };
    const subject = { ...connected, senders: new TriedSenders(connected) };
    const parameters = adapterParameters(ADAPTER_SIZES, subject.offers);
    const target = adapterTarget(subject, parameters, { repeatedSeed: seed, keepsTraces: false });
    const found = await search(target, { seed, runs: budget.calls }).catch((error: unknown) => {
      if (error instanceof Interrupted) return null;
      throw error;
    });
    if (found !== null) return { by: found.property, calls };

    target.reportOf([]);
    return null;
  } catch (error) {
    if (error instanceof OpenQuestion) return { by: "a question", calls };
    if (error instanceof AdapterError) return { by: "exit code 2", calls };
    throw error;
  } finally {
    await child.end();
  }
}

function watchCalls(child: ChildAdapter, onCall: (call: string) => void): Adapter {
  return {
    call: (call) => {
      onCall(call);
      return child.call(call);
    },
    callAll: async (calls) => {
      const answers = await child.callAll(calls);
      for (const call of calls.slice(0, answers.length)) onCall(call);
      return answers;
    },
    close: () => child.close(),
    takeOutput: () => child.takeOutput(),
  };
}
