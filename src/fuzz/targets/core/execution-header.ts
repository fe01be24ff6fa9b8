import {
  TRACE_FORMAT,
  TRACE_VERSION,
  TRACE_VERSION_OF_CHANGES,
  type TraceHeader,
  VARIABLES,
} from "../../../trace/format.ts";
import { serverNames } from "../../moves/cluster.ts";
import type { SimulationParameters } from "../../moves/parameters.ts";

/** Where an execution comes from. */
export interface Origin {
  readonly seed?: number;
  readonly forgotten: string | null;
  /** The command that repeats the trace. */
  readonly replay?: string;
}

/** The header of a simulated execution's trace: every variable of every server is logged. */
export function executionHeader(parameters: SimulationParameters, origin: Origin): TraceHeader {
  const { seed, forgotten, replay } = origin;
  const without = forgotten === null ? "" : ` without ${forgotten}`;
  const servers = serverNames(parameters.servers);
  const { firstVoters } = parameters;
  return {
    format: TRACE_FORMAT,
    version: firstVoters === 0 ? TRACE_VERSION : TRACE_VERSION_OF_CHANGES,
    servers,
    ...(firstVoters === 0 ? {} : { voters: servers.slice(0, firstVoters) }),
    variables: VARIABLES,
    implementation: { name: `lockstep-raft simulator${without}`, version: "1" },
    ...(seed === undefined ? {} : { seed }),
    ...(replay === undefined ? {} : { replay }),
  };
}
