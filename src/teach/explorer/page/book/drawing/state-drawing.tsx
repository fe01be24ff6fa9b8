/** One state of a design, drawn like the cluster of a lesson. Yellow marks what the step has changed. */
import { centresOf, extentOf, laneOf, lineOf, type Point, STAGE } from "../../geometry.ts";
import { classes, termColour } from "../../parts.tsx";
import { PILL_HEIGHT } from "../../pills.ts";
import {
  type Cells,
  labelOf,
  type MessageView,
  type ServerView,
  type Shown,
  type State,
  type StateView,
  viewOfState,
} from "./state-view.ts";

interface Props {
  readonly state: State;
  readonly before: State | undefined;
}

export function StateDrawing({ state, before }: Props) {
  const view = viewOfState(state, before);
  return (
    <div class="state">
      {view.servers.length > 0 && <Servers view={view} />}
      <div class="values">
        <Table view={view} />
        {view.rest.map(({ name, parts }) => (
          <p key={name}>
            <b>{name}</b>
            {parts.map((part) => (
              <Value key={part.text} value={part} />
            ))}
          </p>
        ))}
      </div>
    </div>
  );
}

function Value({ value }: { readonly value: Shown }) {
  return <span class={classes("value", { changed: value.hasChanged })}>{value.text}</span>;
}

/** The vote of the top server stands above it, where no message crosses it. */
const ROOM_FOR_VOTE = 12;

function Servers({ view: { servers, messages } }: { readonly view: StateView }) {
  const size = { width: 380, height: servers.length > 3 ? 370 : 320, margin: 56 };
  const names = servers.map(({ name }) => name);
  const centres = centresOf(names, size);
  const at = (server: string): Point => centres.get(server) ?? { x: 0, y: 0 };
  const extent = extentOf(centres);
  const top = extent.top - ROOM_FOR_VOTE;
  const height = extent.height + ROOM_FOR_VOTE;
  const pairs = names.flatMap((from) => names.map((to) => [from, to] as const));
  const words = servers.map((server) => [server.name, ...wordsOf(server)].join(", ")).join("; ");
  return (
    <svg class="stage" viewBox={`0 ${top} ${size.width} ${height}`} role="img" aria-label={words}>
      {pairs.map(
        ([from, to]) =>
          from < to && <path key={`${from} ${to}`} class="link" d={pathOf(at(from), at(to))} />,
      )}
      {pairs.map(([from, to]) => (
        <Lane
          key={`${from} to ${to}`}
          from={at(from)}
          to={at(to)}
          messages={messages.filter((each) => each.from === from && each.to === to)}
        />
      ))}
      {servers.map((server, index) => (
        <Server key={server.name} server={server} centre={at(server.name)} isTop={index === 0} />
      ))}
    </svg>
  );
}

const pathOf = (from: Point, to: Point) => `M${from.x} ${from.y}L${to.x} ${to.y}`;

function wordsOf(server: ServerView): readonly string[] {
  const labels = server.labels.map(({ name, text }) => labelOf(name, text));
  return [...labels, server.isDown ? "down" : "", voteOf(server)].filter(Boolean);
}

function voteOf({ name, vote }: ServerView): string {
  if (vote === null || vote.text === "none") return "";
  return `voted for ${vote.text === name ? "itself" : vote.text}`;
}

/** A design without terms has the colour of its value, or of its role. These are the terms with those colours. */
const COLOURS: ReadonlyMap<string, number> = new Map([
  ["red", 7],
  ["blue", 1],
  ["candidate", 2],
  ["leader", 3],
]);

function colourOf({ labels }: ServerView): number {
  const term = labels.find(({ name }) => name === "term");
  if (term !== undefined) return Number(term.text) || 0;
  return labels.map(({ text }) => COLOURS.get(text)).findLast(Boolean) ?? 0;
}

interface ServerProps {
  readonly server: ServerView;
  readonly centre: Point;
  readonly isTop: boolean;
}

