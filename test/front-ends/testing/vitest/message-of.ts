import { stripVTControlCharacters } from 'node:util'

/**
 * The message of a failing expectation, without colours.
 * @throws Error if the expectation passes.
 */
export function messageOf(expectation: () => void): string {
  try {
    expectation()
  } catch (error) {
    return stripVTControlCharacters((error as Error).message)
  }
  throw new Error('The expectation is met.')
}

/** Replaces tokens and the viewer's link, which depend on the version and on the machine. */
export function withoutTokens(text: string): string {
  return text
    .replace(/lc1_[\w-]+/g, 'lc1_…')
    .replace(/^Replay: .*/m, 'Replay: …')
    .replace(/^Viewer: .*/m, 'Viewer: …')
}
