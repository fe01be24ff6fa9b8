// The files that are derived from spec/data/rules.json: the rules' types, their forgotten forms, and the
// model of a rule that has `modelLike`. It needs no Java and no build, because both read these files.
// @ts-check

/**
 * A row of the table. spec/data/README.md explains its fields.
 * @typedef {object} Rule
 * @property {string} name
 * @property {keyof typeof MODULES} module
 * @property {keyof typeof HARM} kind
 * @property {string} section
 * @property {string} sentence
 * @property {string} forgotten
 * @property {string | null} lost
 * @property {string} model
 * @property {string} [modelLike]
 * @property {string} signature
 * @property {boolean | string | null} without
 * @property {string} [heading]
 */
/** @typedef {(path: string) => string} Read the text of a file of the clone; empty if it has none */

/** The modules that have rules, with the names of their interface and of their forgotten forms. */
const MODULES = {
  Raft: { type: "Raft", forgotten: "ForgottenRules", section: 5 },
  RaftSnapshots: { type: "Snapshot", forgotten: "ForgottenSnapshotRules", section: 7 },
  RaftReads: { type: "Read", forgotten: "ForgottenReadRules", section: 8 },
  RaftMembership: { type: "Membership", forgotten: "ForgottenMembershipRules", section: 6 },
};

const HARM = {
  safety: "That violates `LOST`.",
  liveness: "That is safe, but stops progress.",
  cost: "That alone is safe.",
};

const REQUIRED = "name kind section sentence forgotten lost model signature without".split(" ");
const OPTIONAL = "module modelLike isRedundant heading".split(" ");
const MANIFEST = "spec/models/manifest.json";
const END_OF_MODULE = `${"=".repeat(77)}\n`;

/**
 * @param {Read} read
 * @returns {Map<string, string>} the new text of each derived file that is out of date
 * @throws if a row is incomplete, or if the table and the spec have different rules
 */
export function findStaleRuleFiles(read) {
  /** @type {Rule[]} */
  const rules = JSON.parse(read("spec/data/rules.json")).rules.map(checkRow);
  const files = new Map();
  const interfaces = [];
  for (const [module, { type, forgotten, section }] of Object.entries(MODULES)) {
    const own = rules.filter((rule) => rule.module === module);
    const heads = readRuleHeads(module, own, read);
    const file = `spec/models/${forgotten}.tla`;
    const [header] = /^.*?^EXTENDS \w+\n/ms.exec(read(file)) ?? [];
    const forms = own.flatMap((rule, position) => formatForgotten(rule, heads[position]));
    files.set(file, [header, ...forms, END_OF_MODULE].join("\n"));
    interfaces.push(
      `/** The rules of \`spec/${module}.tla\`, under their names and in their order (§${section}). */
export interface ${type}RulesOf<Server> {\n${own.map(formatMethod).join("\n")}}\n`,
    );
  }
  files.set("src/core/rule-types.ts", [formatTypesHeader(rules, read), ...interfaces].join("\n"));
  for (const rule of rules) if (rule.modelLike !== undefined) addModel(rule, files, read);
  return new Map([...files].filter(([file, text]) => dropLayout(text) !== dropLayout(read(file))));
}

/** @param {string} text without what the formatter may change */
function dropLayout(text) {
  return text.replaceAll(/\s|,(?=\s*[)}])/g, "");
}

/** @param {Rule} row */
function checkRow(row) {
  const rule = { ...row, module: row.module ?? "Raft" };
  const missing = REQUIRED.filter((field) => !(field in row));
  const unknown = Object.keys(row).filter((field) => ![...REQUIRED, ...OPTIONAL].includes(field));
  const model = `${rule.module.replace("Raft", "")}Forget${rule.name}`;
  const problem = [
    unknown.length > 0 && `has the unknown field ${unknown[0]}`,
    missing.length > 0 && `needs ${missing.join(", ")}`,
    !(rule.module in MODULES) && `needs one of the modules ${Object.keys(MODULES).join(", ")}`,
    !(rule.kind in HARM) && `needs one of the kinds ${Object.keys(HARM).join(", ")}`,
    (rule.kind === "safety") !== (rule.lost !== null) &&
      'needs a property in "lost" if its kind is safety, and otherwise null',
    rule.model !== model && `needs "model": "${model}"`,
  ].find(Boolean);
  if (problem) throw new Error(`The row ${rule.name} ${problem}.`);
  return rule;
}

/**
 * The left sides of the definitions in a module's section "Rules". They must be these rules.
 * @param {string} module
 * @param {readonly Rule[]} rules
 * @param {Read} read
 */
