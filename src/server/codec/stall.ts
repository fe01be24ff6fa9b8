/** Why a state machine cannot be counted on. */
export type Stall = "hangs" | "catchesUp";

/**
 * Reads a server's reason for not taking over. A pong has only that text, also from an earlier
 * release. The texts are those of `MachineTurns.overdue` and `Replay.obstacle`.
 */
export function readStall(whyUnfitToLead: string | null): Stall | null {
  if (whyUnfitToLead === null) return null;
  if (/(apply|snapshot) has not returned/.test(whyUnfitToLead)) return "hangs";
  return /restore has not returned|still replays its log/.test(whyUnfitToLead) ? "catchesUp" : null;
}
