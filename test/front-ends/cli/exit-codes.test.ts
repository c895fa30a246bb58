import { spawnSync } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { beforeEach, describe, expect, it } from 'vitest'
import { BuiltCommand } from './built-command.ts'

const scenario = `import { always, defineNode, ms, scenario } from 'lightcone'
  const clock = defineNode('clock', {
    initial: () => ({ ticks: 0 }),
    boot: (_, ctx) => ctx.after(ms(1), 'tick'),
    timeout: { tick(state, ctx) { state.ticks++; ctx.after(ms(1), 'tick') } },
  })
  export default scenario({
    title: 'clock',
    nodes: { n1: clock() },
    until: ms(50),
    seeds: 1,
    holds: [always('is early', clock, ([state]) => state.ticks < (process.env.LIMIT ?? 100))],
  })`

let command: BuiltCommand
beforeEach(() => {
  command = new BuiltCommand()
  command.write('clock.mjs', scenario)
  return () => command.remove()
})

function runShell(script: string) {
  const define = 'node=$0 main=$1; lightcone() { "$node" "$main" "$@"; }'
  return spawnSync('sh', ['-c', `${define}; ${script}`, process.execPath, command.main], {
    cwd: command.folder,
    encoding: 'utf8',
    timeout: 60_000,
    killSignal: 'SIGKILL',
  })
}

describe('a standard stream that cannot be written', { tags: ['slow', 'linux'] }, () => {
  it.each([
    ['lightcone run clock.mjs > /dev/full', 64],
    ['export LIMIT=5; lightcone replay clock.mjs --seed 1 > /dev/full', 64],
    ['lightcone replay clock.mjs --seed 1 --expect-pass > /dev/full', 125],
    // The help is one write, of which the file takes a part.
    ['ulimit -f 1; lightcone run --help > help.txt', 64],
  ])('gives one line in `%s`', (script, code) => {
    const { status, stderr } = runShell(script)
    expect(stderr).toMatch(/^Expected to write to standard output, .*(ENOSPC|EFBIG).*\n$/)
    expect(status).toBe(code)
  })

  it('may be standard error', () => {
    expect(runShell('lightcone run clock.mjs --json 2> /dev/full').status).toBe(64)
  })
})

describe('an output file', { tags: ['slow', 'posix'] }, () => {
  it.each([
    ['r.html', 'run clock.mjs --report r.html'],
    ['r.jsonl', 'replay clock.mjs --seed 1 --export r.jsonl'],
  ])('such as %s is unchanged after a failed write', (path, args) => {
    runShell(`lightcone ${args}`)
    const earlier = `${command.read(path)} earlier`
    command.write(path, earlier)
    const { status, stderr } = runShell(`ulimit -f 0; lightcone ${args}`)
    expect(stderr).toMatch(/^Expected to save .*the previous file is unchanged.*\n$/)
    expect(status).toBe(64)
    expect(String(command.read(path))).toBe(earlier)
    expect(readdirSync(command.folder).toSorted()).toEqual(['clock.mjs', path])
  })

  it('of JUnit is absent after a failed write, although the error would fit', () => {
    command.write('clock.mjs', scenario.replace('is early', 'early '.repeat(500)))
    const { status, stderr } = runShell(
      'export LIMIT=5; ulimit -f 2; lightcone run clock.mjs --no-corpus --reporter junit --output-file r.xml',
    )
    expect([status, stderr]).toEqual([64, expect.stringContaining('no file was written')])
    expect(readdirSync(command.folder)).toEqual(['clock.mjs'])
  })

  it('of JUnit may be a symbolic link', () => {
    command.write('kept.xml', '<?xml?>')
    runShell('ln -s kept.xml r.xml; lightcone run clock.mjs --reporter junit --output-file r.xml')
    expect(String(command.read('kept.xml'))).toContain('<testcase')
  })

  it('such as the campaign log keeps only whole lines', () => {
    const module = new URL('../../../src/platform/runner/campaign-log/log-file.ts', import.meta.url)
    command.write('ledger.jsonl', '{}\n')
    command.write(
      'append.mjs',
      `import { appendEntries } from '${module}'
      appendEntries('ledger.jsonl', [{ scenario: 'long'.repeat(500) }])`,
    )
    expect(runShell('ulimit -f 1; "$node" append.mjs').stderr).toContain('EFBIG')
    expect(String(command.read('ledger.jsonl'))).toBe('{}\n')
  })

  it('may be standard output, also if that is a file', () => {
    const replay = 'lightcone replay clock.mjs --seed 1 --format jsonl --export /dev/fd/3'
    runShell(`${replay} 3>&1 > /dev/null | cat > piped; { ${replay}; echo end >&3; } 3>> kept`)
    expect(String(command.read('piped'))).toMatch(/^\{.*\}\n$/s)
    expect(String(command.read('kept'))).toBe(`${command.read('piped')}end\n`)
  })
})

it('SIGTERM ends a command whose scenario has a real timer', { tags: ['slow', 'posix'] }, () => {
  const terminate = `import { isMainThread } from 'node:worker_threads'
    if (isMainThread) setInterval(() => {
      if (process.listenerCount('SIGTERM') > 0) process.kill(process.pid, 'SIGTERM')
    }, 10)`
  command.write('lingers.mjs', `${terminate}\n${scenario}`)
  const { status, stdout } = runShell('lightcone run lingers.mjs --seeds 100000000')
  expect(stdout).toContain('stopped')
  expect(status).toBe(130)
})
