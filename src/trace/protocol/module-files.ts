/** The file of a module that traces are checked with. It reads no folder, so it runs in a browser. */
export function fileOfModule(module: string): string {
  if (module === "TraceActions" || module === "TraceFields") return `spec/generated/${module}.tla`;
  if (/^(Trace|SafeSteps|SafeShapes)/.test(module)) return `spec/traces/${module}.tla`;
  if (module.startsWith("Safe")) return `spec/checker/${module}.tla`;
  if (module.startsWith("Forgotten")) return `spec/models/${module}.tla`;
  return `spec/${module}.tla`;
}
