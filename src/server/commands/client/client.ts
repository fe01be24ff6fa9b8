/** `lockstep client`: reads and changes the key-value store of a cluster. */

import { dirname } from "node:path";
import {
  badInput,
  type Command,
  CommandError,
  type CommandIo,
  EXIT,
  type ExitCode,
} from "../../../cli/command.ts";
import type { Help } from "../../../cli/help.ts";
import { outFolder } from "../../../cli/out-folder.ts";
import { table } from "../../../cli/progress.ts";
import { keepWhole } from "../../../support/keep-whole.ts";
import { StoreIsFull } from "../../client/client-error.ts";
import { ClientError, StoreClient } from "../../client/index.ts";
import { NoProgress } from "../../members/carry-out.ts";
import { MembersError } from "../../members/types.ts";
import type { ServerStatus } from "../../running-server.ts";
import { SettingError } from "../../settings/settings.ts";
import { readTls, SERVERS_VARIABLE } from "../serve/arguments.ts";
import {
  ACTIONS,
  CLIENT_OPTIONS,
  type ClientArguments,
  parseClientArguments,
} from "./arguments.ts";
import { writeBackup } from "./backup.ts";
import { membersText } from "./members.ts";

const HELP: Help = {
  summary: [
    `Reads and changes the key-value store of a cluster. It finds the leader, and tries again if a server
does not answer; even then a command runs only once. Reads are linearizable.`,
  ],
  usages: ["lockstep client ACTION [OPTIONS]"],
  operands: [
    "Actions:",
    "  get KEY                  print the value of the key",
    "  put KEY VALUE            set it",
    "  delete KEY               remove it",
    "  cas KEY EXPECTED VALUE   set it if its value is EXPECTED; KEY --absent VALUE: if it has none",
    "  status                   the role, term and log of each server that you name",
    `  backup FILE              write the whole store into a new file, for lockstep restore. It has every
                           write that was acknowledged before. Without a majority add --copy-of ID:
                           a copy of what that server has applied, which may lack such writes`,
    "  members                  the members, and how far each is",
    `  add ID=HOST:PORT         add a new server, which runs with lockstep serve --join; it catches up
                           as a learner and becomes a voter, unless you add --learner`,
    "  remove ID                remove a server",
    "  demote ID                make a voter a learner, for good",
    "  replace OLD NEW=HOST:PORT  replace a server, also a dead one, by a new one",
    "  move ID=HOST:PORT        change the address of a server",
    "  transfer [ID]            transfer leadership to this server, or to any",
    "",
    "A VALUE or a KEY that begins with a dash goes to the end, after --: put temperature -- -5",
  ],
  sections: [{ table: CLIENT_OPTIONS }],
  examples: [
    "lockstep client put colour green --server s1=127.0.0.1:7001 --server s2=127.0.0.1:7002",
    `${SERVERS_VARIABLE}=s1=127.0.0.1:7001,s2=127.0.0.1:7002 lockstep client get colour`,
    "lockstep client cas colour green blue --config s1.json --json",
    "lockstep client replace s3 s4=127.0.0.1:7004",
  ],
  exitCodes: `0 done; 1 the key has no value, or not the expected one; 2 bad usage; 3 the store is
full, the cluster does not answer (the message says whether the command may have been executed), or
a change of the members makes no progress.`,
};

/**
 * The deadline comes this much after the time limit of a single request. That request's error is
 * better, because it names the servers.
 */
const GRACE_MILLISECONDS = 200;

export const clientCommand: Command = {
  name: "client",
  help: HELP,
  takesAnyText: true,
  options: CLIENT_OPTIONS,
  choices: () => ({ words: [{ choices: ACTIONS }] }),
  run: async (args, io) => {
    const parsed = parseClientArguments(args, io.env);
    const client = connect(parsed);
    const { hasDeadline, timeoutMilliseconds } = parsed;
    const deadline = hasDeadline
      ? setTimeout(
          () => client.closeBecause(`no result within ${timeoutMilliseconds} ms`),
          timeoutMilliseconds + GRACE_MILLISECONDS,
        )
      : undefined;
    try {
      return await act(client, parsed, io);
    } catch (error) {
      if (error instanceof NoProgress)
        throw new CommandError(EXIT.environment, `${error.message}.`);
      if (error instanceof MembersError) throw badInput(`${error.message}.`);
      if (error instanceof SettingError) throw badInput(error.message);
      if (!(error instanceof ClientError)) throw error;
      // Only the deadline above closes the client early.
      const doubt =
        error.code === "closed" && error.mayHaveBeenExecuted ? ": it may have been executed" : "";
      const isBadInput = error.code === "refused" && !(error instanceof StoreIsFull);
      throw new CommandError(
        isBadInput ? EXIT.badInput : EXIT.environment,
        `${error.message}${doubt}.${error.mayHaveBeenExecuted ? "" : adviceAfterFailure(parsed.action)}`,
      );
    } finally {
      clearTimeout(deadline);
      client.close();
    }
  },
};

/** Only for a failure after which the command is known not to have been executed. */
function adviceAfterFailure({ type }: ClientArguments["action"]): string {
  if (type === "change") return " Run the same command again to continue.";
  if (type === "backup")
    return " No backup was written: run the command again. Only if the cluster has lost its majority, use --copy-of ID. Such a copy may lack acknowledged writes.";
  const isRead = ["get", "status", "members"].includes(type);
  return isRead ? " Nothing was read." : " It was not executed.";
}

