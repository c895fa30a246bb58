import { readdirSync, readFileSync } from 'node:fs'

const CODE_IN_MARKDOWN = /^(`{3,})[\s\S]*?^\1$|`[^`\n]+`/gm

/** Returns the identifiers in the code of the manual's written pages and of the templates. */
export function readUsedNames(): Set<string> {
  const pages = ['README.md', ...listFiles('docs', /^(?!reference).*\.md$/)]
  const code = [
    ...pages.flatMap((path) => readFileSync(path, 'utf8').match(CODE_IN_MARKDOWN) ?? []),
    ...listFiles('templates', /\.[jt]s$/).map((path) => readFileSync(path, 'utf8')),
  ]
  return new Set(code.flatMap((text) => text.match(/\w+/g) ?? []))
}

function listFiles(folder: string, pattern: RegExp): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => pattern.test(path))
    .map((path) => `${folder}/${path}`)
}
