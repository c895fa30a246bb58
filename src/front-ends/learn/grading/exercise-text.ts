/** The parsed sections of an `exercise.md`. */
export interface ExerciseText {
  readonly title: string
  readonly task: string
  readonly hints: readonly string[]
  /** Text shown after the exercise is solved. */
  readonly afterwards: string
  /** Path of the solution, relative to the exercise's folder. */
  readonly solution: string
  /** The starter code for each marked region of the solution; `null` without a `## Start`. */
  readonly start: Regions | null
  /** Answers that must fail. The label of each is text that its feedback must contain. */
  readonly wrong: readonly Variant[]
  /** Answers that must pass. The label of each describes its design. */
  readonly correct: readonly Variant[]
  /** The text that names the mutants of the solution that are still correct. */
  readonly equivalentMutants: string
}

/** Replacements for the marked regions of a solution, by region name. */
export type Regions = ReadonlyMap<string, string>

/** An answer that differs from the solution in some regions. */
export interface Variant {
  /** Its heading, without `Wrong: ` or `Correct: `. */
  readonly label: string
  readonly regions: Regions
}

const KNOWN_HEADING = /^(?:Start|Hint|Afterwards|Equivalent mutants|(?:Wrong|Correct): .+)$/

/**
 * Parses an `exercise.md`.
 * @throws Error if the title is missing or a section is unknown.
 */
export function parseExerciseText(text: string): ExerciseText {
  const { introduction, sections } = splitSections(text)
  const title = /^# (.+)$/m.exec(introduction)?.[1]
  if (title === undefined) throw new Error("it begins with no '# Title'")
  const solution = /^Solution: \[[^\]]*\]\(([^)]+)\)$/m.exec(introduction)
  const getSections = (name: string) =>
    sections.filter(({ heading }) => heading === name).map(({ body }) => body)
  const unknown = sections.find(({ heading }) => !KNOWN_HEADING.test(heading))
  if (unknown !== undefined)
    throw new Error(
      `'## ${unknown.heading}' is none of '## Start', '## Hint', '## Afterwards', '## Wrong: …', '## Correct: …' and '## Equivalent mutants'`,
    )
  const [start] = getSections('Start')
  return {
    title,
    task: introduction
      .replace(/^# .+$/m, '')
      .replace(solution?.[0] ?? '', '')
      .trim(),
    hints: getSections('Hint'),
    afterwards: getSections('Afterwards')[0] ?? '',
    solution: solution?.[1] ?? 'solution.ts',
    start: start === undefined ? null : parseRegions(start),
    wrong: parseVariants(text, 'Wrong'),
    correct: parseVariants(text, 'Correct'),
    equivalentMutants: getSections('Equivalent mutants').join('\n'),
  }
}

/** Parses the `## Wrong: …` or `## Correct: …` sections of a Markdown file. */
export function parseVariants(text: string, kind: 'Wrong' | 'Correct'): Variant[] {
  const prefix = `${kind}: `
  return splitSections(text)
    .sections.filter(({ heading }) => heading.startsWith(prefix))
    .map(({ heading, body }) => ({
      label: heading.slice(prefix.length),
      regions: parseRegions(body),
    }))
}

function splitSections(text: string) {
  const [introduction = '', ...rest] = text.split(/^## /m)
  const sections = rest.map((section) => {
    const [heading = '', ...lines] = section.split('\n')
    return { heading: heading.trim(), body: lines.join('\n').trim() }
  })
  return { introduction, sections }
}

/** Extracts fenced code blocks, keyed by the region name that follows the language tag. */
function parseRegions(body: string): Regions {
  const blocks = body.matchAll(/^```ts ([a-z0-9-]+)\n([\s\S]*?)^```$/gm)
  return new Map([...blocks].map(([, name, code]) => [name!, code!]))
}
