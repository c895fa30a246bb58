// Most licences require their notice in every copy of the code. Reports, sites and the package's
// browser scripts are such copies, so each script ends with one comment per bundled package.

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isFile } from '../../corpus/project.ts'

/** Returns the comments for the installed packages that these modules belong to. */
export function formatLicenceNotices(moduleIds: readonly string[]): string {
  const folders = new Set(moduleIds.flatMap((id) => findPackageFolder(id) ?? []))
  const comments = [...folders].flatMap((folder) => {
    if (!isFile(join(folder, 'package.json'))) return []
    const { name, version, license } = JSON.parse(read(join(folder, 'package.json')))
    const own = moduleIds.filter((id) => findPackageFolder(id) === folder && isFile(id))
    const text = [`## ${name} ${version} (${license ?? 'no licence'})`, ...readNotices(folder, own)]
    return `/*! ${text.join('\n\n').replaceAll('*/', '* /')}\n*/`
  })
  return comments.sort().join('\n')
}

/** Returns the notices in some scripts, each once, as Markdown. */
export function extractLicenceNotices(scripts: readonly string[]): string {
  const notices = scripts.join().match(/(?<=^\/\*! )## [\s\S]*?(?=\*\/)/gm)
  return [...new Set(notices)].sort().join('\n')
}

function findPackageFolder(path: string): string | undefined {
  return /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/.exec(path)?.[0]
}

/** A package without a licence file has its notices in its README or at the top of its modules. */
function readNotices(folder: string, modules: readonly string[]): string[] {
  const readFiles = (pattern: RegExp) =>
    readdirSync(folder)
      .filter((name) => pattern.test(name) && isFile(join(folder, name)))
      .sort()
      .map((name) => read(join(folder, name)))
  const files = readFiles(/^(?:licen[cs]e|copying|(?:thirdparty)?notice)/i)
  if (files.length > 0) return files
  const excerpts = [
    ...readFiles(/^readme/i).map((text) => /^#* *licen[cs]e\b[\s\S]*/im.exec(text)?.[0]),
    ...modules.map((path) => /^(?:\s*\/\/.*|\s*\/\*[\s\S]*?\*\/)+/.exec(read(path))?.[0]),
  ]
  return [...new Set(excerpts)].filter((text): text is string => /copyright/i.test(text ?? ''))
}

function read(path: string): string {
  return readFileSync(path, 'utf8').replaceAll('\r', '').trim()
}
