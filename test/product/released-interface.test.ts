import { cpSync, existsSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { resolve } from 'node:path'
import { planOf, simulate } from 'lightcone'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import * as livePaxos from '../../scenarios/playground/live-paxos.ts'
import liveRaft, { lecture } from '../../scenarios/playground/live-raft.ts'
import { PlayableScenario } from '../../src/failures/recording/playable-scenario.ts'
import { decodeLink, encodeLink } from '../../src/failures/recording/playground-link.ts'
import { recordRun } from '../../src/failures/recording/recording.ts'
import { BuiltCommand } from '../front-ends/cli/built-command.ts'
import { listHashes, runInlineTests } from '../front-ends/cli/inline-project.ts'
import lock from '../released/lock.ts'

// The files in released/<commit> were written by that release. Never change them: a failure here
// means that a user's stored file does not open.

const read = (name: string, release = '5c2a81a') =>
  readFileSync(`test/released/${release}/${name}`, 'utf8')
const splitLines = (text: string) => text.trim().split('\n')
const parseLines = (text: string) => splitLines(text).map((line) => JSON.parse(line))

/**
 * A run with inline `fetch` depends on the version of Node.js, and these releases ran on Node 20.
 * For such runs, this returns the hash that 059eb116a gives on Node 26.
 */
function readHashes(name: string, release: string): string[] {
  const withFetch = splitLines(read('fetch-hashes.txt', 'node-26'))
  return splitLines(read(name, release)).map(
    (line) => withFetch.find((other) => other.split(':')[0] === line.split(':')[0]) ?? line,
  )
}

/** Creates a project with the files that a release wrote, and the scenarios that they refer to. */
function createProject(release: string): BuiltCommand {
  const command = new BuiltCommand()
  cpSync(`test/released/${release}`, command.folder, { recursive: true })
  for (const name of ['election', 'lock', 'register'])
    command.write(`scenarios/${name}.ts`, readFileSync(`test/released/${name}.ts`, 'utf8'))
  return command
}

const releases = [
  '5c2a81a',
  '522248f',
  '4a29182',
  '664329f7',
  'e3e495e9',
  'dabe0b3f',
  'ea8014e09',
  '81dae955f',
  'df7c8c45c',
  '8ad77e966',
  '059eb116a',
  '591f374d0',
]

describe.each(releases)('the shard files of %s', (release) => {
  let command: BuiltCommand

  beforeAll(() => {
    command = createProject(release)
  })

  afterAll(() => command.remove())

  test('are merged, and nothing is run for them', { tags: 'slow' }, async () => {
    const merge = (...args: string[]) => command.run(['merge', 'part-1.jsonl', ...args])
    const { code, out } = await merge('part-2.jsonl', '--json', '--corpus', 'new')
    expect(code).toBe(1)
    const printed = read('merged.jsonl', '522248f')
      .replaceAll('"asDeclared":true', '"verdict":"passed"')
      .replaceAll('"asDeclared":false', '"verdict":"failed"')
      .replaceAll('"games":', '"guidedRuns":')
      .replaceAll('"neverMet":', '"coverageGaps":')
    expect(parseLines(out)).toMatchObject(parseLines(printed))
    expect(existsSync(resolve(command.folder, 'new'))).toBe(false)
    expect((await merge('part-2.jsonl', '--report', 'run.html')).code).toBe(64)
    command.write(
      'other.jsonl',
      read('part-2.jsonl', release === '522248f' ? '5c2a81a' : '522248f'),
    )
    expect((await merge('other.jsonl')).err).toContain('Expected parts of one run')
  })
})

describe.each(releases.slice(1))('the stored files of %s', (release) => {
  let command: BuiltCommand

  beforeAll(() => {
    command = createProject(release)
  })

  afterAll(() => command.remove())

  test('a saved failure is reproduced', async () => {
    const { out } = await command.run(['corpus', 'list', '--json'])
    expect(parseLines(out).map(({ outcome }) => outcome)).toEqual(['reproduced'])
  })

  test('a checkpoint resumes', { tags: 'slow' }, async () => {
    const args = ['verify', '--resume', 'election.checkpoint', '--states', '9999', '--json']
    const { out } = await command.run([...args, '--budget', '0s'])
    expect(JSON.parse(out)).toMatchObject({ verdict: 'violated', states: 1_096 })
  })

  test('a saved inline failure gets its vitest command', async () => {
    const path =
      '__failures__/inline.test.ts/a-counter-keeps-its-increments-9d3619/no-crash-cd6a5d92.json'
    expect((await command.run(['replay', path])).err).toContain('npx vitest run inline.test.ts')
  })

  test('a saved inline failure is replayed before any seed', { tags: 'slow' }, () => {
    const stderr = runInlineTests(command, 'inline.test.ts', read('inline.test.ts.txt', '522248f'))
    expect(stderr).toContain('expected +0 to be 1')
    expect(stderr).toMatch(/saved failure.*no-crash-\w+\.json/i)
  })
})

describe('the faults at calls that 664329f7 saved', { tags: 'slow' }, () => {
  const source = read('calls.test.ts.txt', '664329f7')
  const withAnotherCall = source.replaceAll(
    'startPayments(sim, paths)\n',
    "$& await post('/login', {}); paths.length = 0\n",
  )

  test.for([
    ['the same code', source],
    ['code with one more call', withAnotherCall],
  ])('still fail %s, also on one of several connections', ([, code]) => {
    const project = createProject('664329f7')
    onTestFinished(() => project.remove())
    const stderr = runInlineTests(project, 'calls.test.ts', code)
    for (const hash of ['7adb4e8b', '76bfadd5', '684a12d2'])
      expect(stderr).toMatch(new RegExp(`saved failure.*no-crash-${hash}\\.json.* fails`, 'i'))
  })

  test("still fail a program's fetch, unless they relied on its wrong error code", () => {
    const project = createProject('664329f7')
    onTestFinished(() => project.remove())
    project.write('fetch-client.js', read('fetch-client.js.txt', '664329f7'))
    const stderr = runInlineTests(project, 'fetch.test.ts', read('fetch.test.ts.txt', '664329f7'))
    expect(stderr).toMatch(/saved failure.*a-reset-is-retried.* fails/i)
    expect(stderr).toMatch(/saved failure.*a-close-is-retried.* fails/i)
    expect(stderr).not.toMatch(/FAIL.*a close is taken for a reset/)
  })
})

describe('the further files of e3e495e9', () => {
  let command: BuiltCommand
  const listOutcomes = async (corpus: string) =>
    parseLines((await command.run(['corpus', 'list', '--json', '--corpus', corpus])).out).map(
      ({ outcome }) => outcome,
    )

  beforeAll(() => {
    command = createProject('e3e495e9')
  })

  afterAll(() => command.remove())

  test('saved steps alone find a failure in edited code', async () => {
    const path = 'lock/mutual-exclusion-e60f6154.json'
    const file = JSON.parse(read(`corpus/${path}`, 'e3e495e9'))
    const { original: _original, schedule: _schedule, steps, ...saved } = file
    command.write(`with-steps/${path}`, JSON.stringify({ ...saved, steps }))
    command.write(`without-steps/${path}`, JSON.stringify(saved))
    const source = readFileSync('test/released/lock.ts', 'utf8')
    command.write('scenarios/lock.ts', source.replace('sleep(ms(10))', 'sleep(ms(300))'))
    expect(await listOutcomes('with-steps')).toEqual(['drifted'])
    expect(await listOutcomes('without-steps')).toEqual(['passes'])
  })

  test("an external node's failure is reproduced", { tags: ['posix', 'slow'] }, async () => {
    expect(await listOutcomes('external-corpus')).toEqual(['reproduced'])
  })

  test('generated operations are replayed before any seed', { tags: 'slow' }, () => {
    // fast-check 5 has no default export.
    const source = read('operations.test.ts.txt', 'e3e495e9').replace('import fc', 'import * as fc')
    const stderr = runInlineTests(command, 'operations.test.ts', source)
    for (const folder of ['a-list-of-records-0e5f53', 'commands-10f5f7'])
      expect(stderr).toMatch(new RegExp(`saved failure.*${folder}.*af240cc3\\.json.* fails`, 'i'))
  })

  test("a lecturer's chapter keeps its figure", async () => {
    const { out } = await command.run(['learn', 'counting/chapter', '--course', '.', '--check'])
    expect(out).toContain('1 of 1 figures are valid')
  })
})

describe('the further files of dabe0b3f', () => {
  let command: BuiltCommand

  beforeAll(() => {
    command = createProject('dabe0b3f')
  })

  afterAll(() => command.remove())

  test('failures with choices and of a rough run are reproduced', async () => {
    const { out } = await command.run(['corpus', 'list', '--json', '--corpus', 'further-corpus'])
    expect(parseLines(out).map(({ outcome }) => outcome)).toEqual(['reproduced', 'reproduced'])
  })

  test("a counterexample's token repeats its choices", async () => {
    const { code, out } = await command.run([
      'replay',
      read('choices-token.txt', 'dabe0b3f').trim(),
    ])
    expect([code, out]).toEqual([1, expect.stringContaining('no losing hand')])
  })

  test('a dense run and an endless loop are replayed before any seed', { tags: 'slow' }, () => {
    const source = read('searches.test.ts.txt', 'dabe0b3f')
    const stderr = runInlineTests(command, 'searches.test.ts', source)
    for (const folder of ['a-dense-run', 'an-endless-loop'])
      expect(stderr).toMatch(new RegExp(`saved failure.*${folder}.*\\.json.* fails`, 'i'))
  })
})

describe('the further files of ea8014e09', () => {
  let command: BuiltCommand

  beforeAll(() => {
    command = createProject('ea8014e09')
  })

  afterAll(() => command.remove())

  test('failures of a cut run, of held messages and with tested steering are reproduced', async () => {
    const { out } = await command.run(['corpus', 'list', '--json', '--corpus', 'further-corpus'])
    expect(parseLines(out).map(({ outcome }) => outcome)).toEqual(Array(3).fill('reproduced'))
  })

  test("faults at fakes' calls are replayed with the same deep hashes", { tags: 'slow' }, () => {
    const stderr = runInlineTests(command, 'fakes.test.ts', read('fakes.test.ts.txt', 'ea8014e09'))
    expect(listHashes(stderr)).toEqual(splitLines(read('fake-hashes.txt', 'ea8014e09')))
    for (const folder of readdirSync('test/released/ea8014e09/__failures__/fakes.test.ts'))
      expect(stderr).toMatch(new RegExp(`saved failure.*${folder}.*\\.json.* fails`, 'i'))
  })
})

describe('the further files of 81dae955f', { tags: 'slow' }, () => {
  test("a race run, a process's own work and a program on a fake replay with their hashes", () => {
    const project = createProject('81dae955f')
    onTestFinished(() => project.remove())
    for (const name of ['own-work.js', 'on-fake.js'])
      project.write(name, read(`${name}.txt`, '81dae955f'))
    const source = read('further.test.ts.txt', '81dae955f')
    const stderr = runInlineTests(project, 'further.test.ts', source)
    expect(listHashes(stderr)).toEqual(splitLines(read('further-hashes.txt', '81dae955f')))
    for (const folder of readdirSync('test/released/81dae955f/__failures__/further.test.ts'))
      expect(stderr).toMatch(new RegExp(`saved failure.*${folder}.*\\.json.* fails`, 'i'))
  })
})

describe('the further files of df7c8c45c', { tags: 'slow' }, () => {
  const readReleased = (name: string) => read(name, 'df7c8c45c')
  const runTests = (project: BuiltCommand, file: string) => {
    onTestFinished(() => project.remove())
    for (const name of ['files.js', 'quorum-server.js', 'raft-store.js', 'store-adapter.js'])
      project.write(name, readReleased(`${name}.txt`))
    return runInlineTests(project, file, readReleased(`${file}.txt`))
  }

  test("failures of a store's episode, a long run and faults of files replay with their hashes", () => {
    const stderr = runTests(createProject('df7c8c45c'), 'further.test.ts')
    expect(listHashes(stderr)).toEqual(readHashes('further-hashes.txt', 'df7c8c45c'))
    for (const folder of readdirSync('test/released/df7c8c45c/__failures__/further.test.ts'))
      expect(stderr).toMatch(new RegExp(`saved failure.*${folder}.*\\.json.* fails`, 'i'))
  })

  test('the tokens of those failures give the same runs', () => {
    const project = new BuiltCommand()
    project.write('tokens.json', readReleased('inline-tokens.json'))
    const stderr = runTests(project, 'further.test.ts')
    expect(listHashes(stderr)).toEqual(readHashes('further-hashes.txt', 'df7c8c45c'))
  })

  test('failures at a streamed write and at a large one still fail in their own runs', () => {
    const project = createProject('df7c8c45c/writes')
    project.write('writer.js', readReleased('writes/writer.js.txt'))
    onTestFinished(() => project.remove())
    const source = readReleased('writes/writes.test.ts.txt')
    const stderr = runInlineTests(project, 'writes.test.ts', source)
    for (const name of ['a-streamed-write', 'a-large-write'])
      expect(stderr).toMatch(new RegExp(`saved failure.*${name}.*\\.json.* fails`, 'i'))
    expect(stderr).toContain('right before `disk write state` #4 on app')
    expect(stderr).not.toContain('a run close to the saved one')
  })
})

/** Also gives the project the programs of the release, which are stored as text. */
function createProjectWithPrograms(release: string): BuiltCommand {
  const project = createProject(release)
  onTestFinished(() => project.remove())
  for (const name of readdirSync(project.folder).filter((each) => /\.m?js\.txt$/.test(each)))
    project.write(name.slice(0, -'.txt'.length), read(name, release))
  return project
}

describe('the further files of 8ad77e966', { tags: 'slow' }, () => {
  const folder = 'test/released/8ad77e966'
  const readReleased = (name: string) => read(name, '8ad77e966')

  test('failures of a contested run and of the suites for commit and placement are reproduced', async () => {
    const args = ['corpus', 'list', '--json', '--corpus', 'further-corpus']
    const { out } = await createProjectWithPrograms('8ad77e966').run(args)
    expect(parseLines(out).map(({ outcome }) => outcome)).toEqual(Array(5).fill('reproduced'))
  })

  test.for([
    ["torn writes and a store's rough runs", 'further', []],
    ['programs that use HTTP', 'http', ['-t', 'after a']],
  ] as const)('the failures of %s replay with their hashes', ([, name, flags]) => {
    const file = `${name}.test.ts`
    const source = readReleased(`${file}.txt`)
    const stderr = runInlineTests(createProjectWithPrograms('8ad77e966'), file, source, ...flags)
    expect(listHashes(stderr)).toEqual(readHashes(`${name}-hashes.txt`, '8ad77e966'))
    for (const title of readdirSync(`${folder}/__failures__/${file}`))
      expect(stderr).toMatch(new RegExp(`saved failure.*${title}.*\\.json.* fails`, 'i'))
  })
})

describe('the further files of 059eb116a', { tags: 'slow' }, () => {
  test('failures of a contested commit and of a placement changed in place are reproduced', async () => {
    const args = ['corpus', 'list', '--json', '--corpus', 'further-corpus']
    const { out } = await createProjectWithPrograms('059eb116a').run(args)
    expect(parseLines(out).map(({ outcome }) => outcome)).toEqual(['reproduced', 'reproduced'])
  })

  test('failures of changes of membership replay with their hashes', () => {
    const source = read('stores.test.ts.txt', '059eb116a')
    const stderr = runInlineTests(createProjectWithPrograms('059eb116a'), 'stores.test.ts', source)
    expect(listHashes(stderr)).toEqual(readHashes('stores-hashes.txt', '059eb116a'))
    for (const title of readdirSync('test/released/059eb116a/__failures__/stores.test.ts'))
      expect(stderr).toMatch(new RegExp(`saved failure.*${title}.*\\.json.* fails`, 'i'))
  })
})

describe('the further files of 591f374d0', { tags: 'slow' }, () => {
  const readReleased = (name: string) => read(name, '591f374d0')
  // The upload's write stream now buffers 64 KiB, as in Node.js 26, and not 16 KiB.
  const readCurrentHashes = (name: string) =>
    splitLines(readReleased(name).replace('upload: e0f640c35cc6befd', 'upload: 7e1e595757830201'))

  test.for([
    ['streams, files, an inline fetch, timers and a loop', 'further'],
    ['changes of membership and a request that hangs', 'stores'],
  ])('the failures of %s replay with their hashes', ([, name]) => {
    const file = `${name}.test.ts`
    const project = createProjectWithPrograms('591f374d0')
    const stderr = runInlineTests(project, file, readReleased(`${file}.txt`))
    expect(listHashes(stderr)).toEqual(readCurrentHashes(`${name}-hashes.txt`))
    for (const title of readdirSync(`test/released/591f374d0/__failures__/${file}`))
      expect(stderr).toMatch(new RegExp(`saved failure.*${title}.*\\.json.* fails`, 'i'))
  })

  test('the tokens of inline tests give the same runs', () => {
    const project = createProjectWithPrograms('591f374d0')
    rmSync(resolve(project.folder, '__failures__'), { recursive: true })
    project.write('tokens.json', readReleased('inline-tokens.json'))
    const stderr = runInlineTests(project, 'further.test.ts', readReleased('further.test.ts.txt'))
    expect(listHashes(stderr)).toEqual(readCurrentHashes('further-hashes.txt'))
  })

  test.for([
    ['a property', 'it-fits-d2dc742e', 'no-crash-6623e890'],
    ['an assert function', 'no-crash-6623e890', 'it-fits-d2dc742e'],
  ])('a failure of check with %s keeps its buffers and prototypes', ([title, own, other]) => {
    const project = createProjectWithPrograms('591f374d0')
    rmSync(resolve(project.folder, `further-corpus/bytes/${other}.json`))
    const source = readReleased('plans.test.ts.txt')
    expect(runInlineTests(project, 'plans.test.ts', source, '-t', title)).toContain(
      `The saved failure further-corpus/bytes/${own}.json`,
    )
  })

  test('its campaign log is read', async () => {
    const args = ['ledger', '--json', '--since', '876000h']
    const { out } = await createProjectWithPrograms('591f374d0').run(args)
    expect(parseLines(out)).toMatchObject(parseLines(readReleased('ledger-report.jsonl')))
  })

  test("a branch's token and its plan give the run that the page showed", async () => {
    const project = createProjectWithPrograms('591f374d0')
    for (const plan of [readReleased('browser/plan-token.txt').trim(), 'browser/plan.json']) {
      const { code, out } = await project.run(['replay', plan])
      expect([code, out]).toEqual([0, expect.stringContaining('1b22f70a1e432588')])
    }
  })

  test('a link to the playground keeps its parameter and its change of members', () => {
    const [, fragment] = readReleased('browser/playground-link.txt').trim().split('#')
    const { setup, edits, time } = decodeLink(fragment!)
    const source = { engine: '0', scenario: 'live-raft' }
    const session = new PlayableScenario(liveRaft, lecture, source).start(setup, edits)
    session.seek(time)
    const plan = session.exportPlan()
    expect(plan.parameters).toMatchObject({ ignoresRemoved: true })
    expect(simulate(liveRaft, { plan }).states.admin).toMatchObject({ fulfilled: 1 })
  })
})

describe.each(['4a29182', '664329f7'])('the playground of %s', (release) => {
  const [, fragment] = read('playground-link.txt', release).trim().split('#')
  const plan = JSON.parse(read('playground-plan.json', release))

  test('a saved plan gives the same run, with or without its format', () => {
    for (const saved of [plan, { ...plan, format: 'lightcone-plan/1' }])
      expect(simulate(liveRaft, { plan: saved }).hash).toBe('7fbfb696bf6e781c')
  })

  test('a link opens the run that was saved as that plan', () => {
    const { setup, edits, time } = decodeLink(fragment!)
    const source = { engine: '0', scenario: 'live-raft' }
    const session = new PlayableScenario(liveRaft, lecture, source).start(setup, edits)
    session.seek(time)
    expect(session.exportPlan()).toEqual({ ...plan, format: 'lightcone-plan/1' })
  })

  test("a link to Paxos keeps the proposers' names as values", () => {
    const source = { engine: '0', scenario: 'live-paxos' }
    const timer = { node: 'n1', timer: 'propose', nth: 1, after: 1 }
    const session = new PlayableScenario(livePaxos.default, livePaxos.lecture, source).start(
      { seed: '1', bug: 'shares-ballots' },
      [{ at: 0, label: 'fire propose at n1', timer }],
    )
    session.seek(100_000)
    const { hash, states } = simulate(livePaxos.default, { plan: session.exportPlan() })
    expect([hash, states.n5.decided]).toEqual(['7bf881dff362030d', 'n1'])
  })

  test('a link or plan of a later format is refused by name', () => {
    const link = decodeLink(fragment!)
    expect(decodeLink(encodeLink(link))).toEqual(link)
    const later = encodeLink(link).replace('link%2F1', 'link%2F2')
    expect(() => decodeLink(later)).toThrow('lightcone-link/2')
    const laterPlan = { ...plan, format: 'lightcone-plan/2', newField: 1 }
    expect(() => simulate(liveRaft, { plan: laterPlan })).toThrow('lightcone-plan/2')
  })
})

describe('the stored files of 5c2a81a', () => {
  let command: BuiltCommand

  beforeAll(() => {
    command = createProject('5c2a81a')
  })

  afterAll(() => command.remove())

  test('reproduces its saved failures', async () => {
    const { out } = await command.run(['corpus', 'list', '--json'])
    expect(parseLines(out).map(({ outcome }) => outcome)).toEqual([
      'reproduced',
      'reproduced',
      'reproduced',
    ])
  })

  test('replays its token', async () => {
    // A replay that diverges exits with 3.
    expect((await command.run(['replay', read('token.txt').trim()])).code).toBe(1)
  })

  test('reads its campaign log', async () => {
    const { out } = await command.run(['ledger', '--json', '--since', '876000h'])
    expect(parseLines(out)).toMatchObject(parseLines(read('ledger-report.jsonl')))
  })

  test('reads its course progress', async () => {
    const { out } = await command.run(['learn', '--list'])
    expect(out).toMatch(/\b2 of \d+ done/)
  })
})

describe('other files of 5c2a81a', () => {
  test('a recording keeps its format', () => {
    const { violations: _prose, ...released } = JSON.parse(read('recording.json'))
    const recording = JSON.parse(JSON.stringify(recordRun(lock, planOf(lock, 1))))
    // Events refer to `kinds` by index, so new kinds may be added at its end.
    recording.journal.kinds.splice(released.journal.kinds.length)
    expect(recording).toMatchObject(released)
  })
})
