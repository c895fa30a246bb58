/** Formats property names for use inside a sentence. */
export function quoteNames(names: readonly string[]): string {
  return names.map((name) => `'${name}'`).join(', ')
}
