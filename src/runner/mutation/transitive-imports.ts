/** Returns a file and its transitive imports. */
export function collectTransitiveImports(
  path: string,
  imports: ReadonlyMap<string, readonly string[]>,
): ReadonlySet<string> {
  const files = new Set([path])
  for (const file of files) for (const imported of imports.get(file) ?? []) files.add(imported)
  return files
}
