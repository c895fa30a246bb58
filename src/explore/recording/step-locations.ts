/** A location in a step's text, such as that of a program's call: `(server.ts:31)`. */
const quotedLocation = /(?<=\()[\w.-]+\.[cm]?[jt]sx?:\d+(?=\))/g

interface LocatedStep {
  readonly method?: { readonly source: string }
  readonly source: string | null
  readonly text: string
}

/** Lists the source locations of a step, starting with the one that its report names. */
export function listStepLocations({ method, source, text }: LocatedStep): string[] {
  return [method?.source ?? [], source ?? [], text.match(quotedLocation) ?? []].flat()
}

/** Splits a location such as `lock.ts:12`. Any other text gives an empty file name. */
export function splitLocation(location: string): { file: string; line: number } {
  const [, file = '', line = 0] = /^(.+?):(\d+)(?::\d+)?$/.exec(location) ?? []
  return { file, line: Number(line) }
}
