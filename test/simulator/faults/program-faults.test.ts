import { describe, expect, it } from 'vitest'
import {
  at,
  crash,
  describeFault,
  diskFault,
  type Fault,
  ms,
  parseFault,
  pause,
  scenario,
  seconds,
} from '../../../src/engine.ts'
import { runtimeFault } from '../../../src/entries/host.ts'
import { listUnavoidableFaults } from '../../../src/simulator/faults/program-faults.ts'
import { inlineProgram, runAndGetOutput } from '../../real-code/programs/inline-programs.ts'

/** Returns the distinct outputs of `read` after `write` and a crash, over 40 seeds. */
function listCrashOutcomes(write: string, read: string, faults: readonly Fault<'n1'>[]): string[] {
  const n1 = inlineProgram(
    `const sync = (path) => fs.fsyncSync(fs.openSync(path)), has = (path) => +fs.existsSync(path)
    if (Date.now() % 1e5 === 0) setTimeout(() => { ${write} }); else log(${read})`,
    { files: { a: '-'.repeat(8_192), 'd/x': '', 'e/x': '' } },
  )
  const world = scenario({
    title: 'A crash',
    nodes: { n1 },
    faults: [...faults.map((fault) => at(0, fault)), at(ms(100), crash('n1', { lasts: ms(1) }))],
    until: ms(110),
  })
  const outputs = Array.from({ length: 40 }, (_, seed) => runAndGetOutput(world, seed).join())
  return [...new Set(outputs)].sort()
}

describe('reordered-writes', () => {
  const faults = [diskFault('n1', 'reordered-writes')]
  const writeTwice = (second: number, between = '') =>
    `const fd = fs.openSync('a', 'r+'); fs.writeSync(fd, '1', 0); ${between}; fs.writeSync(fd, '2', ${second})`
  const read = (second: number) =>
    `[0, ${second}].map((i) => fs.readFileSync('a', 'latin1')[i]).join('')`

  it('lets a later page survive without an earlier one', () => {
    expect(listCrashOutcomes(writeTwice(4_096), read(4_096), [])).toEqual(['--', '1-', '12'])
    expect(listCrashOutcomes(writeTwice(4_096), read(4_096), faults)).toEqual([
      '--',
      '-2',
      '1-',
      '12',
    ])
  })

  it('keeps the order within a page, and across an fsync', { tags: 'slow' }, () => {
    expect(listCrashOutcomes(writeTwice(9), read(9), faults)).toEqual(['--', '1-', '12'])
    expect(listCrashOutcomes(writeTwice(4_096, "sync('a')"), read(4_096), faults)).toEqual([
      '1-',
      '12',
    ])
  })

  it('moves no write before a truncation', () => {
    const read = `fs.readFileSync('a', 'latin1').slice(0, 4)`
    expect(listCrashOutcomes(`fs.writeFileSync('a', 'new')`, read, faults)).toEqual([
      '',
      '----',
      'new',
    ])
  })
})

describe('lost-names', () => {
  const faults = [diskFault('n1', 'lost-names')]
  const create = `for (const path of ['d/new', 'e/new']) fs.writeFileSync(path, '1', { flush: true });`
  const read = `'' + has('d/new') + has('e/new')`

  it('loses a synced file unless its own directory was synced', { tags: 'slow' }, () => {
    expect(listCrashOutcomes(create, read, [])).toEqual(['11'])
    expect(listCrashOutcomes(create, read, faults)).toEqual(['00', '01', '10', '11'])
    expect(listCrashOutcomes(`${create} sync('e')`, read, faults)).toEqual(['01', '11'])
  })

  it('keeps a rename between directories atomic', () => {
    const [move, read] = [`fs.renameSync('d/x', 'e/y');`, `'' + has('d/x') + has('e/y')`]
    expect(listCrashOutcomes(move, read, faults)).toEqual(['01', '10'])
    expect(listCrashOutcomes(`${move} sync('e')`, read, faults)).toEqual(['01'])
  })
})

describe('rechunked-tcp', () => {
  const readChunks = (faults: readonly Fault<'reader'>[], close: string, seed: number) =>
    runAndGetOutput(
      scenario({
        title: 'A paused reader',
        nodes: {
          reader: inlineProgram(
            `net.createServer((s) => s.on('data', (d) => log('' + d)).on('error', () => {}).on('close', () => log('.'))).listen(1)`,
          ),
          writer: inlineProgram(
            `let n = 0; const s = net.connect(1, 'reader', function next() { if (n === 9) return s.${close}(); s.write('<' + n++ + '>'); setTimeout(next, 10) })`,
          ),
        },
        faults: [
          ...faults.map((fault) => at(0, fault)),
          at(ms(60), pause('reader', { lasts: ms(200) })),
        ],
        until: seconds(1),
      }),
      seed,
    )

  it.each(['end', 'destroy', 'resetAndDestroy'])(
    'joins and splits writes, and loses no byte before %s()',
    (close) => {
      const plain = readChunks([], close, 1)
      expect(plain).toHaveLength(10)
      const runs = [1, 2, 3, 4].map((seed) =>
        readChunks([runtimeFault('reader', 'rechunked-tcp')], close, seed),
      )
      for (const chunks of runs) expect(chunks.join('')).toBe(plain.join(''))
      expect(runs.flat().some((chunk) => /<\d?$/.test(chunk))).toBe(true)
      if (close === 'end') expect(runs.flat().some((chunk) => chunk.includes('><'))).toBe(true)
    },
  )
})

describe('early-timers', () => {
  const run = (code: string, faults = [at(0, runtimeFault('n1', 'early-timers'))]) =>
    runAndGetOutput(
      scenario({ title: 'Timers', nodes: { n1: inlineProgram(code) }, faults, until: seconds(3) }),
    )

  it('fires timers less than 1 ms early, and intervals do not drift', () => {
    const code = `let last = 0; setInterval(() => { log(performance.now() - last); last = performance.now() }, 10)`
    expect(new Set(run(code, []))).toEqual(new Set(['10']))
    const gaps = run(code).map(Number)
    expect(Math.min(...gaps)).toBeLessThan(9.5)
    expect(Math.min(...gaps)).toBeGreaterThan(9)
    expect(Math.abs(gaps.reduce((sum, gap) => sum + gap - 10, 0))).toBeLessThan(2)
  })

  it('keeps timers of one delay in order, also when the fault starts or ends', () => {
    const code = `let n = 0; (function next() { setTimeout(log, 5, n++)
      if (n % 20) setImmediate(next); else if (n < 400) setTimeout(next, 2) })()`
    const order = run(code, [at(0, runtimeFault('n1', 'early-timers', { lasts: ms(25) }))])
    expect(order).toEqual(Array.from({ length: 400 }, (_, index) => `${index}`))
  })
})

it('the unavoidable faults round-trip through their descriptions', () => {
  for (const fault of listUnavoidableFaults('n1'))
    expect(parseFault(describeFault(fault))).toEqual(fault)
})
