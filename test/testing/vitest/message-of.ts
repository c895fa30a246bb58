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

/** Replaces all tokens with a placeholder, because they change between versions of lightcone. */
export function withoutTokens(text: string): string {
  return text.replace(/lc1_[\w-]+/g, 'lc1_…')
}
