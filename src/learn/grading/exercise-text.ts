/** The parsed sections of an `exercise.md`. */
export interface ExerciseText {
  readonly title: string
  readonly task: string
  readonly hints: readonly string[]
  /** Text shown after the exercise is solved. */
  readonly afterwards: string
  /** Path of the solution, relative to the exercise's folder. */
  readonly solution: string
  /** The starter code that replaces each marked region of the solution, by region name. */
  readonly start: ReadonlyMap<string, string>
  /** Answers that must fail, each with its expected message in `found`. */
  readonly wrong: readonly WrongAnswer[]
}

export interface WrongAnswer {
  /** Text that the feedback on this answer must contain. */
  readonly found: string
  readonly regions: ReadonlyMap<string, string>
}

/**
 * Parses an `exercise.md`.
 * @throws Error if a section is missing or unknown.
 */
export function parseExerciseText(text: string): ExerciseText {
  const [first = '', ...sections] = text.replaceAll('\r\n', '\n').split(/^## /m)
  const title = /^# (.+)$/m.exec(first)?.[1]
  if (title === undefined) throw new Error("it begins with no '# Title'")
  const solution = /^Solution: \[[^\]]*\]\(([^)]+)\)$/m.exec(first)
  const parts = sections.map((section) => {
    const lineEnd = section.indexOf('\n')
    return lineEnd < 0
      ? [section, '']
      : [section.slice(0, lineEnd).trim(), section.slice(lineEnd + 1).trim()]
  }) as [heading: string, body: string][]
  const getSections = (name: string) =>
    parts.filter(([heading]) => heading === name).map(([, body]) => body)
  const unknown = parts.find(([heading]) => !/^(?:Start|Hint|Afterwards|Wrong: .+)$/.test(heading))
  if (unknown !== undefined)
    throw new Error(
      `'## ${unknown[0]}' is none of '## Start', '## Hint', '## Afterwards' and '## Wrong: …'`,
    )
  const [start] = getSections('Start')
  if (start === undefined) throw new Error("it has no '## Start', which gives the starter code")
  return {
    title,
    task: first
      .replace(/^# .+$/m, '')
      .replace(solution?.[0] ?? '', '')
      .trim(),
    hints: getSections('Hint'),
    afterwards: getSections('Afterwards')[0] ?? '',
    solution: solution?.[1] ?? 'solution.ts',
    start: parseRegions(start),
    wrong: parts
      .filter(([heading]) => heading.startsWith('Wrong: '))
      .map(([heading, body]) => ({
        found: heading.slice('Wrong: '.length),
        regions: parseRegions(body),
      })),
  }
}

/** Extracts fenced code blocks, keyed by the region name that follows the language tag. */
function parseRegions(body: string): Map<string, string> {
  const regions = new Map<string, string>()
  for (const [, name = '', code = ''] of body.matchAll(/^```ts ([a-z0-9-]+)\n([\s\S]*?)^```$/gm))
    regions.set(name, code)
  return regions
}
