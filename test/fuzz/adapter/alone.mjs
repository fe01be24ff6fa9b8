/** A Raft for a cluster of one server, as a function from a call to its answer. */
export function alone() {
  /** @type {{ currentTerm: number, votedFor: string | null, log: object[] }} */
  let disk;
  let role = "";
  let commitIndex = 0;
  return (
    /** @type {import("../../../src/fuzz/targets/adapter/protocol/protocol.ts").AdapterRequest<unknown, typeof disk>} */ request,
  ) => {
    if (request.do === "start") {
      disk = request.disk ?? { currentTerm: 0, votedFor: null, log: [] };
      [role, commitIndex] = ["Follower", 0];
    } else if (request.do === "timeout") {
      disk = { ...disk, currentTerm: disk.currentTerm + 1, votedFor: request.server };
      role = "Leader";
    } else if (request.do === "propose" && role === "Leader") {
      commitIndex = disk.log.push({ term: disk.currentTerm, command: request.command });
    }
    return { state: { ...disk, role, commitIndex }, disk };
  };
}
