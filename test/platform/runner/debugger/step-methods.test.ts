// Follows the advice of reports as a user does, with a debugger that attaches from outside.

import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import type { SummaryStep } from '../../../../src/failures/explain/summary/row.ts'
import { locateSteps } from '../../../../src/platform/runner/debugger/step-methods.ts'
import { cases } from '../../../cases.ts'
import { DebuggedProject } from './debugged-project.ts'
import { projectFiles } from './project-files.ts'

const inVitest = (name: string) => `npx vitest run all.test.ts -t "${name}"`
const inScript = (body: string) => `node --import ./typescript.mjs script.mjs ${body}`
const secondDeposit = /(?:gets|calls).*amount"?: ?2/

/** Each row starts two processes. */
const sample = <Row>(rows: Row[], count: number) => rows.slice(0, cases(rows.length, count))

function listSteps(output: string): string[] {
  return [...new Set(output.match(/^[ !]+\d+\. +[\d.]+ m?s {2}.*/gm))]
}

function findStep(output: string, pattern: RegExp): number {
  const line = listSteps(output).find((step) => pattern.test(step))
  expect(line, output).toBeDefined()
  return Number(/\d+/.exec(line!))
}

function findReplayCommand(output: string): string {
  return /^ *(?:Replay:)? ((?:LIGHTCONE_REPLAY=|npx lightcone replay).*)/m.exec(output)![1]!
}

/** Returns the command that a report suggests, with another step. */
function findStepCommand(output: string, step: number): string {
  if (output.includes('add --step')) return `${findReplayCommand(output)} --step ${step}`
  return `LIGHTCONE_STEP=${step} ${findReplayCommand(output)}`
}

it('an error in the search for methods leaves the steps of a report as they are', {
  tags: 'slow',
}, () => {
  const steps = [{ kind: 'step', event: 0, node: 'server', arrows: [] } as unknown as SummaryStep]
  const broken = { nodes: { server: { definition: { isReal: true, isInline: true } } } } as never
  const located = locateSteps(broken, {} as never, steps, { classScripts: new Set(['0']) })
  expect(located).toEqual({ steps })
})

