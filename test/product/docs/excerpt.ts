import { expect } from 'vitest'

/** Expects the parts of `excerpt` in `actual`, in order. An ellipsis between them matches any text. */
export function expectExcerpt(actual: string, excerpt: string): void {
  let rest = actual
  for (const part of excerpt.split('…').map((text) => text.trim())) {
    expect(rest).toContain(part)
    rest = rest.slice(rest.indexOf(part) + part.length)
  }
}
