/** A location in a step's text, such as that of a program's call: `(server.ts:31)`. */
const quotedLocation = /(?<=\()[\w.-]+\.[cm]?[jt]sx?:\d+(?=\))/g

/** The prefix of locations in lightcone's own protocols and systems. */
export const libraryPrefix = 'lightcone/'

/** A function of the user's that a step of a shipped node ran. */
export interface UserFunction {
  /** Its name in the node's options, such as `apply`; empty for a variant's handler or rule. */
  readonly name: string
  readonly source: string
}

interface LocatedStep {
  readonly functions?: readonly UserFunction[] | undefined
  readonly method?: { readonly source: string }
  readonly source: string | null
  readonly text: string
}

/** Lists the source locations of a step, starting with the one that its report names. */
export function listStepLocations({ method, source, functions, text }: LocatedStep): string[] {
  const sources = functions?.map((each) => each.source) ?? source ?? []
  return [method?.source ?? [], sources, text.match(quotedLocation) ?? []].flat()
}

export function isUserSource(source: string | null): source is string {
  return source !== null && !source.startsWith(libraryPrefix)
}

/** Splits a location such as `lock.ts:12`. Any other text gives an empty file name. */
export function splitLocation(location: string): { file: string; line: number } {
  const [, file = '', line = 0] = /^(.+?):(\d+)(?::\d+)?$/.exec(location) ?? []
  return { file, line: Number(line) }
}