function connect({ servers, clusterId, tls, timeoutMilliseconds }: ClientArguments): StoreClient {
  try {
    return new StoreClient({
      servers,
      tls: tls === null ? null : readTls(tls),
      timeoutMilliseconds,
      attemptMilliseconds: Math.min(2000, timeoutMilliseconds),
      name: "lockstep client",
      ...(clusterId === null ? {} : { clusterId }),
    });
  } catch (error) {
    if (!(error instanceof SettingError)) throw error;
    throw badInput(error.message);
  }
}

async function act(
  client: StoreClient,
  {
    action,
    servers,
    json,
    patienceMilliseconds,
    timeoutMilliseconds,
    hasDeadline,
    copyOf,
  }: ClientArguments,
  io: CommandIo,
): Promise<ExitCode> {
  // Text goes out verbatim, because `io.stdout` would escape parts of a stored value.
  const print = (document: object, text: string): void =>
    json ? io.stdout(`${JSON.stringify(document)}\n`) : (io.verbatim ?? io.stdout)(`${text}\n`);
  switch (action.type) {
    case "get": {
      const { key } = action;
      const value = await client.get(key);
      if (value === null && !json) io.stderr(`${key} has no value\n`);
      else print({ key, value }, value ?? "");
      return value === null ? EXIT.violated : EXIT.holds;
    }
    case "put":
    case "delete": {
      const { key, type } = action;
      const previous = await (type === "put" ? client.put(key, action.value) : client.delete(key));
      print(
        { key, previous },
        previous === null
          ? "done; no previous value"
          : `done; previous value ${JSON.stringify(previous)}`,
      );
      return EXIT.holds;
    }
    case "cas": {
      const { key, expected, value } = action;
      const result = await client.compareAndSet(key, expected, value);
      const current =
        result.value === null
          ? "the key has no value"
          : `the value is ${JSON.stringify(result.value)}`;
      print(
        { key, isSet: result.isSet, value: result.value },
        result.isSet ? "done" : `not set: ${current}`,
      );
      return result.isSet ? EXIT.holds : EXIT.violated;
    }
    case "backup": {
      outFolder(dirname(action.file), "the folder");
      const { file } = action;
      const index = await writeBackup(client, { file, copyOf }, ({ reason }) =>
        io.stderr(`The backup was interrupted, and begins again. ${reason}\n`),
      );
      const warning =
        copyOf === undefined
          ? ""
          : `. It is a copy of what ${copyOf} has applied, and may lack acknowledged writes`;
      print({ file, index, copyOf }, `done: ${file} has the state after entry ${index}${warning}`);
      return EXIT.holds;
    }
    case "members":
      io.stdout(membersText(await client.members(), json));
      return EXIT.holds;
    case "change": {
      const onProgress = ({ text }: { readonly text: string }) => io.stderr(`${text}\n`);
      const options = {
        onProgress,
        patienceMilliseconds,
        ...(hasDeadline && { timeoutMilliseconds }),
      };
      io.stdout(membersText(await client.changeMembers(action.change, options), json));
      return EXIT.holds;
    }
    case "transfer": {
      const leader = await client.transferLeadership(action.to ?? undefined);
      print({ leader }, `done: ${leader} leads`);
      return EXIT.holds;
    }
    case "status":
      return await printStatus(client, Object.keys(servers), json, io);
  }
}

type StatusOrError = ServerStatus | { readonly id: string; readonly error: string };

async function printStatus(
  client: StoreClient,
  ids: readonly string[],
  json: boolean,
  io: CommandIo,
): Promise<ExitCode> {
  const statuses = await Promise.all(
    ids.map((id) =>
      client.status(id).catch((error: unknown): StatusOrError => {
        if (!(error instanceof ClientError)) throw error;
        return { id, error: error.message };
      }),
    ),
  );
  io.stdout(
    json ? `${JSON.stringify({ servers: statuses })}\n` : `${table(statuses.map(rowOf))}\n`,
  );
  return statuses.every((one) => "error" in one) ? EXIT.environment : EXIT.holds;
}

const STANDINGS: Readonly<Record<NonNullable<ServerStatus["standing"]>, string>> = {
  learner: "a learner, without a vote",
  joining: `waits to be added: ${keepWhole("lockstep client add")}`,
  removed: "was removed from the cluster",
};

function rowOf(status: StatusOrError): readonly string[] {
  if ("error" in status) return [status.id, "does not answer", "", "", "", status.error];
  const { id, role, currentTerm, commitIndex, lastIndex, untracedPeers = [] } = status;
  const { standing, lostData = [], otherHistory = [], notReady } = status;
  const notes = standing === undefined ? [] : [STANDINGS[standing]];
  for (const lost of lostData) notes.push(`${lost} has lost data and must be replaced`);
  for (const other of otherHistory) notes.push(`${other} has another cluster identity`);
  // A removed server is never ready, and its standing already says why.
  if (notReady !== undefined && standing !== "removed") notes.push(`not ready: ${notReady}`);
  if (untracedPeers.length > 0) {
    notes.push(`its trace cannot be checked: ${untracedPeers.join(", ")} not traced`);
  }
  return [
    id,
    role,
    `term ${currentTerm}`,
    `log up to ${lastIndex}`,
    `committed up to ${commitIndex}`,
    notes.join("; "),
  ];
}
