import { isKey, KEY_FORM, MAX_UNDER_WAY } from "../../store/index.ts";
import { type AnswerTo, answerTo, type Data, textOf } from "../bytes.ts";
import { encodeSessionCommand, type SessionAnswer } from "../session-commands.ts";
import {
  checkSettings,
  isObject,
  kind,
  positiveIntegerUpTo,
  quoteValue,
  type SettingsOf,
} from "../settings/settings.ts";
import { answerForgotten, ClientError, notExecuted } from "./client-error.ts";
import {
  CLUSTER_SETTINGS,
  type ClusterClientOptions,
  type Executed,
  READ_SETTINGS,
  type ReadOptions,
} from "./client-options.ts";
import { ClusterClient } from "./cluster-client.ts";
import { CommandSessions } from "./command-sessions.ts";

/** The options of a client whose commands run once. */
export interface SessionClientOptions extends ClusterClientOptions {
  /** The most commands that run at the same time, up to MAX_UNDER_WAY. Others wait. */
  readonly maxUnderWay?: number;
}

/** How to send one command that runs once. */
export interface OnceOptions extends ReadOptions {
  /**
   * A key of your own for the command, such as that of a web request. A command that is sent again
   * with the same key gets the first answer. The servers remember the last 10,000 keys.
   *
   * If they have dropped only the answer, the command does not run again, and `propose` rejects
   * with the code `unknown`.
   */
  readonly key?: string;
}

const SETTINGS: SettingsOf<SessionClientOptions> = {
  ...CLUSTER_SETTINGS,
  maxUnderWay: positiveIntegerUpTo(MAX_UNDER_WAY),
};
const ONCE_SETTINGS: SettingsOf<OnceOptions> = {
  ...READ_SETTINGS,
  key: kind(`${KEY_FORM} is expected`, isKey),
};

/**
 * A client of servers whose state machine is a SessionMachine. Each command runs once, however often it
 * was sent. Every method rejects with a ClientError, which says whether the command may have been
 * executed.
 */
export class SessionClient {
  readonly #cluster: ClusterClient;
  readonly #sessions: CommandSessions<SessionAnswer>;

  /** Does not connect yet. Throws a SettingError for invalid options. */
  constructor(options: SessionClientOptions) {
    checkSettings(SETTINGS, options);
    const { maxUnderWay = MAX_UNDER_WAY / 4, ...clusterOptions } = options;
    this.#cluster = new ClusterClient(clusterOptions);
    this.#sessions = new CommandSessions(this.#cluster, maxUnderWay, {
      register: (secret) => encodeSessionCommand({ type: "register", secret }),
      answerOf,
      errorOf,
    });
  }

  /** Executes a command once. */
  async propose<Sent extends Data>(
    sent: Sent,
    options: OnceOptions = {},
  ): Promise<Executed<AnswerTo<Sent>>> {
    checkSettings(ONCE_SETTINGS, options);
    const { key, ...others } = options;
    const command = textOf(sent);
    const executed =
      key === undefined
        ? await this.#sessions.run(
            (numbered) => encodeSessionCommand({ ...numbered, type: "numbered", command }),
            others,
          )
        : await this.#proposeKeyed(key, command, others);
    const { answer } = executed;
    if (answer.status !== "done") throw errorOf(answer);
    return { ...executed, answer: answerTo(sent, answer.answer) };
  }

  /** A linearizable read without an entry in the log (§8). */
  read<Sent extends Data>(query: Sent, options: ReadOptions = {}): Promise<AnswerTo<Sent>> {
    return this.#cluster.read(query, options);
  }

  /** Closes all connections. Pending requests are rejected. */
  close(): void {
    this.#cluster.close();
  }

  async #proposeKeyed(key: string, command: string, options: ReadOptions) {
    const text = encodeSessionCommand({ type: "keyed", key, command });
    const executed = await this.#cluster.proposeInSession(text, options);
    return { ...executed, answer: answerOf(executed.answer, { wasCommand: true }) };
  }
}

/** Throws a ClientError if the state machine is not a SessionMachine. */
function answerOf(text: string, { wasCommand }: { wasCommand: boolean }): SessionAnswer {
  try {
    const answer = JSON.parse(text);
    if (isObject(answer) && typeof answer.status === "string") return answer as SessionAnswer;
  } catch {
    // Reported below.
  }
  const fault = `the state machine of the servers is not a SessionMachine: it answered ${quoteValue(text)}`;
  throw new ClientError("misdirected", fault, wasCommand);
}

function errorOf({ status }: SessionAnswer): ClientError {
  if (status === "answerForgotten") return answerForgotten();
  const reason =
    status === "otherCommand"
      ? "the key came with another command before"
      : `it was rejected: ${status}`;
  return notExecuted("refused", reason);
}
