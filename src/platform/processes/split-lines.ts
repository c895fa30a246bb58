/**
 * Yields the lines of a text, which only `\n` ends. Use it for JSON lines: `node:readline` also
 * splits at U+2028 and U+2029, which `JSON.stringify` leaves unescaped in strings.
 *
 * The supervisor runs this function from its source text, so it must not refer to any value outside
 * itself.
 */
export async function* splitLines(chunks: AsyncIterable<string>): AsyncGenerator<string, void> {
  let unfinished = ''
  for await (const chunk of chunks) {
    const lines = chunk.split('\n')
    lines[0] = unfinished + lines[0]
    unfinished = lines.pop()!
    yield* lines
  }
  if (unfinished !== '') yield unfinished
}
