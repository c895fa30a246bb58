import { describe, expect, test } from 'vitest'
import {
  at,
  chaos,
  describeFault,
  ms,
  parseFault,
  scenario,
  seconds,
  serviceFaults,
  simulate,
} from '../../../src/engine.ts'
import { simulated } from '../../../src/entries/inline.ts'
import { SystematicSearch } from '../../../src/search/systematic/systematic-search.ts'
import { inlineProgram, runAndGetOutput } from '../../real-code/programs/inline-programs.ts'

const tearWith = (stop: string, point = 'in the middle of') =>
  `${stop} app for 1 ms, ${point} \`disk write a\` #1 on app`

describe('a stop in the middle of a write', () => {
  const createScenario = (fault: string, fileSize = 0, offset = 0, length = 100) =>
    scenario({
      title: 'A torn write',
      nodes: {
        app: inlineProgram(
          `if (fs.existsSync('started')) log(fs.readFileSync('a', 'utf8').split('n').length - 1)
          else {
            fs.writeFileSync('started', '')
            fs.writeSync(fs.openSync('a', 'r+'), 'n'.repeat(${length}), ${offset})
            log('returned')
          }`,
          { files: { a: 'o'.repeat(fileSize) } },
        ),
      },
      faults: [at(0, parseFault(fault))],
      until: seconds(1),
    })

  test.for([
    // The stop, the write, the file's size, the write's offset and length, and the stored bytes.
    ['crash', 'a small append', 10, 10, 20, 18],
    ['crash', 'an append of two bytes', 10, 10, 2, 1],
    ['crash', 'an append of one byte', 10, 10, 1, 0],
    ['crash', 'the first write to a file', 0, 0, 20, 18],
    ['crash', 'an overwrite of one sector', 2_000, 512, 512, 0],
    ['crash', 'an overwrite within a sector that extends the file', 10, 0, 20, 0],
    ['crash', 'an overwrite of two sectors', 2_000, 500, 20, 12],
    ['kill', 'a small append', 10, 10, 20, 0],
    ['kill', 'an append of one page', 10, 10, 4_096, 0],
    ['kill', 'a longer append', 10, 10, 4_097, 4_086],
    ['kill', 'an overwrite of three pages', 20_000, 4_096, 12_288, 4_096],
  ] as const)('%s, at %s', ([stop, , fileSize, offset, length, stored]) => {
    const world = createScenario(tearWith(stop), fileSize, offset, length)
    for (const seed of [1, 2, 3]) expect(runAndGetOutput(world, seed)).toEqual([`${stored}`])
  })

  test.for([
    ['after the first byte of', 1],
    ['before the last byte of', 19],
  ] as const)('only a crash stops %s an append', ([point, stored]) => {
    const countStored = (stop: string, offset: number) =>
      Number(runAndGetOutput(createScenario(tearWith(stop, point), 10, offset, 20), 1))
    expect(countStored('crash', 10)).toBe(stored)
    expect([countStored('kill', 10), countStored('crash', 0)]).toEqual([0, 0])
  })

  test.for(['in the middle of', 'after the first byte of', 'before the last byte of'])(
    'is printed as it is parsed: %s',
    (point) => {
      expect(describeFault(parseFault(tearWith('crash', point)))).toBe(tearWith('crash', point))
    },
  )

  test.for([
    ['crash app, in the middle of `disk rename a` #1 on app', 'call.tears needs a disk write'],
    ['crash app, in the middle of `writeFile a` #1 on app', 'call.tears needs a disk write'],
    ['pause app, in the middle of `disk write a` #1 on app', 'call.tears needs a kill or crash'],
  ])('refuses: %s', ([fault, message]) => {
    expect(() => simulate(createScenario(fault), { seed: 1 })).toThrow(message)
  })
})

const readLines = `() => text().split('\\n').flatMap((line) => { try { return JSON.parse(line).id } catch { return [] } })`
const appendLine = `(id) => fs.appendFileSync(fd, JSON.stringify({ id, padding }) + '\\n')`

/** Each store recovers as it starts, and syncs after `add`. */
const stores = {
  'a log that appends to its torn line': { add: appendLine, list: readLines },
  'a log that drops its unfinished line': {
    recover: `fs.ftruncateSync(fd, text().lastIndexOf('\\n') + 1)`,
    add: appendLine,
    list: readLines,
  },
  'a log that drops it by rewriting the file': {
    recover: `if (/[^\\n]$/.test(text())) fs.writeFileSync('a', text().replace(/[^\\n]+$/, ''), { flush: true })`,
    add: appendLine,
    list: readLines,
  },
  'a log that keeps a valid line without its line break': {
    recover: `try { JSON.parse(text().split('\\n').at(-1)) } catch { fs.ftruncateSync(fd, text().lastIndexOf('\\n') + 1) }`,
    add: appendLine,
    list: readLines,
  },
  'a log that expects a whole header': {
    recover: `const tail = text().split('\\n').at(-1)
      if (tail.length === 1) throw new Error('The header is too short.')
      fs.ftruncateSync(fd, text().length - tail.length)`,
    add: appendLine,
    list: readLines,
  },
  'a log with checksums': {
    recover: `const sum = (body) => require('crypto').createHash('md5').update(body).digest('hex')`,
    add: `(id) => fs.writeSync(fd, '\\n' + sum(id + padding) + id + padding)`,
    list: `() => text().split('\\n').filter((line) => line.startsWith(sum(line.slice(32)))).map((line) => line[32])`,
  },
  'an atomic replacement': {
    add: `(id) => {
      fs.writeFileSync('new', text() + JSON.stringify({ id, padding }) + '\\n', { flush: true })
      fs.renameSync('new', 'a')
    }`,
    list: `() => text().split('\\n').slice(0, -1).map((line) => JSON.parse(line).id)`,
  },
  'an overwrite within a sector': {
    add: `(id) => fs.writeSync(fs.openSync('slot', 'r+'), JSON.stringify([...list(), id]).padEnd(512), 0)`,
    sync: `fs.openSync('slot', 'r+')`,
    list: `() => JSON.parse(fs.readFileSync('slot'))`,
  },
}