function Server({ server, centre, isTop }: ServerProps) {
  const { name, labels, isDown, hasChanged, vote } = server;
  const { radius } = STAGE;
  const role = labels.find((label) => label.name === "role")?.text;
  const kinds = { Candidate: role === "candidate", down: isDown, actor: hasChanged };
  const nameY = 5 - 9 * labels.length;
  const voteY = isTop ? -radius - 14 : radius + 22;
  return (
    <g
      class={classes("server", kinds)}
      transform={`translate(${centre.x} ${centre.y})`}
      style={termColour(colourOf(server))}
    >
      {role === "leader" && !isDown && <circle class="ring" r={radius + 7} />}
      <circle class="body" r={radius} />
      <text class="name" y={nameY}>
        {name}
      </text>
      {labels.map((label, index) => (
        <text
          key={label.name}
          class={classes("role", { changed: label.hasChanged })}
          y={nameY + 18 * (index + 1)}
        >
          {labelOf(label.name, label.text)}
        </text>
      ))}
      <text class={classes("vote", { changed: vote?.hasChanged === true })} y={voteY}>
        {isDown ? "down" : voteOf(server)}
      </text>
    </g>
  );
}

interface LaneProps {
  readonly from: Point;
  readonly to: Point;
  readonly messages: readonly MessageView[];
}

/** A lane has room for one message. The list beside the drawing has all of them. */
function Lane({ from, to, messages }: LaneProps) {
  const message = messages.find(({ isNew }) => isNew) ?? messages.at(-1);
  if (message === undefined) return null;
  const lane = laneOf(from, to);
  const line = lineOf(from, to);
  const { x, y } = line.at(line.length / 2, 20);
  const more = messages.length > 1 ? ` +${messages.length - 1}` : "";
  const label = `${message.label}${more}`;
  const width = 7.5 * label.length + 12;
  return (
    <>
      <g class="lane">
        <path d={pathOf(lane.start, lane.end) + lane.head} />
      </g>
      <g
        class={classes("message", { changed: message.isNew })}
        transform={`translate(${x} ${y})`}
        style={termColour(message.term)}
      >
        <title>{message.text}</title>
        <rect x={-width / 2} y={-PILL_HEIGHT / 2} width={width} height={PILL_HEIGHT} rx={11} />
        <text dy="0.36em">{label}</text>
      </g>
    </>
  );
}

/** Empty places show where entries will come. */
const MIN_COLUMNS = 2;

function Table({ view: { servers, rows } }: { readonly view: StateView }) {
  const logs = [...servers.flatMap(({ name, log }) => (log ? { name, cells: log } : [])), ...rows];
  const length = Math.max(MIN_COLUMNS, ...logs.map(({ cells }) => cells.length));
  const indexes = Array.from({ length }, (_, index) => index + 1);
  const variables = servers[0]?.others.map(({ name }) => name) ?? [];
  return (
    <>
      {logs.length > 0 && (
        <div class="logs" tabindex={0} role="group" aria-label="Logs">
          <table>
            <thead>
              <tr>
                <th scope="col">index</th>
                {indexes.map((index) => (
                  <th scope="col" class="index" key={index}>
                    {index}
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>
              {logs.map(({ name, cells }) => (
                <tr key={name}>
                  <th scope="row">{name}</th>
                  {indexes.map((index) => (
                    <Cell key={index} cell={cells[index - 1]} />
                  ))}
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {variables.map((variable, column) => (
        <p key={variable}>
          <b>{variable}</b>
          {servers.map((server) => {
            const value = server.others[column];
            if (value === undefined || isUnused(value, server)) return null;
            const text = `${server.name}: ${value.text}`;
            return <Value key={server.name} value={{ ...value, text }} />;
          })}
        </p>
      ))}
    </>
  );
}

const OF_LEADERS = ["nextIndex", "matchIndex"];

/** A follower's tables about its peers mean nothing, and would bury the leader's. */
function isUnused(value: Shown, { labels }: ServerView): boolean {
  const isFollower = labels.some(({ name, text }) => name === "role" && text === "follower");
  return isFollower && OF_LEADERS.includes(value.name) && !value.hasChanged;
}

function Cell({ cell }: { readonly cell: Cells[number] | undefined }) {
  if (cell === undefined) return <td class="cell" />;
  return (
    <td
      class={classes("cell entry", { changed: cell.hasChanged, compacted: cell.isInSnapshot })}
      style={termColour(cell.number)}
    >
      <b>{cell.number}</b>
      {cell.isInSnapshot && <small>snapshot</small>}
    </td>
  );
}
