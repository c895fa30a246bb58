import { existsSync, readdirSync, readFileSync } from 'node:fs'
import Module from 'node:module'
import { dirname, join, relative } from 'node:path'
import type { SiteName, SiteNames } from '../../course/site-parts.ts'
import { ownModule, portableModules } from '../../runner/package-paths.ts'

interface Types {
  /** The compiler, as a script. */
  readonly compiler: string
  /** Declarations of the language and of lightcone, by the paths that the compiler looks for. */
  readonly files: Readonly<Record<string, string>>
}

/**
 * TypeScript as a project has it, with all that it needs to know; `null` where there is none that runs in a page: from 7 on, it
 * is a program of its own.
 */
export function typesFor(project: string): Types | null {
  const { resolve } = Module.createRequire(join(project, 'package.json'))
  for (const name of ['typescript', 'typescript-6']) {
    let manifest: string
    try {
      manifest = resolve(`${name}/package.json`)
    } catch {
      continue
    }
    const library = join(dirname(manifest), 'lib')
    const compiler = join(library, 'typescript.js')
    const { version } = JSON.parse(readFileSync(manifest, 'utf8')) as { readonly version: string }
    if (!/^[56]\./.test(version) || !existsSync(compiler)) continue
    const language = readdirSync(library).filter((file) => /^lib\.(es|decorators).*\.d\.ts$/.test(file))
    return {
      compiler: readFileSync(compiler, 'utf8'),
      files: {
        ...Object.fromEntries(
          language.map((file) => [`/${file}`, readFileSync(join(library, file), 'utf8')]),
        ),
        ...declarations(...Object.values(portableModules)),
      },
    }
  }
  return null
}

/** What lightcone exports and handlers are given, as its declarations say. */
export function declaredNames(): SiteNames {
  const files = declarations('lightcone')
  const entries = [...files['/lightcone/lightcone.d.ts']!.matchAll(/'\.\/(.+)\.ts'/g)]
  const exports = entries.flatMap(([, entry]) => [
    ...files[`/lightcone/${entry}.d.ts`]!.matchAll(/^export (?!type).*\{(.+)\} from '\.\.?\/(.+)\.ts'/gm),
  ])
  return {
    exports: exports.flatMap(([, names = '', file = '']) =>
      names
        .split(',')
        .map((name) => name.trim())
        .filter((name) => /^\w+$/.test(name))
        .map((name) => {
          const text = files[`/lightcone/${file}.d.ts`]!
          const declared = new RegExp(`${docstring}export declare (?:function|const|class) ${name}\\b`).exec(
            text,
          )
          return { name, about: plain(declared?.[1]) }
        }),
    ),
    context: membersOf(files['/lightcone/node/context.d.ts']!),
  }
}

const docstring = String.raw`(?:/\*\*((?:(?!\*/)[\s\S])*)\*/\s*)?`

/** The members of all kinds of context. */
function membersOf(text: string): SiteName[] {
  const members = new Map<string, string>()
  for (const [, body = ''] of text.matchAll(/^export interface \w*Context<.*\{\n([\s\S]*?)^\}/gm))
    for (const [, about, name = ''] of body.matchAll(
      new RegExp(`^ {4}${docstring}(?:readonly )?(\\w+)[?]?[(:<]`, 'gm'),
    ))
      if (!members.has(name)) members.set(name, plain(about))
  return [...members].map(([name, about]) => ({ name, about }))
}

function plain(about = ''): string {
  return about.replace(/^\s*\* ?/gm, '').trim()
}

/** The declarations of some of lightcone's modules, and all that they need. */
function declarations(...entries: readonly string[]): Record<string, string> {
  const root = dirname(ownModule('index'))
  const files: Record<string, string> = {}
  const waiting = entries.map((entry) => join(root, `${entry}.d.ts`))
  for (const path of waiting) {
    const name = `/lightcone/${relative(root, path).replaceAll('\\', '/')}`
    if (name in files) continue
    files[name] = readFileSync(path, 'utf8')
    for (const [, target = ''] of files[name].matchAll(/(?:from |import\()['"](\.[^'"]+)\.ts['"]/g))
      waiting.push(join(dirname(path), `${target}.d.ts`))
  }
  return files
}
