/** Each call and branch of the guide's tests, and each handler of its Rafts, with the edit that takes it out. */
import { inFile, type Planted } from "../../planted.ts";

type Part = readonly [file: string, old: string, edited: string];

const [PY_TEST, PY_RAFT] = ["test_chaos.py", "small_raft.py"];
const [JS_TEST, JS_RAFT] = ["chaos.test.mjs", "small-raft.mjs"];
const NOTHING = "lambda *_: None";

const KINDS = ["stop", "propose", "read", "inspect", "wait"];

const skipInPython = (head: string): Part => [PY_RAFT, head, `${head}\n        return`];
const skipInJavaScript = (head: string, result = ""): Part => [
  JS_RAFT,
  head,
  `${head} return ${result};`,
];

/** The test is red without any of these. */
export const NEEDED: readonly Part[] = [
  [PY_TEST, 'run.trace.sent(message["from"], message)', "True"],
  [PY_TEST, 'run.arrivals(message["from"], message["to"], message)', "[message]"],
  [PY_TEST, 'run.trace.received(each["to"], each)', "pass"],
  [PY_TEST, 'servers[each["to"]].inbox.put_nowait(each)', "pass"],
  [PY_TEST, "run.trace.applied", NOTHING],
  [PY_TEST, "run.trace.stored", NOTHING],
  [PY_TEST, "run.answered(it))", "None)"],
  [PY_TEST, "run.answered(it, state)", "None"],
  ...["start", ...KINDS].map((kind): Part => [PY_TEST, `kind == "${kind}"`, "False"]),
  ...["RequestVoteRequest", "RequestVoteResponse"].map((type) =>
    skipInPython(`def on${type}(self, ${type.endsWith("Request") ? "request" : "reply"}):`),
  ),
  skipInPython("def onAppendEntriesRequest(self, request):"),
  skipInPython("def onAppendEntriesResponse(self, reply):"),
  skipInPython("def onPropose(self, proposal):"),
  skipInPython("def commit(self, index):"),
  [PY_RAFT, "else self.campaign()", "else self.reset_timer()"],

  [JS_TEST, "!trace.sent(life, request)", "false"],
  [
    JS_TEST,
    "run.call(life, to, () => deliver(trace.life(to), request), wait)",
    "deliver(trace.life(to), request)",
  ],
  [JS_TEST, "trace.received(life, reply)", "true"],
  [JS_TEST, "trace.received(life, request);", ""],
  [JS_TEST, "trace.sent(life, reply)", "true"],
  [JS_TEST, "trace.applied(life, index, command)", "index"],
  [JS_TEST, "trace.stored(life, change)", "change"],
  [JS_TEST, "() => run.answered(command))", "() => {})"],
  [JS_TEST, "run.answered(command, state)", "state"],
  ...["start", ...KINDS].map((kind): Part => [JS_TEST, `kind === "${kind}"`, "false"]),
  skipInJavaScript("async #campaign() {"),
  skipInJavaScript("async #onVoteRequest({ from, term, lastLogIndex, lastLogTerm }) {", "{}"),
  skipInJavaScript(
    "async #onEntries({ term, prevLogIndex, prevLogTerm, entries, leaderCommit }) {",
    "{}",
  ),
  skipInJavaScript("#onReply(peer, end, { success, conflictIndex }) {"),
  skipInJavaScript("async #adopt(term) {"),
  skipInJavaScript("  #commit(index) {"),
  skipInJavaScript("propose(command, done) {"),
];

/** The test stays green without these, and its report says what it has not tried. */
export const OPTIONAL: readonly (readonly [...Part, says: RegExp])[] = [
  [PY_TEST, "run.before_write", NOTHING, /no write could fail/],
  [PY_TEST, 'header={"stores": ["term", "vote", "entries"]}, ', "", /did not see: .*writes/],
  [JS_TEST, "run.beforeWrite(me)", "me", /no write could fail/],
  [JS_TEST, "header, virtual", "virtual", /did not see: .*writes/],
];

export const PLANTED: Planted = [...NEEDED, ...OPTIONAL].map(([file, old, edited]) =>
  inFile(`docs/examples/chaos/${file}`, [old, edited]),
);
