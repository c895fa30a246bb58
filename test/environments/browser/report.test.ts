import { cpSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { liveScenario } from '../../../src/failures/recording/live-scenario.ts'
import { applyChanges, type Change } from '../../../src/front-ends/viewer/model/what-if/changes.ts'
import { parseUrlState } from '../../../src/front-ends/viewer/url-state.ts'
import { formatTime } from '../../../src/simulator/kernel/time.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { findSeriousIssues } from './accessibility.ts'
import { readCopied } from './clipboard.ts'
import { readLabels } from './legibility.ts'
import { openReport } from './opened-report.ts'
import { openChromium, reloadPage } from './page.ts'

let browser: Browser
let command: BuiltCommand
beforeAll(async () => {
  command = new BuiltCommand()
  for (const folder of ['scenarios', 'examples'])
    cpSync(folder, join(command.folder, folder), { recursive: true })
  browser = await openChromium()
})
afterAll(async () => {
  command.remove()
  await browser.close()
})

const showOriginalRun = (page: Page) => page.getByRole('button', { name: 'Original run' }).click()
const countOverflowing = (page: Page, selector: string) =>
  page
    .locator(selector)
    .evaluateAll((all) => all.filter((it) => it.scrollHeight > it.clientHeight + 1).length)
const extractHash = (out: string) => /hash ([0-9a-f]{16})/.exec(out)![1]!

test.each([
  ['raft/leader-crashes', '1', 'passed'],
  ['paxos/consensus-under-chaos', '1', 'passed'],
  ['two-phase-commit/all-vote-yes', '1', 'passed'],
  ['three-phase-commit/partition-splits-the-decision', '1', 'AC1 agreement'],
  ['paxos/leader-dies-and-gaps-become-no-ops', '1', 'passed'],
  ['consistent-hashing/a-node-joins', '1', 'passed'],
])(
  'a report of %s opens from disk without errors or network requests',
  async (name, seed, verdict) => {
    const { page, problems, out } = await openReport(browser, command, [
      'replay',
      name,
      '--seed',
      seed,
    ])
    if (verdict !== 'passed') await showOriginalRun(page)
    expect(await page.locator('header code').textContent()).toBe(extractHash(out))
    expect(await page.locator('.verdict').textContent()).toContain(verdict)
    expect(await page.locator('.lane-names li').count()).toBeGreaterThan(1)
    expect(await page.locator('.member').count()).toBeGreaterThan(1)
    expect(await page.evaluate('lightconeViews.length')).toBe(1)
    expect(await page.locator('.protocol').count()).toBe(1)
    expect(problems).toEqual([])
    await page.close()
  },
)

test('the scrubber steps through events by keyboard and mouse, and the states follow', async () => {
  const args = ['replay', 'raft/leader-crashes', '--seed', '1']
  const { page, problems } = await openReport(browser, command, args)
  const scrubber = page.getByRole('slider', { name: 'Event' })
  const valueText = () => scrubber.getAttribute('aria-valuetext')
  await page.getByRole('tab', { name: 'State' }).click()
  const states = () => page.locator('#panel').textContent()
  expect(await valueText()).toContain('event 1 of')
  await page.keyboard.press('ArrowRight')
  expect(await valueText()).toContain('event 2 of')
  await page.keyboard.press('End')
  const atEnd = await states()
  await page.keyboard.press('Home')
  expect(await states()).not.toBe(atEnd)
  const box = (await scrubber.boundingBox())!
  await page.mouse.click(box.x + box.width / 2, box.y + box.height / 2)
  const shown = async () => (await page.locator('.overview .playhead').getAttribute('style'))!
  const shareOf = (style: string) => Number(/left: ([\d.]+)%/.exec(style)![1])
  expect(shareOf(await shown())).toBeCloseTo(50, -1)
  await page.locator('.overview').click({ position: { x: 5, y: 10 } })
  expect(shareOf(await shown())).toBeLessThan(2)
  expect(problems).toEqual([])
  await page.close()
})

test("metrics are charted on the diagram's axis, and clicking a chart seeks to that time", async () => {
  const args = [
    'replay',
    'queues/a-retry-storm-outlives-its-cause',
    '--seed',
    '1',
    '--until',
    '20s',
  ]
  const { page, problems } = await openReport(browser, command, args)
  const chart = page.getByRole('img', { name: 'latency of patient', exact: true })
  const box = (await chart.boundingBox())!
  const diagram = (await page.locator('.diagram-frame').boundingBox())!
  expect([box.x, box.width]).toEqual([
    expect.closeTo(diagram.x, 0),
    expect.closeTo(diagram.width, 0),
  ])
  await chart.click({ position: { x: box.width / 2, y: box.height / 2 } })
  const style = (await page.locator('.overview .playhead').getAttribute('style'))!
  expect(Number(/left: ([\d.]+)%/.exec(style)![1])).toBeCloseTo(50, -1)
  const points = () => chart.locator('polyline').first().getAttribute('points')
  const beforeZoom = await points()
  await page.getByRole('button', { name: 'Zoom in' }).click()
  expect(await points()).not.toBe(beforeZoom)
  expect(await page.getByRole('img', { name: /cumulative distribution/ }).count()).toBe(2)
  expect(problems).toEqual([])
  await page.close()
})

test('the original run opens at the violation, and its light cones exclude concurrent events', async () => {
  const args = ['replay', 'raft/bugs/forgets-its-vote', '--seed', '1']
  const { page, problems } = await openReport(browser, command, args)
  await showOriginalRun(page)
  await page.getByRole('tab', { name: 'State' }).click()
  expect(await page.locator('.event-line').textContent()).toContain('✗ election safety')
  await page.getByRole('tab', { name: 'Why' }).click()
  await page.getByLabel('Light cones').check()
  const counts = (await page.locator('.cone-counts').textContent())!
  const [past, , outside] = [...counts.matchAll(/\d+/g)].map(Number)
  expect(past).toBeGreaterThan(10)
  expect(outside).toBeGreaterThan(0)
  await page.getByRole('tab', { name: 'Events' }).click()
  const rows = async () =>
    Number((await page.locator('.search output').textContent())!.replaceAll(',', ''))
  const all = await rows()
  await page.locator('#tab-events').press('h')
  expect(await rows()).toBe(all - outside!)

  await page.locator('#tab-events').press('h')
  await page.keyboard.press('/')
  await page.keyboard.type('votegranted n3')
  await page.keyboard.press('Enter')
  const place = () => page.locator('.search output').textContent()
  const [, at, count] = /^(\d+) of (\d+)$/.exec((await place())!)!
  expect(await page.locator('.found-marks circle').count()).toBeGreaterThan(0)
  await page.keyboard.press('ArrowDown')
  expect(await place()).toBe(`${Number(at) + 1} of ${count}`)
  await page.keyboard.press('Escape')
  expect(await rows()).toBe(all)
  expect(problems).toEqual([])
  await page.close()
})

test('a shrunk failure shows its causal trace, with each line linking to its event', async () => {
  const args = ['explain', 'raft/bugs/forgets-its-vote', '--seed', '1', '--budget', '60s']
  const { page, problems } = await openReport(browser, command, args)
  expect(await page.locator('.steps [data-reasons~=fault] .badge').count()).toBeGreaterThan(0)
  await page.getByRole('tab', { name: 'Why' }).click()
  expect(await page.locator('#panel :is(h3, .properties)').first().textContent()).toBe('Its causes')
  const lines = page.locator('.explanation .story').getByRole('button')
  expect(await lines.count()).toBeGreaterThan(3)
  await lines.first().click()
  expect(await lines.first().getAttribute('class')).toBe('chosen')
  await page.getByRole('tab', { name: 'State' }).click()
  expect(await page.locator('.event-line').textContent()).not.toContain('✗')
  expect(problems).toEqual([])
  await page.close()
})

test.each([
  ['handlers', 'raft/bugs/forgets-its-vote'],
  ['a real program', 'programs/bugs/the-directory-is-not-synced'],
])('a failure of %s opens on its shrunk run, and every step is clickable', async (_kind, name) => {
  const args = ['replay', name, '--seed', '1']
  const { page, problems } = await openReport(browser, command, args)
  const countEvents = async () => {
    const inHeader = await page.locator('header p span', { hasText: 'events in' }).textContent()
    const [count] = inHeader!.split(' ')
    expect(await page.locator('.now small').textContent()).toMatch(new RegExp(` of ${count}$`))
    return Number(count!.replaceAll(',', ''))
  }
  const shrunkEvents = await countEvents()
  expect(await page.locator('.steps [aria-current]').count()).toBe(1)
  await showOriginalRun(page)
  expect(await countEvents()).toBeGreaterThan(shrunkEvents)

  const sourceLines = new Set<string>()
  for (const step of await page.locator('.steps li button').all()) {
    await step.dispatchEvent('click')
    expect(await step.getAttribute('aria-current')).toBe('step')
    const time = await step.locator('time').textContent()
    expect(await page.locator('.now b').textContent()).toBe(time)
    for (const line of await page.locator('.source mark').allTextContents()) sourceLines.add(line)
  }
  expect(sourceLines.size).toBeGreaterThan(1)
  expect(await countEvents()).toBe(shrunkEvents)

  await page.setViewportSize({ width: 390, height: 844 })
  const top = async (selector: string) => (await page.locator(selector).boundingBox())!.y
  expect(await top('.headline')).toBeLessThan(await top('h1'))
  expect(await top('.steps')).toBeLessThan(await top('.diagram'))
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(390)
  expect(problems).toEqual([])
  await page.close()
})

test('a what-if branch has the same hash as in Node.js, and its URL restores it', async () => {
  const name = 'raft/leader-crashes'
  const args = ['replay', name, '--seed', '1']
  const { page, problems } = await openReport(browser, command, args)
  const original = await page.locator('header code').textContent()
  await page.locator('.reproduced').waitFor()
  await page.locator('.overview').click({ position: { x: 150, y: 10 } })
  await page.getByRole('tab', { name: 'What if' }).click()
  await page.getByLabel('How long').selectOption('for 1 s')
  await page.getByRole('button', { name: 'is cut off' }).click()
  const drop = page.getByRole('button', { name: 'drop' }).first()
  for (let step = 0; step < 60 && !(await drop.isVisible()); step++)
    await page.locator('#panel').press('ArrowRight')
  await drop.click()
  const hash = await page.locator('.branch-hash').textContent()
  expect(hash).not.toBe(original)
  expect(await page.locator('.reproduced').count()).toBe(0)
  expect(await page.locator('header code').textContent()).toBe(hash)
  expect(await page.locator('[data-run]').count()).toBe(2)

  await page.waitForURL(/pin/)
  const address = parseUrlState(new URL(page.url()).hash)
  const { default: scenario } = await import(resolve(`scenarios/${name}.ts`))
  const live = liveScenario(scenario, null)
  const plan = applyChanges(planOf(scenario, 1), address.changes as Change[], live)
  expect(plan.faults.length + plan.pins!.length).toBe(planOf(scenario, 1).faults.length + 2)
  expect(simulate(scenario, { plan }).hash).toBe(hash)

  const event = await page.getByRole('slider', { name: 'Event' }).getAttribute('aria-valuetext')
  await reloadPage(page)
  await page.waitForSelector('.branch-hash')
  expect(await page.locator('.branch-hash').textContent()).toBe(hash)
  expect(await page.getByRole('slider', { name: 'Event' }).getAttribute('aria-valuetext')).toBe(
    event,
  )

  await page.getByRole('button', { name: 'Back to the original run' }).click()
  expect(await page.locator('header code').textContent()).toBe(original)
  expect(await page.locator('[data-run]').count()).toBe(1)
  expect(problems).toEqual([])
  await page.close()
})

test("clicking the diagram offers what-if changes, and the branch's differences are described", async () => {
  const args = ['replay', 'raft/bugs/forgets-its-vote', '--seed', '1']
  const { page, problems } = await openReport(browser, command, args)
  await showOriginalRun(page)
  // In the opening view, the previous delivery may be only a pixel away.
  for (let zooms = 0; zooms < 3; zooms++) await page.keyboard.press('+')
  const menu = page.getByRole('dialog', { name: 'What else could have happened' })
  const mark = (await page.locator('.overlay circle.chosen').boundingBox())!
  await page.mouse.click(mark.x + mark.width / 2, mark.y + mark.height / 2)
  const { default: scenario } = await import(resolve(`scenarios/${args[1]}.ts`))
  const events = [...simulate(scenario, { seed: 1, record: true }).trace!.events]
  const { node: candidate, peer: voter } = events.findLast(({ kind }) => kind === 'deliver')!
  expect(await menu.textContent()).toContain(`${voter} → ${candidate} requestVoteResponse`)
  await page.keyboard.press('Escape')
  expect(await menu.count()).toBe(0)
  await page.keyboard.press('c')
  await page.keyboard.press('e')
  await page.keyboard.press('Enter')
  const banner = page.getByRole('region', { name: 'What-if branch' })
  expect(await banner.textContent()).toContain(`${candidate} → ${voter} requestVote is lost`)
  await page.waitForURL(/pin/)
  const { changes } = parseUrlState(new URL(page.url()).hash)
  const plan = applyChanges(planOf(scenario, 1), changes as Change[], liveScenario(scenario, null))
  const [violation] = simulate(scenario, { plan }).violations
  expect(await banner.textContent()).toContain(violation ? formatTime(violation.at) : 'Nothing')
  await page.getByRole('button', { name: 'Undo' }).click()
  expect(await banner.count()).toBe(0)

  await page.getByRole('button', { name: 'When did it become inevitable?' }).click()
  await page.getByRole('button', { name: / (?:1[5-9]|20) of 20 futures fail/ }).waitFor()
  await page.getByRole('button', { name: 'Show a passing run' }).click()
  expect(await banner.textContent()).toContain('Nothing is violated any more.')
  expect(problems).toEqual([])
  await page.close()
})

test('Back returns to the previous view, and the link can be copied at any time', async () => {
  const args = ['replay', 'raft/leader-crashes', '--seed', '1']
  const { page, problems } = await openReport(browser, command, args)
  const event = () => page.getByRole('slider', { name: 'Event' }).getAttribute('aria-valuetext')
  await page.waitForURL(/event=1&/)
  await page.waitForTimeout(1_100)
  await page.keyboard.press('End')
  const atEnd = await event()
  const copied = await readCopied(page, 'copied', () => page.keyboard.press('y'))
  await page.waitForURL(copied)
  await page.goBack()
  await expect.poll(event).toContain('event 1 of')
  // The URL is updated after a debounce delay.
  await page.waitForTimeout(1_000)
  await page.goForward()
  await expect.poll(event).toBe(atEnd)
  expect(problems).toEqual([])
  await page.close()
})

test('the client history is drawn with its linearization points and the operation that cannot be linearized', async () => {
  // Reuses the kind name of a built-in protocol, whose view cannot render this state.
  command.write(
    'scenarios/register/reads-are-stale.ts',
    [
      "import { defineNode, linearizable, ms, registerModel, scenario, seconds } from 'lightcone'",
      "const client = defineNode<{ done: number }, never, Record<never, never>, 'go'>('participant', {",
      '  initial: () => ({ done: 0 }),',
      '  client: true,',
      "  boot: (_state, ctx) => ctx.after(ms(10), 'go'),",
      '  on: {},',
      '  timeout: {',
      '    go(state, ctx) {',
      "      const operation = ctx.invoke(state.done % 2 === 0 ? { f: 'write', value: state.done } : { f: 'read' })",
      '      ctx.complete(operation, 0)',
      '      state.done++',
      "      ctx.after(ms(10), 'go')",
      '    },',
      '  },',
      '})',
      'export default scenario({',
      "  title: 'Reads are stale',",
      '  nodes: { c1: client() },',
      '  until: seconds(1),',
      '  holds: [linearizable(registerModel({ initial: 0 }))],',
      '})',
    ].join('\n'),
  )
  const args = ['replay', 'register/reads-are-stale', '--seed', '1']
  const { page, problems } = await openReport(browser, command, args)
  await showOriginalRun(page)
  expect(await page.locator('.protocol').count()).toBe(0)
  await page.getByRole('tab', { name: 'History' }).click()
  expect(await page.locator('.history-drawing .point').count()).toBe(3)
  await page.locator('.stuck button').click()
  expect(await page.locator('.history-drawing .stuck').count()).toBe(1)
  expect(problems).toEqual([])
  await page.close()
})

test('a scenario that needs Node is shown as a recording, and says why', async () => {
  command.write(
    'scenarios/clock/needs-node.ts',
    [
      "import { EOL } from 'node:os'",
      "import { defineNode, ms, scenario, seconds } from 'lightcone'",
      "const clock = defineNode<{ ticks: string }, { type: 'tick' }, Record<never, never>, 'tick'>('clock', {",
      '  initial: () => ({ ticks: EOL }),',
      "  boot: (_state, ctx) => ctx.after(ms(10), 'tick'),",
      "  timeout: { tick(_state, ctx) { ctx.send('n1', { type: 'tick' }); ctx.after(ms(10), 'tick') } },",
      '})',
      "export default scenario({ title: '</script><!-- A clock ticks', nodes: { n1: clock() }, until: seconds(1) })",
    ].join('\n'),
  )
  const args = ['replay', 'clock/needs-node', '--seed', '1']
  const { page, problems, out } = await openReport(browser, command, args)
  expect(out).toContain('it imports node:os, which no browser has')
  expect(await page.locator('h1').textContent()).toBe('</script><!-- A clock ticks')
  expect(await page.locator('header').textContent()).toContain('recording only')
  await page.getByRole('tab', { name: 'Why' }).click()
  expect(await page.locator('#panel').textContent()).toContain('it imports node:os')
  await page.keyboard.press('End')
  await page.getByRole('tab', { name: 'Events' }).click()
  expect(await page.locator('tr.chosen').textContent()).toContain('tick')
  expect(problems).toEqual([])
  await page.close()
})

/** For some modules, a name that survives minification. */
const moduleMarkers = {
  'src/protocols/raft/election.ts': 'mayVoteDespiteLease',
  'src/protocols/consistent-hashing/coordinator.ts': 'writesBack',
  'src/protocols/paxos/proposer.ts': 'lateRounds',
  'src/protocols/two-phase-commit/participant.ts': 'decisionReq',
  'src/protocols/swarm-tests/raft.ts': 'adminRequests',
  'src/simulator/simulation/isolation/sharing-detector.ts': 'scanBudget',
  'src/failures/explain/summary/summary.ts': 'sliceDetail',
  'src/failures/regression/step-progress.ts': 'hasRenamings',
  'src/search/verify/requirements.ts': 'verify.mayFire',
  'node_modules/immer/src/utils/errors.ts': '[Immer]',
}

test.for([
  ['raft/leader-crashes', 'src/protocols/raft/election.ts'],
  ['consistent-hashing/a-node-joins', 'src/protocols/consistent-hashing/coordinator.ts'],
])('the page of %s includes no other protocol, no tool and no immer', async ([name, own]) => {
  await command.run(['replay', name, '--seed', '1', '--report', 'modules.html'])
  const html = readFileSync(join(command.folder, 'modules.html'), 'utf8')
  for (const [path, marker] of Object.entries(moduleMarkers)) {
    expect(readFileSync(path, 'utf8')).toContain(marker)
    expect(html.includes(marker), path).toBe(path === own)
  }
})

test('the wheel zooms the diagram, and dragging pans it without selecting an event', async () => {
  const args = ['replay', 'raft/leader-crashes', '--seed', '1']
  const { page, problems } = await openReport(browser, command, args)
  const getView = () => parseUrlState(new URL(page.url()).hash).view!
  const getWidth = () => getView()[1] - getView()[0]
  await page.waitForURL(/event=1&/)
  const openingWidth = getWidth()
  const { x, y, width } = (await page.locator('.diagram-frame').boundingBox())!
  await page.mouse.move(x + width / 2, y + 100)
  await page.mouse.wheel(0, -500)
  await expect.poll(() => getWidth() / openingWidth).toBeCloseTo(0.5, 2)
  const [from] = getView()
  await page.mouse.down()
  await page.mouse.move(x + width / 4, y + 100, { steps: 3 })
  await page.mouse.up()
  await expect.poll(() => (getView()[0] - from) / getWidth()).toBeCloseTo(0.25, 2)
  expect(page.url()).toMatch(/event=1&/)
  expect(problems).toEqual([])
  await page.close()
})

test('playback advances by itself and stops on request', async () => {
  const args = ['replay', 'raft/leader-crashes', '--seed', '1']
  const { page, problems } = await openReport(browser, command, args)
  const time = () => page.locator('.now b').textContent()
  await page.getByRole('button', { name: 'Play' }).click()
  await expect.poll(time).not.toBe('0 µs')
  await page.getByRole('button', { name: 'Pause' }).click()
  const stopped = await time()
  await page.waitForTimeout(200)
  expect(await time()).toBe(stopped)
  await page.locator('body').press('?')
  expect(await page.getByRole('dialog').textContent()).toContain('play and pause')
  expect(problems).toEqual([])
  await page.close()
})

test('keys reorder and hide lanes and enlarge the font, and the URL keeps these settings', async () => {
  const args = ['replay', 'raft/leader-crashes', '--seed', '1']
  const { page, problems } = await openReport(browser, command, args)
  const lanes = () => page.locator('.lane-names li b').allTextContents()
  const all = await lanes()
  await page.keyboard.press('.')
  expect(await lanes()).toEqual([all[1], all[0], ...all.slice(2)])
  await page.keyboard.press('i')
  const left = [all[1], ...all.slice(2)]
  expect(await lanes()).toEqual(left)
  await page.keyboard.press('b')
  await page.waitForURL(/size=large/)
  await reloadPage(page)
  await page.waitForSelector('[data-size=large] .lane-names b')
  expect(await lanes()).toEqual(left)
  await page.getByRole('button', { name: '1 hidden' }).click()
  expect((await lanes()).toSorted()).toEqual(all.toSorted())

  await page.keyboard.press('b')
  await page.setViewportSize({ width: 390, height: 844 })
  const top = async (name: string) => (await page.locator(name).boundingBox())!.y
  expect(await top('.diagram')).toBeLessThan(await top('.side'))
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(390)
  expect(problems).toEqual([])
  await page.close()
})

test('a failure opens on its summary, which fits a small screen and leads to the trace', async () => {
  const args = ['replay', 'raft/bugs/forgets-its-vote', '--seed', '1']
  const options = { height: 720, hash: '#' }
  const { page, problems } = await openReport(browser, command, args, options)
  const diagram = page.getByRole('region', { name: 'Space-time diagram' })
  const labels = await readLabels(page)
  expect(labels.map(({ text }) => text)).toContain('requestVote')
  expect(await page.locator('.source mark').count()).toBe(1)
  const selected = page.locator('.summary-steps [aria-current]')
  expect(await selected.textContent()).toMatch(/crashes.*correct Raft would keep votedFor/)
  expect(await findSeriousIssues(page)).toEqual([])
  await diagram.locator('.step-markers g', { hasText: /^1$/ }).click({ force: true })
  expect(await selected.locator('.step-number').textContent()).toBe('1')
  const [crash] = labels.find(({ text }) => text.includes('crashes'))!.boxes
  await page.mouse.click(crash.left + 20, crash.top + 5)
  await page.getByRole('button', { name: 'Show in the trace' }).click()
  expect(await page.locator('.steps [aria-current]').textContent()).toMatch(
    /crashes.*◆ correct Raft/,
  )
  expect(await findSeriousIssues(page)).toEqual([])
  // The way back is also open while the explained run is compared with a branch.
  await page.keyboard.press('e')
  await page.keyboard.press('Enter')
  await page.getByRole('radio', { name: 'shrunk' }).check()
  await page.getByRole('button', { name: 'Summary' }).click()
  expect(await diagram.isVisible()).toBe(true)
  expect(problems).toEqual([])
  await page.close()
})

test.for([1280, 390])(
  'at a width of %i, a summary cuts no title, and opens at the violation if none is marked',
  async (width) => {
    command.write('forgetful-lock.ts', readFileSync('test/released/lock.ts', 'utf8'))
    const args = ['replay', 'forgetful-lock.ts', '--seed', '1']
    const { page } = await openReport(browser, command, args, { width, height: 720, hash: '#' })
    expect(await page.locator('.headline').textContent()).toContain(
      '“mutual exclusion” is violated',
    )
    const steps = page.locator('.summary-steps li')
    expect(await steps.last().getAttribute('aria-current')).toBe('step')
    expect(await countOverflowing(page, '[aria-current] .step-text')).toBe(0)
    const clipped = await page
      .locator('.headline, .causes, .summary-steps, .source pre')
      .evaluateAll((parts) => parts.filter((part) => part.scrollWidth > part.clientWidth).length)
    expect([clipped, await page.evaluate('scrollY')]).toEqual([0, 0])
    await page.close()
  },
)

const laptop = { width: 1366, height: 768 }

test('a page with code opens on the line that throws, and has the fields of a step', async () => {
  command.write(
    'throwing.ts',
    `import { defineNode, scenario } from 'lightcone'
    const counter = defineNode('counter', {
      initial: () => ({ count: 0 }),
      boot: (_state, ctx) => ctx.send('a', { type: 'add' }),
      on: {
        add(state, message, ctx) {
          if (state.count === 1) throw new Error('full')
          state.count++
          ctx.send('a', message)
        },
      },
    })
    export default scenario({ title: 'Throws', nodes: { a: counter() }, until: 1_000_000 })`,
  )
  const args = ['replay', 'throwing.ts', '--seed', '1']
  const { page, problems } = await openReport(browser, command, args, { hash: '#' })
  expect(await page.locator('.source mark').textContent()).toContain("throw new Error('full')")
  await page.locator('.step-head', { hasText: 'gets add' }).first().click()
  await expect.poll(() => page.locator('.step-fields .changed').textContent()).toBe('count 0 1')
  expect(problems).toEqual([])
  await page.close()
})

test('the keys move through a summary, and the list of keys has only those that work there', async () => {
  const args = ['replay', 'raft/bugs/forgets-its-vote', '--seed', '1']
  const { page } = await openReport(browser, command, args, { ...laptop, hash: '#' })
  await page.waitForURL(/#summary/)
  const numbers: number[] = []
  for (const key of [
    'Home',
    'ArrowUp',
    'ArrowDown',
    'ArrowRight',
    's',
    'S',
    'ArrowLeft',
    'ArrowUp',
  ]) {
    await page.keyboard.press(key)
    numbers.push(Number(await page.locator('[aria-current] .step-number').textContent()))
  }
  expect(numbers).toEqual([1, 1, 2, 3, 4, 3, 2, 1])
  await page.keyboard.press('?')
  const help = await page.getByRole('dialog').textContent()
  expect(help).toContain('next step')
  expect(help).not.toContain('zoom')
  await page.close()
})

test("the demo's marked step keeps its number, and a branch has one verdict and whole lanes", async () => {
  const { page } = await openReport(browser, command, ['demo', '--no-open'], {
    ...laptop,
    hash: '#',
  })
  const number = await page.locator('[aria-current] .step-number').textContent()
  await page.getByRole('button', { name: 'Show in the trace' }).click()
  const inTrace = page.locator('.steps [aria-current] .number, .step-markers .current')
  expect(await inTrace.allTextContents()).toEqual([number, number])
  await page.getByRole('tab', { name: 'What if' }).click()
  await page.getByRole('button', { name: 'without' }).first().click()
  await page.getByRole('region', { name: 'What-if branch' }).waitFor()
  expect(await page.locator('.headline').count()).toBe(0)
  expect(await page.locator('.steps h2').textContent()).toBe('Steps without your changes')
  await expect.poll(() => countOverflowing(page, '.track'), { timeout: 10_000 }).toBe(0)
  const names = await page
    .locator('.lane-names li, .track-name')
    .evaluateAll((all) => all.map((it) => it.getBoundingClientRect().toJSON()))
  names.sort((a, b) => a.top - b.top)
  expect(names.filter(({ top }, index) => top < names[index - 1]?.bottom)).toEqual([])
  await page.close()
})

test('a stuck run opens on its fault, and has its numbers in order in the trace', async () => {
  command.write(
    'lost-job.ts',
    `import { at, crash, defineNode, defineProgram, eventually, ms, scenario } from 'lightcone'
    const queue = defineNode('queue', {
      initial: () => ({ polls: 0, jobs: ['a'], isDone: false }),
      on: {
        take(state, _message, ctx) {
          state.polls++
          ctx.reply({ type: 'job', job: state.jobs.shift() ?? null })
        },
        finish: (state) => void (state.isDone = true),
      },
    })
    const worker = defineProgram('worker', {
      initial: () => ({}),
      *run(_state, ctx) {
        for (;;) {
          const reply = yield* ctx.call('queue', { type: 'take' }, ms(100))
          yield* ctx.sleep(ms(200))
          if (reply?.job) ctx.send('queue', { type: 'finish' })
        }
      },
    })
    export default scenario({
      title: 'A lost job',
      nodes: { queue: queue(), worker: worker() },
      faults: [at(ms(50), crash('worker', { lasts: ms(1) }))],
      healAt: ms(500),
      until: ms(2000),
      holds: [eventually('done', queue, ([{ isDone }]) => isDone)],
    })`,
  )
  const args = ['explain', 'lost-job.ts', '--seed', '1']
  const { page } = await openReport(browser, command, args, { ...laptop, hash: '#' })
  expect(await page.locator('[aria-current] .step-head').textContent()).toContain('crashes')
  expect(await page.locator('.summary-steps').textContent()).toContain('jobs: ["a"] → []')
  await page.getByRole('button', { name: 'Show in the trace' }).click()
  const listed = await page.locator('.steps .number:not(:empty)').allTextContents()
  const drawn = await page
    .locator('.step-markers g')
    .evaluateAll((markers) =>
      markers
        .sort((a, b) => a.getBoundingClientRect().x - b.getBoundingClientRect().x)
        .map(({ textContent }) => textContent),
    )
  for (const numbers of [listed.map(Number), drawn.map(Number)]) {
    expect(numbers.length).toBeGreaterThan(8)
    expect(numbers).toEqual(numbers.toSorted((a, b) => a - b))
  }
  await page.close()
})
