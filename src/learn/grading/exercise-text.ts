/** What the text of an exercise says, by its headings. */
export interface ExerciseText {
  readonly title: string
  /** What is to be done. */
  readonly task: string
  readonly hints: readonly string[]
  /** What is told to who has done it. */
  readonly afterwards: string
  /** Where the solution stands, from the folder of the exercise. */
  readonly solution: string
  /** What stands in regions of the solution to begin with, by their names. */
  readonly start: ReadonlyMap<string, string>
  /** Answers that fail, each with what is found then. */
  readonly wrong: readonly WrongAnswer[]
}

export interface WrongAnswer {
  readonly found: string
  readonly regions: ReadonlyMap<string, string>
}

/** Reads the text of an exercise. @throws Error that says what is missing. */
export function parseExerciseText(text: string): ExerciseText {
  const [first = '', ...sections] = text.replaceAll('\r\n', '\n').split(/^## /m)
  const title = /^# (.+)$/m.exec(first)?.[1]
  if (title === undefined) throw new Error("it begins with no '# Title'")
  const solution = /^Solution: \[[^\]]*\]\(([^)]+)\)$/m.exec(first)
  const parts = sections.map((section) => {
    const at = section.indexOf('\n')
    return at < 0 ? [section, ''] : [section.slice(0, at).trim(), section.slice(at + 1).trim()]
  }) as [heading: string, body: string][]
  const named = (name: string) => parts.filter(([heading]) => heading === name).map(([, body]) => body)
  const unknown = parts.find(([heading]) => !/^(?:Start|Hint|Afterwards|Wrong: .+)$/.test(heading))
  if (unknown !== undefined)
    throw new Error(`'## ${unknown[0]}' is none of '## Start', '## Hint', '## Afterwards' and '## Wrong: …'`)
  const [start] = named('Start')
  if (start === undefined)
    throw new Error("it has no '## Start', which says what stands in the file to begin with")
  return {
    title,
    task: first
      .replace(/^# .+$/m, '')
      .replace(solution?.[0] ?? '', '')
      .trim(),
    hints: named('Hint'),
    afterwards: named('Afterwards')[0] ?? '',
    solution: solution?.[1] ?? 'solution.ts',
    start: regionsOf(start),
    wrong: parts
      .filter(([heading]) => heading.startsWith('Wrong: '))
      .map(([heading, body]) => ({ found: heading.slice('Wrong: '.length), regions: regionsOf(body) })),
  }
}

/** Fenced code, by the name of the region behind the language. */
function regionsOf(body: string): Map<string, string> {
  const regions = new Map<string, string>()
  for (const [, name = '', code = ''] of body.matchAll(/^```ts ([a-z0-9-]+)\n([\s\S]*?)^```$/gm))
    regions.set(name, code)
  return regions
}
