import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { BuiltCommand } from '../built-command.ts'

describe('lightcone new', () => {
  let project: BuiltCommand

  beforeEach(() => {
    project = new BuiltCommand()
  })

  afterEach(() => project.remove())

  it('creates a protocol whose bug the printed commands find', { tags: 'slow' }, async () => {
    const { code, out } = await project.run(['new', 'two-leaders'])
    expect(code).toBe(0)
    const commands = [...out.matchAll(/^ {2}npx lightcone (.*)$/gm)].map(([, words]) =>
      words!.split(' '),
    )
    expect(commands.map(([name]) => name)).toEqual(['run', 'explain'])
    for (const words of commands) {
      const told = await project.run([...words, '--no-corpus'])
      expect([told.code, told.out]).toEqual([1, expect.stringContaining('mutual exclusion')])
    }
    const protocol = project.read('scenarios/two-leaders.ts').toString()
    project.write('scenarios/two-leaders.ts', protocol.replace('// persistent', 'persistent'))
    expect((await project.run(['run', 'two-leaders'])).code).toBe(0)
  })

  it('writes a starter in another language, and overwrites no program', async () => {
    expect((await project.run(['new', 'log', '--language', 'go'])).code).toBe(0)
    expect(project.read('scenarios/log.ts').toString()).toContain("['go', 'run', 'log-server.go']")
    expect(project.read('scenarios/log-server.go').toString()).toContain('package main')
    project.write('scenarios/mine-server.py', 'mine')
    for (const flags of ['python', 'cobol', 'go --suite placement', 'go --service'])
      expect((await project.run(['new', 'mine', '--language', ...flags.split(' ')])).err).toContain(
        'Expected',
      )
    expect(project.read('scenarios/mine-server.py').toString()).toBe('mine')
    expect(existsSync(join(project.folder, 'scenarios/mine.ts'))).toBe(false)
  })

  it('warns when a file of the same name hides the created one', { tags: 'slow' }, async () => {
    const warn = async (name: string) => (await project.run(['replay', name, '--seed', '1'])).err
    await project.run(['new', 'lock'])
    expect(await warn('lock')).toBe('')
    project.write('lock.ts', project.read('scenarios/lock.ts').toString())
    expect(await warn('lock')).toBe(
      "! 'lock' names both lock.ts, which is used, and scenarios/lock.ts. Rename one.\n",
    )
    expect(await warn('lock.ts')).toBe('')
    expect(await warn('scenarios/lock')).toBe('')
  })

  it('creates a test, and prints where to run it and what to install', async () => {
    project.write('package.json', '{}')
    project.write('node_modules/vitest/package.json', '{}')
    project.write('src/main.ts', '')
    const { out } = await project.run(['new', 'lease'], { from: 'src' })
    expect(project.read('scenarios/lease.test.mts').toString()).toContain(
      "import lock from './lease.mjs'\n",
    )
    expect(out).toMatch(
      / {2}cd \.\.\n {2}npm pack .*\n {2}npm install --save-dev \.\/lightcone-[\d.]+\.tgz\n {2}npx vitest run scenarios\/lease\.test\.mts\n$/,
    )
  })

  it('prints npx only where npx would not install a package from the registry', async () => {
    const create = async (name: string) =>
      (await project.run(['new', name], { env: { npm_config_prefix: project.folder } })).out
    const elsewhere = await create('first')
    expect(elsewhere).not.toContain('npx lightcone')
    expect(elsewhere).toMatch(/ {2}node .*dist\/cli\/main\.js"? run first\n/)
    project.write('node_modules/.bin/lightcone', '')
    expect(await create('second')).toContain('npx lightcone run second')
  })

  it('reports an unwritable folder', async () => {
    project.write('scenarios', 'This is no folder.')
    const { code, err } = await project.run(['new', 'lock'])
    expect([code, err]).toEqual([64, expect.stringContaining('no file was written')])
  })

  it.each([
    ['a lock', 'npx lightcone new a-lock\n'],
    ['lock.ts', 'npx lightcone new lock\n'],
    ['2', 'npx lightcone new lock\n'],
    ['mine', 'there is mine.ts, which is left as it is'],
    ['tested', 'there is scenarios/tested.test.ts, which is left as it is'],
  ])('rejects the name %j with a suggestion', async (name, message) => {
    project.write('mine.ts', 'export {}\n')
    project.write('scenarios/tested.test.ts', 'export {}\n')
    const { code, err } = await project.run(['new', name])
    expect([code, err]).toEqual([64, expect.stringContaining(message)])
    expect(existsSync(join(project.folder, 'scenarios', `${name}.ts`))).toBe(false)
  })
})
