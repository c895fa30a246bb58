import { readFileSync } from 'node:fs'
import * as lightcone from 'lightcone'
import { check } from 'lightcone/fast-check'
import { simulated } from 'lightcone/inline'
import { migrateSlice } from '../../../src/platform/runner/distributed/shard-migration.ts'
import { listKeys } from '../../simulator/kernel/emitted-diagnostics.ts'
import 'lightcone/vitest'
import { afterAll, describe, expect, it } from 'vitest'
import {
  type DiagnosticCode,
  diagnosticCodes,
} from '../../../src/simulator/kernel/diagnostic-codes.ts'
import {
  applyLevels,
  emitDiagnostic,
  formatDiagnostic,
} from '../../../src/simulator/kernel/diagnostics.ts'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'

const { defineNode, noCrash, scenario, simulate, verify } = lightcone

/** A scenario with five mistakes. It is also written to a file, so it uses only its arguments. */
function createMistaken(library, diagnostics) {
  const node = library.defineNode('node', {
    initial: () => ({}),
    boot(_state, ctx) {
      ctx.broadcast({ type: 'ping' })
      ctx.output({ type: 'started' })
      ctx.complete(ctx.invoke({ f: 'clear' }))
    },
    on: { pign() {} },
  })
  const holds = [
    library.always(
      'same',
      node,
      library.allEqual(({ typo }) => typo),
    ),
    library.traceProperty('kept', {
      memory: () => null,
      onOutput: (_, { type }) => type !== 'lost',
    }),
    library.linearizable({ name: 'cell', initial: () => 0, step() {} }),
  ]
  const nodes = library.cluster(2, node())
  return {
    ...library.scenario({
      title: 'Mistaken',
      nodes,
      until: 100_000,
      holds,
      verify: {},
      diagnostics,
    }),
    untill: 5,
  }
}

const mistakes = [
  'checker-assumption:cell/undefined-state',
  'ignored-input:untill',
  'not-exercised:same/view',
  'suspicious-code:kept/type',
  'unhandled-message:node/ping',
]
const codes = Object.keys(diagnosticCodes) as DiagnosticCode[]
const noteCodes = codes.filter((code) => diagnosticCodes[code].level === 'note')
const everyError = {
  ...Object.fromEntries(codes.map((code) => [code, 'error'])),
  'identical-runs:seeds': 'off',
}
const everyCode = codes.map((code) => `${code}:s`).sort()

function emitEveryCode() {
  for (const code of codes) emitDiagnostic({ code, subject: 's', message: 'planted' })
}

async function listErrors(test) {
  try {
    await test()
    return []
  } catch (error) {
    if (error.diagnostics === undefined) throw error
    return listKeys(error.diagnostics)
  }
}

const search = (order) => (subject) => {
  const { verdict, diagnostics } = verify(subject, { order })
  expect(verdict).toBe(diagnostics ? 'undecided' : 'verified')
  return listKeys(diagnostics?.filter(({ level }) => level !== 'note'))
}

describe.for([
  [
    'toUphold',
    (subject) => listErrors(() => expect(subject).toUphold({ seeds: 2, corpus: false })),
  ],
  ['check', (subject) => listErrors(() => check(subject, { runs: 2, corpus: false }))],
  ['a breadth-first search', search('breadth')],
  ['a depth-first search', search('depth')],
])('%s', ([, list]) => {
  it('reports the same mistakes as the others, unless they are off', async () => {
    expect(await list(createMistaken(lightcone, 'error'))).toEqual(mistakes)
    expect(await list(createMistaken(lightcone, 'off'))).toEqual([])
  })

  it('reports every code', async () => {
    const nodes = { a: defineNode('node', { initial: () => ({}), boot: emitEveryCode })() }
    const parts = { title: 'Codes', nodes, until: 1, holds: [noCrash], verify: {} }
    expect(await list(scenario({ ...parts, diagnostics: everyError }))).toEqual(everyCode)
  })
})

it('simulated reports every code, unless it is off', { tags: 'slow' }, async () => {
  const list = (diagnostics) =>
    listErrors(() => simulated({ seeds: 2, corpus: false, diagnostics }, emitEveryCode))
  expect(await list(everyError)).toEqual(everyCode)
  expect(await list('off')).toEqual([])
})

it('a single run reports all but what needs many runs, and its hash has no levels', async () => {
  const [run, silent] = ['error', 'off'].map((level) =>
    simulate(createMistaken(lightcone, level), { seed: 1 }),
  )
  expect(await listErrors(() => expect(run).toUphold())).toEqual(mistakes.toSpliced(2, 1))
  expect(silent.hash).toBe(run.hash)
})