function check({ recover = '', add, list, sync = 'fd' }, paddingLength: number, options) {
  const app = inlineProgram(
    `const [fd, padding] = [fs.openSync('a', 'a'), 'x'.repeat(${paddingLength})]
    const text = () => fs.readFileSync('a', 'utf8')
    ${recover}
    const [add, list] = [${add}, ${list}]
    http.createServer(({ method, url }, response) => {
      if (method === 'PUT') add(url.slice(1)), fs.fsyncSync(${sync})
      response.end(list().join(''))
    }).listen(80)`,
    { files: { slot: '[]'.padEnd(512) } },
  )
  return simulated({ seeds: 3, corpus: false, diagnostics: 'off', ...options }, async (sim) => {
    async function request(method: string, path = ''): Promise<string> {
      for (; ; await sim.sleep(seconds(1)))
        try {
          const signal = AbortSignal.timeout(1_000)
          return await (await fetch(`http://app/${path}`, { method, signal })).text()
        } catch {}
    }
    sim.node('app', app)
    await sim.sleep(ms(10))
    for (const id of 'ab') await request('PUT', id)
    await sim.endFaults()
    if (!/a.*b/.test(await request('GET'))) throw new Error('A record is lost.')
  })
}

const under = (...kinds) => ({ faults: [serviceFaults({ kinds })] })
const [small, large] = [10, 6_000]

describe('systematic runs', { tags: 'slow' }, () => {
  const buggy = stores['a log that appends to its torn line']

  test.for([
    ['crash', small, under('crash')],
    ['kill', large, under('kill')],
    ['the default kinds', small, { faults: [serviceFaults()] }],
    ['chaos()', small, { faults: [chaos()], healAt: seconds(5), seeds: 20 }],
  ] as const)('find an append to a torn line under %s', async ([, length, options]) => {
    const { message } = await check(buggy, length, options).catch((error) => error)
    expect(message).toContain('A record is lost.')
    expect(message).toMatch(/in the middle of `disk write a` #\d on app/)
    expect(message.replace(/\s+/g, ' ')).toMatch(
      /interrupts appendFileSync.* in the middle of the write, which stores only \d+ of \d+ bytes/,
    )
  })

  test.for([
    ['a log that keeps a valid line without its line break', 'before the last byte of'],
    ['a log that expects a whole header', 'after the first byte of'],
  ])('fail %s', ([name, point]) =>
    expect(check(stores[name], small, { faults: [serviceFaults()] })).rejects.toThrow(point),
  )

  test('tear no small write by a kill', async () => {
    expect((await check(buggy, small, under('kill'))).failed).toBe(0)
  })

  test('interrupt the repair of a torn write', () =>
    expect(
      check(stores['a log that drops it by rewriting the file'], small, under('crash')),
    ).rejects.toThrow(/fault#1: .*in the middle of.*fault#2: /s))

  test.for([
    'a log that drops its unfinished line',
    'a log with checksums',
    'an atomic replacement',
    'an overwrite within a sector',
  ])('pass %s', async (name) => {
    const { callCoverage } = await check(stores[name], large, under('kill', 'crash'))
    expect(callCoverage.skipped.singleFaults).toBe(0)
  })
})

test.for([
  ['the main budget', 150],
  ['the budget of later writes', 1],
])('torn writes displace no other fault within %s', { tags: 'slow' }, ([, fileCount]) => {
  // A kill tears only the longer writes, and the two programs make the same calls.
  const listFaults = (length: number) => {
    const app = inlineProgram(
      `const names = Array.from({ length: ${fileCount} }, (_, index) => [7, 6, 5].map((base) => 'abcdefg'[index % base]).join(''))
      for (let round = 0; round < 80 / names.length; round++)
        for (const name of names) fs.appendFileSync(name, 'x'.repeat(${length}))`,
    )
    const world = scenario({
      title: 'Many writes',
      nodes: { app },
      faults: [serviceFaults({ kinds: ['kill'] })],
      until: seconds(200),
    })
    const search = new SystematicSearch(world, 1)
    const runs = search.run(1, (plan) => simulate(world, { plan, recordCalls: true }))
    const plans = [...runs].map(({ plan }) => plan.faults.map(({ fault }) => fault))
    expect(search.coverage.skipped.singleFaults).toBeGreaterThan(0)
    return plans.flatMap((faults) => (faults.length === 1 ? faults : []))
  }
  const withTears = listFaults(5_000)
  expect(withTears.filter(({ tears }) => tears)).not.toEqual([])
  expect(withTears.filter(({ tears }) => !tears)).toEqual(listFaults(10))
})
