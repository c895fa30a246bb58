import { readdirSync, readFileSync } from 'node:fs'

/** A fenced block of a page. */
export interface Block {
  /** The fence's info string, such as `ts lock.ts` or `console`. */
  readonly info: string
  readonly text: string
}

/** A page of the manual. */
export interface Page {
  readonly path: string
  readonly text: string
  readonly blocks: readonly Block[]
}

/** The README and all pages under `docs`. */
export function readManual(): Page[] {
  const docs = readdirSync('docs', { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.md') && !path.startsWith('reference'))
    .map((path) => `docs/${path.replaceAll('\\', '/')}`)
  return ['README.md', ...docs.sort()].map((path) => {
    const text = readFileSync(path, 'utf8')
    const blocks = [...text.matchAll(/^(`{3,})([^\n]*)\n(.*?)^\1$/gms)]
    return {
      path,
      text,
      blocks: blocks.map(([, , info, inner]) => ({ info: info!, text: inner! })),
    }
  })
}

/** Recipes need database clients, so test/environments/servers compiles and runs them. */
export function isRecipe({ path }: Page): boolean {
  return path.startsWith('docs/recipes/')
}

/** Returns the code blocks whose info string has a language and a file name. */
export function extractFiles({ blocks }: Page): { readonly name: string; readonly text: string }[] {
  return blocks.flatMap(({ info, text }) => {
    const [, name] = /^(?:json|md|proto|ts) (\S+)$/.exec(info) ?? /^js (\S+\.mjs)$/.exec(info) ?? []
    return name === undefined ? [] : [{ name, text }]
  })
}

/** A command from a `console` block and the output shown for it. */
export interface Session {
  readonly args: readonly string[]
  readonly shown: string
}

export function extractSessions({ blocks }: Page): Session[] {
  return blocks
    .filter(({ info }) => info === 'console')
    .flatMap(({ text }) =>
      text.split(/^(?=\$ )/m).map((session) => {
        const [command = '', ...lines] = session.split('\n')
        return {
          args: command.replace(/^\$ npx lightcone /, '').split(' '),
          shown: lines.join('\n'),
        }
      }),
    )
}

/** Returns the anchors of a page's headings, formed as GitHub does. */
export function listAnchors(path: string): string[] {
  return [...readFileSync(path, 'utf8').matchAll(/^#+ (.*)$/gm)].map(([, title]) =>
    title!
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  )
}
