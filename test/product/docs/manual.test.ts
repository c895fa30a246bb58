import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { extractFiles, extractSessions, isRecipe, listAnchors, readManual } from './pages.ts'

const pages = readManual()
const guides = pages.filter((page) => !isRecipe(page))
const commands: BuiltCommand[] = []

function newFolder(): BuiltCommand {
  const command = new BuiltCommand()
  commands.push(command)
  return command
}

afterAll(() => {
  for (const command of commands) command.remove()
})

it('has examples that compile', { tags: 'slow' }, () => {
  const { folder, main } = newFolder()
  mkdirSync(join(folder, 'node_modules'))
  for (const name of ['vitest', 'fast-check', 'xstate', '@types'])
    symlinkSync(resolve('node_modules', name), join(folder, 'node_modules', name), 'junction')
  symlinkSync(resolve(main, '../../..'), join(folder, 'node_modules/lightcone'), 'junction')
  const files = guides.flatMap((page, index) =>
    extractFiles(page).map((file) => ({ ...file, folder: `page${index}` })),
  )
  for (const file of files) {
    const path = join(folder, file.folder, file.name)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, file.text)
  }
  const compilerOptions = {
    ...{ strict: true, noEmit: true, skipLibCheck: true, target: 'es2023', module: 'nodenext' },
    ...{ allowImportingTsExtensions: true, types: ['node'] },
  }
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
  writeFileSync(
    join(folder, 'tsconfig.json'),
    JSON.stringify({ compilerOptions, include: ['page*/**/*.ts'] }),
  )
  const tsc = resolve('node_modules/typescript/bin/tsc')
  expect(files.length).toBeGreaterThan(5)
  expect(
    captureOutput(() => execFileSync(process.execPath, [tsc, '-p', folder], { encoding: 'utf8' })),
  ).toBe('')
})

function captureOutput(run: () => string): string {
  try {
    return run()
  } catch (error) {
    return (error as { readonly stdout: string }).stdout
  }
}

describe.each(
  guides.filter((page) => extractFiles(page).length > 0).map((page) => [page.path, page] as const),
)('%s', (_path, page) => {
  const command = newFolder()
  for (const { name, text } of extractFiles(page)) command.write(name, text)

  it('shows what its commands print', { tags: 'slow' }, async () => {
    for (const { args, shown } of extractSessions(page)) {
      const { out } = await command.run(args)
      // A line with only an ellipsis matches any lines.
      const parts = shown.split(/^…\n/m)
      for (const part of parts) expect(out).toContain(part)
      if (parts.length === 1) expect(out).toBe(shown)
    }
  })

  it('has scenarios that pass, except those whose output it shows', { tags: 'slow' }, async () => {
    const mentioned = extractSessions(page).flatMap(({ args }) => args)
    for (const { name, text } of extractFiles(page)) {
      if (mentioned.includes(name) || !text.includes('export default scenario(')) continue
      const { code, out } = await command.run(['run', name, '--seeds', '20', '--no-corpus'])
      expect([code, out]).toEqual([0, expect.stringContaining('✓')])
    }
  })
})

describe('sweeps of shipped scenarios', { tags: 'slow' }, () => {
  const sweeps = pages.flatMap(
    ({ text }) =>
      text.replaceAll('\\\n', '').match(/(?<=npx lightcone )sweep [\w-]+\/[^`#\n]*/g) ?? [],
  )

  it.each(sweeps)('%s', async (line) => {
    const args = line.trim().split(/\s+/)
    const { code, err } = await newFolder().run([...args, '--seeds', '1'])
    expect(code, err).toBe(0)
  })
})

describe('links', () => {
  const links = pages.flatMap(({ path, text }) =>
    // Strip code, which may contain text that looks like a link.
    [...text.replace(/^(`{3,})[\s\S]*?^\1$|`[^`\n]*`/gm, '').matchAll(/\]\(([^)\s]+)\)/g)].map(
      ([, to]) => [path, to!] as const,
    ),
  )

  it.each(links.filter(([, to]) => !/^https?:/.test(to)))('of %s resolve: %s', (path, to) => {
    const [file, heading] = to.split('#') as [string, string?]
    const target = file === '' ? path : join(dirname(path), file)
    expect(existsSync(target)).toBe(true)
    if (heading === undefined) return
    expect(listAnchors(target)).toContain(heading)
  })
})
