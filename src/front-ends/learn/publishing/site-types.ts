// Collects what the course site's editor needs for type checking and completion. A `SiteName` is a
// completion item, with its documentation in `about`.

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import Module from 'node:module'
import { dirname, join } from 'node:path'
import { formatPath } from '../../../platform/corpus/project.ts'
import { browserModules, resolveLibraryModule } from '../../../platform/package-paths.ts'
import { formatLicenceNotices } from '../../../platform/runner/loader/licence-notices.ts'
import type { SiteName, SiteNames } from '../exercises/site-parts.ts'

/**
 * Loads the project's TypeScript compiler and declarations for the browser editor. Returns `null`
 * unless version 5 or 6 is installed; version 7 is a native binary.
 */
export function loadTypeScriptAssets(
  project: string,
): { compiler: string; files: { [x: string]: string } } | null {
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
    const libFiles = readdirSync(library).filter((file) =>
      /^lib\.(es|decorators).*\.d\.ts$/.test(file),
    )
    return {
      /** The compiler's source, as a script. */
      compiler: `${readFileSync(compiler, 'utf8')}\n${formatLicenceNotices([compiler])}\n`,
      /** Declarations of the standard library and lightcone, by the path that the compiler requests. */
      files: {
        ...Object.fromEntries(
          libFiles.map((file) => [`/${file}`, readFileSync(join(library, file), 'utf8')]),
        ),
        ...collectDeclarations(...Object.values(browserModules)),
      },
    }
  }
  return null
}

/**
 * Extracts lightcone's exports and the handler context's members from the declaration files, for
 * completion without a compiler.
 */
export function extractCompletions(): SiteNames {
  const files = collectDeclarations('lightcone')
  const entries = [...files['/lightcone/lightcone.d.ts']!.matchAll(/'\.\/(.+)\.ts'/g)]
  const exports = entries.flatMap(([, entry]) => [
    ...files[`/lightcone/${entry}.d.ts`]!.matchAll(
      /^export (?!type).*\{(.+)\} from '\.\.?\/(.+)\.ts'/gm,
    ),
  ])
  return {
    exports: exports.flatMap(([, names = '', file = '']) =>
      names
        .split(',')
        .map((name) => name.trim())
        .filter((name) => /^\w+$/.test(name))
        .map((name) => {
          const text = files[`/lightcone/${file}.d.ts`]!
          const declared = new RegExp(
            `${docstringPattern}export declare (?:function|const|class) ${name}\\b`,
          ).exec(text)
          return { name, about: stripCommentMarkers(declared?.[1]) }
        }),
    ),
    context: extractContextMembers(files['/lightcone/simulator/node/context.d.ts']!),
  }
}

const docstringPattern = String.raw`(?:/\*\*((?:(?!\*/)[\s\S])*)\*/\s*)?`

/** Returns the members of all `…Context` interfaces. */
function extractContextMembers(text: string): SiteName[] {
  const members = new Map<string, string>()
  for (const [, body = ''] of text.matchAll(/^export interface \w*Context<.*\{\n([\s\S]*?)^\}/gm))
    for (const [, about, name = ''] of body.matchAll(
      new RegExp(`^ {4}${docstringPattern}(?:readonly )?(\\w+)[?]?[(:<]`, 'gm'),
    ))
      if (!members.has(name)) members.set(name, stripCommentMarkers(about))
  return [...members].map(([name, about]) => ({ name, about }))
}

function stripCommentMarkers(comment = ''): string {
  return comment.replace(/^\s*\* ?/gm, '').trim()
}

/** Reads the declaration files of the given modules and their transitive imports. */
function collectDeclarations(...entries: readonly string[]): Record<string, string> {
  const root = dirname(resolveLibraryModule('engine'))
  const files: Record<string, string> = {}
  const queue = entries.map((entry) => join(root, `${entry}.d.ts`))
  for (const path of queue) {
    const name = `/lightcone/${formatPath(path, root)}`
    if (name in files) continue
    files[name] = readFileSync(path, 'utf8')
    for (const [, target = ''] of files[name].matchAll(/(?:from |import\()['"](\.[^'"]+)\.ts['"]/g))
      queue.push(join(dirname(path), `${target}.d.ts`))
  }
  return files
}
