/** The words by which programs name the fields of Raft. */
import { NEGATIVE, POSITIVE } from "../words.ts";

const FLAG = [
  /\b(grant\w*|suc+e\w*)$/,
  POSITIVE,
  NEGATIVE,
  /\b(vote|reply|status|state|code|outcome)$/,
];
/** `msg` has no words. */
const COMMAND = [/\b(command|cmd|data|value|op\w*|payload|entry)$/, /^$/];
const CLIENT_ID = [/^((client )?request |call |op )?id$/];
const POSITION = "(?!.*\\b(term|commit|applied|time|leader id|node id|count)\\b)";
const namePosition = (...patterns: string[]) =>
  patterns.map((it) => new RegExp(`^${POSITION}${it}`));

/** By place and field: patterns for the words of its path, the best first. Earlier fields choose first. */
// biome-ignore format: one field a line
export const FIELD_NAMES: Readonly<Record<string, Readonly<Record<string, readonly RegExp[]>>>> = {
  message: {
    to: [/\b(to|dest\w*|dst|target|receiver|recipient)\b/, /\b(peer|remote)\b/],
    from: [/\b(from|source|src|sender|origin)\b/, /\b(peer|remote|server|node|follower|voter|leader|candidate)\b/],
    id: [/^(in )?reply to$/, /^((request|call|correlation|corr) )?id$|^xid$/],
    term: [/^(current )?term( id| index)?$/, /^(?!.*\b(prev|last|log|snapshot|commit|conflict|entry|meta\w*)\b).*\bterm\b/],
    preVote: [/^prev (vote|election)$/, /^(dry( run)?|prev|trial|probe|poll)$/],
    voteGranted: FLAG,
    success: FLAG,
    entries: [/\bentries$/, /\b(log|entry)$/],
    leaderCommit: [/^(?!.*\b(term|time|global|all)\b).*\bcommit\b/],
    prevLogTerm: [/\bprev\b.*\bterm\b|\bterm prev\b/, /^(?!.*commit).*\b(last|log)\b.*\bterm\b/],
    prevLogIndex: namePosition(".*\\bprev\\b.*\\b(index|id)$", ".*\\bprev\\b\\D*$", ".*\\b(last|log)\\b.*\\b(index|id)\\b", "((next|start|first) )?index$"),
    lastLogTerm: [/\b(last|log|prev)\b.*\bterm\b/],
    lastLogIndex: namePosition(".*\\b(last|log|prev)\\b.*\\bindex$", ".*\\b(last|log|index)\\b\\D*$"),
    lastIncludedTerm: [/\b(snapshot|last)\b.*\bterm\b/, /. term$/],
    lastIncludedIndex: namePosition("(?!.*conf).*\\blast\\b.*\\b(index|id)$", "(?!.*conf).*\\b(snapshot|meta\\w*|log) index$", "index$"),
    done: [/^(done|final|complete|finished|eof|last( chunk)?)$/],
    configuration: [/\b(conf\w*|members\w*)( state)?$/],
    matchIndex: namePosition(".*\\b(match\\w*|ack|acked|acknowledged)\\b"),
  },
  state: {
    currentTerm: [/^(?!.*\b(last|log|snapshot|commit|voted?|prev|leader|applied|start|first)\b).*\bterm( id| index)?$/],
    votedFor: [/\bvoted? (for|to|id|peer)\b/, /(^|(state|hard|persistent|durable) )voted?$/],
    role: [/(^|\b)(role|state|status|mode|type|kind)$/],
    log: [/^(?!.*\b(pending|unstable|applied|commit)\b).*\b(log|entries|journal|wal)$/],
    commitIndex: [/^((\w+ )?state |volatile |log |last |quick |current |high )*commit( log| entry)?( index| id| to| up to)?$/, /^(?!.*\b(term|time|at|ms|leader|peers?|count|total|pending|global|target|next|config\w*|interval|timeout)\b).*\bcommit\b/],
    lastApplied: [/^((\w+ )?state |volatile |log |last |f?sm |machine )*(applied|apply|executed|delivered)( log)?( index| id| to)?$/, /^(?!.*\b(term|time|at|config\w*)\b).*\b(last applied|applied index)\b/],
    snapshotTerm: [/^(?!.*pending).*\bsnapshot\b.*\bterm$/, /^(log )?prev term$/],
    snapshotIndex: [/^(?!.*pending).*\bsnapshot\b.*\bindex$/, /^(log )?prev index$/],
    lastLogTerm: [/^(log )?last (log |entry )*(id )?term$/],
    lastLogIndex: [/^(log )?last (log |entry )*(id )?(index|id)$/],
  },
  entry: { term: [/^(entry |log )?term$/, /\bterm\b/] },
  applied: { index: [/^(command |log |entry )?index$/, /\b(index|id)$/], command: COMMAND },
  asked: { id: CLIENT_ID, command: COMMAND },
  answered: { id: CLIENT_ID, index: [/\bindex$/] },
};