describe('a debugger', { tags: ['slow', 'posix'] }, () => {
  let project: DebuggedProject
  beforeAll(() => {
    project = new DebuggedProject()
    project.install(projectFiles)
  })
  beforeEach(() => {
    for (const name of ['__failures__', 'corpus'])
      rmSync(join(project.folder, name), { recursive: true, force: true })
  })
  afterAll(() => project.remove())

  const withDebugger = (command: string) =>
    command.includes('npx vitest')
      ? `${command} --inspect-brk --no-file-parallelism`
      : command
          .replace('npx lightcone', `node "${project.main}"`)
          .replace('node ', '$&--inspect-wait ')
  const readSavedFailures = () =>
    readdirSync(project.folder)
      .filter((name) => name === '__failures__' || name === 'corpus')
      .flatMap((name) =>
        readdirSync(join(project.folder, name), { recursive: true }).map(
          (path) => `${name}/${path}`,
        ),
      )
      .filter((path) => path.endsWith('.json'))
      .map((path) => `${path} ${project.read(path)}`)

  it.each(
    sample<[string, string]>(
      [
        [inVitest('simulated class'), 'account.ts'],
        [inVitest('simulated program'), 'server.ts'],
        [inVitest('simulated handlers'), 'handlers.ts'],
        [inVitest('toUphold handlers'), 'handlers.ts'],
        [inVitest('toUphold programs'), 'server.ts'],
        [inVitest('check handlers'), 'handlers.ts'],
        [inScript('withClass'), 'account.ts'],
        ['npx lightcone explain handlers.ts --seed 1', 'handlers.ts'],
        ['npx lightcone explain programs.ts --seed 1', 'server.ts'],
        [inVitest('check assert'), 'handlers.ts'],
        [inScript('withProgram'), 'server.ts'],
        [inScript('withHandlers'), 'handlers.ts'],
      ],
      9,
    ),
  )('stops once at a step, and in one run at its own statements: %s', async (command, file) => {
    const { output } = await project.paste(command)
    const saved = readSavedFailures()
    const request = findStepCommand(output, findStep(output, secondDeposit))
    const debugged = await project.paste(`PAUSE=1 ${withDebugger(request)}`, {
      expression: 'amount',
    })
    expect(debugged.pauses, debugged.output).toEqual(
      ['10 1', '8 2', '10 2', '10 3'].map((it) => `${file}:${it}`),
    )
    expect(debugged.output).toMatch(new RegExp(`begins in (onD|d)eposit, at ${file}:8`))
    expect(listSteps(debugged.output)).toEqual(listSteps(output))
    expect(readSavedFailures()).toEqual(saved)
  })

  it.each([
    ['key-value suite', /test: put k1/, 'store.ts:6'],
    ['built-in protocol', /gets requestVote/, '.js:'],
  ])('stops in a server of a %s', async (name, pattern, location) => {
    const { output } = await project.paste(inVitest(name))
    const debugged = await project.paste(
      withDebugger(findStepCommand(output, findStep(output, pattern))),
    )
    expect(debugged.pauses, debugged.output).toEqual([expect.stringContaining(location)])
    expect(listSteps(debugged.output)).toEqual(listSteps(output))
  })

  it.each([
    [inScript('withClass'), /payer.*20 ms/, 'bodies.ts:13 2'],
    ['npx lightcone explain handlers.ts --seed 1', /20 ms +payer/, 'handlers.ts:16 2'],
  ])('stops in a callback of one call, or after a wait: %s', async (command, pattern, pause) => {
    const { output } = await project.paste(command)
    const request = withDebugger(findStepCommand(output, findStep(output, pattern)))
    expect((await project.paste(request, { expression: 'amount' })).pauses).toEqual([pause])
  })

  it.each(
    sample(
      [
        'npx lightcone explain handlers.ts --seed 1 --step 2',
        `LIGHTCONE_STEP=2 ${inVitest('simulated class')}`,
        `LIGHTCONE_STEP=2 ${inScript('withClass')}`,
      ],
      1,
    ),
  )('attaches by the printed command, and can step on: %s', async (command) => {
    const { output } = await project.paste(command)
    const [, attach] = /chrome:\/\/inspect:\n +(.*)/.exec(output)!
    const { pauses } = await project.paste(attach!, { stepCount: 1 })
    expect(
      pauses.map((pause) => pause.split(':')[1]),
      output,
    ).toEqual(['8', '9'])
  })

  it('hits a breakpoint in one run of a replay, which may outlast the timeout', async () => {
    const replay = findReplayCommand((await project.paste(inVitest('simulated class'))).output)
    const options = {
      expression: 'amount',
      pauseMs: 50,
      breakpoint: { urlRegex: 'account\\.ts', lineNumber: 4 },
    }
    for (const [prefix, exitCode] of [
      ['', 1],
      ['FIXED=1 LIGHTCONE_STEP=1', 0],
    ]) {
      const { pauses, code, output } = await project.paste(
        `TIMEOUT=100 ${prefix} ${withDebugger(replay)}`,
        options,
      )
      expect(pauses.map((pause) => pause.at(-1))).toEqual(['1', '2', '3'])
      expect(code, output).toBe(exitCode)
      expect(output.includes('stops nothing')).toBe(exitCode === 0)
    }
    // The saved file fails again.
    expect((await project.paste(inVitest('simulated class'))).output).toMatch(
      /still fails[\s\S]*Replay: .* npx vitest.*\nDebug: +put LIGHTCONE_STEP=\d+ before/,
    )
  })

  it('hits its statements in one run of a token', async () => {
    const { out } = await project.run(['explain', 'handlers.ts', '--seed', '1', '--no-corpus'])
    const replay = findReplayCommand(out)
    for (const command of [
      replay,
      `TOKEN=${replay.split(' ').at(-1)} ${inVitest('toUphold token')}`,
    ])
      expect((await project.paste(`PAUSE=1 ${withDebugger(command)}`)).pauses).toHaveLength(3)
  })

  it('is refused at a fault, or if the variable is no number', async () => {
    const request = async (step: string | number) =>
      (await project.paste(`LIGHTCONE_STEP=${step} ${inScript('withFault')}`)).output
    const step = findStep(await request(''), /account crashes/)
    expect(await request(step)).toMatch(/cannot stop at step \d+: it .*runs none of your code/)
    expect(await request('last')).toContain('Expected LIGHTCONE_STEP to be the number of a step')
  })

  it('does not hang in an endless loop of promises', async () => {
    const command = `LIGHTCONE_STEP=1 ${withDebugger(inScript('withLoop'))}`
    expect((await project.paste(command)).output).toContain('cannot be ended')
    await project.paste(inScript('withLoop'))
    expect((await project.paste(command)).output).toContain('EndlessLoopError')
  })

  it.each([
    [['--step', '99'], /the report has \d+ steps/],
    [['--step', 'x'], /Expected --step to be the number/],
    [['--step', '1', '--until', '5ms'], /Expected --step without/],
  ])('is refused with %j', async (flags, message) => {
    const { code, out, err } = await project.run(['replay', 'handlers.ts', '--seed', '1', ...flags])
    expect(out + err).toMatch(message)
    expect(code).toBe(64)
  })
})
