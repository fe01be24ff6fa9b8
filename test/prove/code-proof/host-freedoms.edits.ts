/** The edits of host-freedoms.long.test.ts. */
import { inFile, type Planted } from "../../planted.ts";

export const GUARDS_OF_ADDRESSES = [
  ["with other members", "/\\ next = ConfigurationOf(s)", "ChangesFollowRules"],
  ["during a change", "/\\ LatestChangeIsCommitted(s)", "ViewTypes"],
] as const;

export const CHANGE_IS_COMMITTED =
  "/\\ Len(Placed(c)) = 0 \\/ LastPlaced(c).index <= c.commitIndex";

export const CHANGE_IS_DURABLE = "/\\ LatestChange(s) <= Len(durable)";

export const PLANTED: Planted = [
  ...GUARDS_OF_ADDRESSES.map(([, guard]) =>
    inFile("spec/extensions/RaftAddresses.tla", [guard, ""]),
  ),
  inFile("spec/proofs/Code.tla", [CHANGE_IS_COMMITTED, ""], [CHANGE_IS_DURABLE, ""]),
];
