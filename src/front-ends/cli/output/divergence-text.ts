import type { Divergence } from '../../../failures/diff.ts'

/**
 * Formats the transcripts around the divergence of two runs: the shared lines (`before`, numbered
 * from `from`), then each run's own lines (`a` and `b`, numbered from `divergesAt`), prefixed with the
 * run's name.
 */
export function formatDivergence(
  { before, a, b, from, divergesAt }: Divergence,
  nameA: string,
  nameB: string,
): string[] {
  const nameWidth = Math.max(nameA.length, nameB.length)
  const width = String(divergesAt + Math.max(a.length, b.length)).length + 1
  const numberLines = (name: string, first: number, texts: readonly string[]) =>
    texts.map(
      (text, index) => `${name.padEnd(nameWidth)}  ${`#${first + index}`.padStart(width)}${text}`,
    )
  const formatBranch = (name: string, texts: readonly string[]) =>
    texts.length === 0 ? [`${name.padEnd(nameWidth)}  ends`] : numberLines(name, divergesAt, texts)
  return [...numberLines('', from, before), ...formatBranch(nameA, a), ...formatBranch(nameB, b)]
}