it("a subject's level overrides that of its code, and the default is a warning", () => {
  const diagnostics = [
    { code: 'not-checked', subject: 'a', message: '' },
    { code: 'not-checked', subject: 'b', message: '' },
    { code: 'not-exercised', subject: 'a', message: '' },
  ]
  expect(applyLevels(diagnostics, { 'not-checked': 'error', 'not-checked:a': 'off' })).toEqual([
    { ...diagnostics[1], level: 'error' },
    { ...diagnostics[2], level: 'warn' },
  ])
})

describe('a narrower case of a code', () => {
  const general = { code: 'suspicious-code', subject: "it's", message: 'a' }
  const narrower = { ...general, case: 'broken-property', message: 'b' }

  it('has its own default level, which the keys of its code override', () => {
    const levels = [undefined, 'warn', { 'suspicious-code': 'warn' }, { 'not-checked': 'off' }]
    expect(levels.map((it) => applyLevels([narrower], it)[0].level)).toEqual([
      'error',
      'warn',
      'warn',
      'error',
    ])
  })

  it('is kept in either order if it is more severe, and says how to accept it', () => {
    for (const both of [
      [general, narrower],
      [narrower, general],
    ])
      expect(applyLevels(both, undefined).map(formatDiagnostic)).toEqual([
        `Error: b. To accept this, set diagnostics: { "suspicious-code:it's": 'off' }. [suspicious-code:it's]`,
      ])
  })
})

it.for(noteCodes)('only a level for its own code makes the note %s an error', (code) => {
  const listLevels = (levels) =>
    applyLevels([{ code, subject: 's', message: '' }], levels).map(({ level }) => level)
  for (const levels of [undefined, 'warn', 'error']) expect(listLevels(levels)).toEqual(['note'])
  expect(listLevels({ [code]: 'error' })).toEqual(['error'])
  expect(listLevels('off')).toEqual([])
})

it.for([['errors'], [false], [['off']], [{ 'not-exercized': 'off' }], [{ 'not-checked': true }]])(
  'the levels %j are refused, also in a copy',
  ([diagnostics]) => {
    expect(() => createMistaken(lightcone, diagnostics)).toThrow(lightcone.UsageError)
    expect(() => simulate({ ...createMistaken(lightcone), diagnostics }, { seed: 1 })).toThrow(
      lightcone.UsageError,
    )
  },
)

describe('the command line', { tags: 'slow' }, () => {
  const command = new BuiltCommand()
  afterAll(() => command.remove())

  it.for([
    ['warn', 0, mistakes],
    ['error', 2, mistakes],
    ['off', 0, []],
  ])('with the level %s exits with %i', async ([level, exitCode, keys]) => {
    const file = `${level}.js`
    command.write(
      file,
      `import * as library from 'lightcone'\nexport default (${createMistaken})(library, '${level}')`,
    )
    const listPrinted = ({ out }) =>
      out.match(/(?<=(?:Warning|Error): .*\[)[a-z-]+:.*(?=\]$)/gm) ?? []
    await command.run(['run', file, '--seeds', '4', '--shard', '1/1', '--part', `${level}.jsonl`])
    for (const args of [
      ['run', file, '--seeds', '4'],
      ['verify', file],
      ['merge', `${level}.jsonl`],
    ]) {
      const text = await command.run(args)
      expect([text.code, listPrinted(text)], args[0]).toEqual([exitCode, keys])
      const json = await command.run([...args, '--json'])
      const warnings = JSON.parse(json.out).diagnostics.filter(({ level }) => level !== 'note')
      expect([json.code, listKeys(warnings)], args[0]).toEqual([exitCode, keys])
    }
    const replayed = await command.run(['replay', file, '--seed', '1'])
    expect([replayed.code, listPrinted(replayed)]).toEqual([exitCode, keys.toSpliced(2, 1)])
  })

  it('a part keeps the warnings that an early release stored as text', () => {
    const [, line] = readFileSync('test/released/4a29182/part-1.jsonl', 'utf8').split('\n')
    const slice = JSON.parse(line).data
    slice.harvest.seeds.warnings = ['Warning: it assumes.']
    expect(applyLevels(migrateSlice(slice).result.seeds.batch.diagnostics, {})).toMatchObject([
      { code: 'checker-assumption', message: 'it assumes.', level: 'warn' },
    ])
  })
})