function readRuleHeads(module, rules, read) {
  const [section = ""] = /\(\* Rules[: ].*?\n-----/s.exec(read(`spec/${module}.tla`)) ?? [];
  const heads = [...section.matchAll(/^([A-Z]\w*)(?:\([^)]*\))?(?=\s*==)/gm)];
  for (let position = 0; position < Math.max(heads.length, rules.length); position++) {
    const [inSpec, inTable] = [heads[position]?.[1], rules[position]?.name];
    if (inSpec === inTable) continue;
    throw new Error(
      `The table has ${inTable ?? "no row"} where the section "Rules" of spec/${module}.tla has ` +
        `${inSpec ?? "no definition"}. Give both the same rules, in the same order.`,
    );
  }
  return heads.map(([head]) => head);
}

/**
 * @param {Rule} rule
 * @param {string | undefined} head
 */
function formatForgotten({ heading, forgotten, without }, head) {
  if (without === null) return [];
  const body = typeof without === "string" ? without : `${without}`.toUpperCase();
  const space = body.length > 55 ? "\n  " : " ";
  const definition = `\\* ${forgotten}\nForgotten${head} ==${space}${body}\n`;
  return heading === undefined ? [definition] : [`(* ${heading} *)\n`, definition];
}

/** @param {Rule} rule */
function formatMethod({ name, heading, sentence, section, forgotten, kind, lost, signature }) {
  const harm = `§${section}. If forgotten: ${forgotten} ${HARM[kind].replace("LOST", `${lost}`)}`;
  const comment = [sentence, harm].map((text) =>
    text.replaceAll(/(\S.{0,94})(?: |$)/g, "   * $1\n"),
  );
  const method = `${name.charAt(0).toLowerCase()}${name.slice(1)}${signature}`;
  return `${heading ? `  // ${heading}\n\n` : ""}  /**\n${comment.join("   *\n")}   */\n  ${method};\n`;
}

/**
 * @param {readonly Rule[]} rules
 * @param {Read} read
 */
function formatTypesHeader(rules, read) {
  const used = [...new Set(rules.flatMap(({ signature }) => signature.split(/\W+/)))].sort();
  const imports = ["configuration.ts", "entries.ts", "types.ts"].map((file) => {
    const exported = new Set(read(`src/core/${file}`).match(/(?<=^export (type|interface) )\w+/gm));
    return `import type { ${used.filter((name) => exported.has(name)).join(", ")} } from "./${file}";`;
  });
  return `/**
 * What each rule says, and what breaks without it. An editor shows this where a rule is used.
 * \`npm run renew\` writes this file: edit \`spec/data/rules.json\` instead. \`rules.ts\` has the code.
 *
 * Some rules get an argument that only their forgotten form reads. \`Server\` is a type parameter,
 * because a server has its rules: \`server.ts\` joins the two.
 */

${imports.join("\n")}

/** A set of voters. A majority of them is needed. */
export type VoterSet = readonly ServerId[];
`;
}

/**
 * Adds the model `modelLike` again, with this rule forgotten and no other. TLC counts its states later.
 * @param {Rule} rule
 * @param {Map<string, string>} files
 * @param {Read} read
 */
function addModel(rule, files, read) {
  /** @type {{ models: Record<string, unknown>[] }} */
  const manifest = JSON.parse(files.get(MANIFEST) ?? read(MANIFEST));
  const like = manifest.models.find(({ name }) => name === rule.modelLike && name !== rule.model);
  if (like === undefined)
    throw new Error(`The row ${rule.name} needs another model of ${MANIFEST} as "modelLike".`);
  const module = `MC${rule.model}`;
  const config = read(`spec/models/${like.config}`) || read(`spec/models/forgotten/${like.config}`);
  files.set(
    `spec/models/forgotten/${module}.cfg`,
    config
      .replaceAll(/^ +\w+ <- Forgotten\w+\n/gm, "")
      .replace(/^CONSTANTS\n( .*\n)*/m, `$&  ${rule.name} <- Forgotten${rule.name}\n`),
  );
  const frame = `(${"*".repeat(75)})`;
  const comment = "Written by `npm run renew` from spec/data/rules.json.".padEnd(71);
  files.set(
    `spec/models/forgotten/${module}.tla`,
    `---- MODULE ${module} ----\n${frame}\n(* ${comment} *)\n${frame}\n` +
      `EXTENDS ${like.module}, ${MODULES[rule.module].forgotten}\n\n${END_OF_MODULE}`,
  );
  const entry = {
    name: rule.model,
    module,
    config: `${module}.cfg`,
    shows: rule.forgotten,
    kind: rule.module === "Raft" ? "forgotten" : "safety",
    rule: rule.name,
    bounds: like.bounds,
    faults: like.faults,
    expected: rule.lost ?? "pass",
    size: "smoke",
    workers: 1,
    notTaken: like.notTaken,
    reaches: like.reaches,
  };
  const known = manifest.models.find(({ name }) => name === rule.model);
  if (known === undefined) manifest.models.push(entry);
  else Object.assign(known, entry);
  files.set(MANIFEST, `${JSON.stringify(manifest, null, 2)}\n`);
}
