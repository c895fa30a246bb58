import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Browser, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { findSeriousIssues } from './accessibility.ts'
import { openChromium, readAddress, reloadPage } from './page.ts'

let browser: Browser
let command: BuiltCommand
let page: Page
const problems: string[] = []
beforeAll(async () => {
  command = new BuiltCommand()
  await command.run(['play', '--site', 'site'])
  browser = await openChromium()
  page = await (
    await browser.newContext({ offline: true, hasTouch: true, reducedMotion: 'reduce' })
  ).newPage()
  page.on('console', (message) => problems.push(message.text()))
  page.on('pageerror', (error) => problems.push(String(error)))
}, 120_000)
afterEach(() => expect(problems.splice(0)).toEqual([]))
afterAll(async () => {
  command.remove()
  await browser.close()
})

const getUrl = (path: string) => pathToFileURL(join(command.folder, path)).href
const getButton = (name: string | RegExp) => page.getByRole('button', { name, exact: true })
const click = (name: string | RegExp) => getButton(name).first().click()
const getTime = async () => Number(await page.locator('time').getAttribute('data-micros'))
const getNode = (id: string) => page.locator(`.play-stage [data-node="${id}"]`)
const readNode = (id: string) => getNode(id).textContent()
const countMessages = () => page.locator('.message[role]').count()
const press = async (...keys: string[]) => {
  for (const key of keys) await page.keyboard.press(key)
}
const act = async (node: string, label: string | RegExp) => {
  await getNode(node).click()
  await page.getByRole('dialog').getByRole('button', { name: label }).click()
}

/** Opens a page, paused at time 0. */
async function open(path: string) {
  await page.goto('about:blank')
  await page.goto(getUrl(path))
  await click('Pause')
  await page.getByRole('slider').press('Home')
  await page.getByRole('slider').blur()
  expect(await getTime()).toBe(0)
}

/** Skips through a story's steps until it is over or a property is violated. */
async function skipStory() {
  while ((await getButton('Play on freely').or(page.getByRole('alert')).count()) === 0)
    await press('n')
}

test('the gallery links to five clusters, whose clocks run and whose stories end', async () => {
  await page.goto(getUrl('site/index.html'))
  for (const name of ['Raft', 'Paxos', 'Multi-Paxos', 'Two-phase commit', 'Consistent hashing']) {
    await page.getByRole('link', { name: new RegExp(`^${name}`) }).click()
    await expect.poll(getTime).toBeGreaterThan(0)
    await page.getByLabel('Story').selectOption({ index: 1 })
    await skipStory()
    expect(await page.getByRole('alert').count()).toBe(0)
    expect(await page.locator('.protocol').count()).toBe(1)
    await page.getByRole('link', { name: 'Gallery' }).click()
  }
})

test('a node can be crashed, restarted, paused, cut off and timed out', async () => {
  await open('site/raft.html')
  await act('n2', 'Crash')
  expect(await readNode('n2')).toContain('down')
  await act('n2', 'Restart')
  expect(await readNode('n2')).toContain('follower')
  await press('3', 'ArrowRight', 'Enter')
  expect(await readNode('n3')).toContain('paused')
  await getNode('n3').tap()
  await getButton('Resume').tap()
  expect(await readNode('n3')).toContain('follower')
  await act('n1', 'Isolate')
  await act('n1', 'Heal link to n2')
  await act('n1', 'Fire election')
  expect(await readNode('n1')).toContain('candidate · 1')
  expect(await countMessages()).toBe(1)
  await act('n1', 'Cut link to n2')
  expect(await countMessages()).toBe(0)
  await click('Heal all links')
  expect(await page.locator('.cut, .partition-side').count()).toBe(0)
})

test('messages can be dropped, duplicated and delayed, and the run rewound and shared', async () => {
  await open('site/raft.html')
  await act('n1', 'Fire election')
  await getButton('requestVote from n1 to n5').locator('.target').tap()
  await click('Drop')
  expect(await countMessages()).toBe(3)
  await press('m', 'Enter')
  await click(/^Delay by 3\d\d ms/)
  await page.locator('.message text').first().click()
  await getButton('Duplicate').waitFor()
  await press('Escape')
  await getButton('Duplicate').waitFor({ state: 'detached' })
  await getButton('requestVote from n1 to n4').locator('.target').click()
  await click('Duplicate')
  expect(await getButton('requestVote from n1 to n4').count()).toBe(2)
  const link = await readAddress(page)
  while (!(await readNode('n1'))!.includes('leader')) await click('Step')
  expect(await getButton('requestVote from n1 to n2').count()).toBe(1)
  await click('Back')
  expect(await readNode('n1')).toContain('candidate')
  await act('n1', 'Crash')
  await click('Step')
  expect(await readNode('n1')).toContain('down')
  await click('Trace')
  await click('← Back to the cluster')
  await page.goto('about:blank')
  await page.goto(link)
  expect(await readNode('n1')).toContain('candidate')
  expect(await countMessages()).toBe(4)
  await page.goto(link.slice(0, -20))
  await page.getByText('This link is incomplete').waitFor()
})

test('clients send requests, and a server leaves and joins', async () => {
  await open('site/raft.html')
  await page.getByLabel('Speed').selectOption('64')
  await click('alice writes')
  await click('Play')
  await page.getByText('alice write x [1] → ok').waitFor()
  await click('Remove n5')
  await page.getByText('not a voter').waitFor()
  await page.getByText('admin asks to remove n5').waitFor()
  await page.getByText('admin → no answer yet').waitFor({ state: 'detached' })
  await click('Add n5')
  await getButton('Remove n5').waitFor()
})

test("a story's step begins as its text says, after a rewind or another action", async () => {
  await open('site/paxos.html')
  await click('▸ Duelling proposers')
  await page.getByLabel('Speed').selectOption('64')
  await getButton('Next').waitFor()
  await press('n')
  await getButton('Next').waitFor()
  const stepEnd = await getTime()
  await press('ArrowLeft')
  await act('n2', 'Crash')
  await click('Skip ahead')
  await press('n', 'p')
  await getButton('Next').waitFor()
  expect(await page.locator('.play-card').textContent()).toContain('2/5')
  expect(await getTime()).toBe(stepEnd)
  expect(await readNode('n2')).toContain('prepares')
})

test('Space runs the clock after a click, instead of repeating the click', async () => {
  await open('site/raft.html')
  await click('alice writes')
  await press('Space')
  await getButton('Pause').waitFor()
  expect(await page.getByLabel('Actions so far').locator('li').count()).toBe(1)
})

test('a violation stops the clock, is explained, and is saved as a regression test', async () => {
  await open('site/two-phase-commit.html')
  await page.getByLabel('Story').selectOption({ label: 'Why not give up waiting?' })
  await skipStory()
  await click('Again, with the bug')
  await skipStory()
  expect(await page.getByRole('alert').textContent()).toContain('AC1 agreement')
  expect(await getButton('Repeat').count()).toBe(1)
  const stoppedAt = await getTime()
  const [download] = await Promise.all([page.waitForEvent('download'), click('Save')])
  command.write('failure.json', readFileSync(await download.path(), 'utf8'))
  const { out } = await command.run(['explain', 'failure.json'])
  expect(out).toMatch(/^Keep: {3}commit corpus/m)
  const [plan] = await Promise.all([page.waitForEvent('download'), click('Save the plan')])
  expect(JSON.parse(readFileSync(await plan.path(), 'utf8')).until).toBe(stoppedAt)
  await click('Shrink and explain')
  expect(await page.locator('.summary-steps').textContent()).toContain('south')
  expect([await getButton('Trace').count(), await getButton('Copy link').count()]).toEqual([1, 0])
  await click('← Back to the cluster')
  expect(await getTime()).toBe(stoppedAt)
  await click('Go on')
  await expect.poll(getTime).toBeGreaterThan(stoppedAt)
})

test("a user's scenario shows its nodes' fields, and a later node can be added", async () => {
  command.write(
    'counters.ts',
    `import { defineNode, later, scenario, seconds } from 'lightcone'
const counter = defineNode('counter', {
  initial: () => ({ ticks: 0 }),
  boot: (_state, ctx) => ctx.after(seconds(1), 'tick'),
  on: {},
  timeout: { tick(state) { state.ticks++ } },
})
export const lecture = { name: 'Counters', introduction: 'Each counts.', stories: [] }
export default scenario({ title: 'Counters', nodes: { a: counter(), b: later(counter()) }, until: seconds(2) })`,
  )
  expect((await command.run(['play', 'counters.ts', '--site', 'own'])).err).toBe('')
  await open('own/index.html')
  await act('b', 'Add')
  await act('b', 'Fire tick')
  expect(await page.getByRole('row').allTextContents()).toEqual(['aticks 0 ', 'bticks 1 '])
  await act('b', 'Remove')
  expect(await readNode('b')).toContain('down')
})

test('--site replaces no file that is not a playground', async () => {
  command.write('home/index.html', 'mine')
  const { err } = await command.run(['play', 'playground/live-paxos', '--site', 'home'])
  expect(err).toContain('is not a playground')
  expect(command.read('home/index.html').toString()).toBe('mine')
})

test('no message label covers the name or role of a node', async () => {
  await open('site/raft.html')
  await act('n4', 'Fire election')
  let labelCount = 0
  for (let step = 0; step < 16; step++) {
    const [labels, texts] = await page.evaluate(() =>
      ['.message text', '.member text'].map((selector) =>
        [...document.querySelectorAll(selector)].map((text) => ({
          ...text.getBoundingClientRect().toJSON(),
          text: text.textContent,
        })),
      ),
    )
    labelCount += labels!.length
    for (const label of labels!) {
      const covered = texts!.filter(
        ({ left, right, top, height }) =>
          left < label.right &&
          label.left < right &&
          Math.abs(top + height / 2 - (label.top + label.height / 2)) < label.height * 0.7,
      )
      expect(covered.map(({ text }) => `${label.text} covers ${text}`)).toEqual([])
    }
    await press('ArrowRight')
  }
  expect(labelCount).toBeGreaterThan(16)
})

test('a node of the hash ring has the colour of its ranges', async () => {
  await open('site/hash-ring.html')
  await page.getByLabel('Story').selectOption({ index: 1 })
  await skipStory()
  for (const id of ['n1', 'n3', 'n5']) {
    const range = page.locator('.play-stage .ring path', { hasText: id }).first()
    const circle = getNode(id).locator('circle').first()
    expect(await circle.getAttribute('stroke')).toBe(await range.getAttribute('stroke'))
  }
})

const readAll = (selector: string) => page.locator(selector).allTextContents()
const count = (selector: string) => page.locator(selector).count()

/** Plays a story to the end of a step, counted from 1. */
async function playStory(path: string, label: string, step: number) {
  await open(path)
  await click(`▸ ${label}`)
  const card = page.locator('.play-card')
  while (!new RegExp(`^${step}/.*(Next|Play on freely)`).test((await card.textContent())!))
    await press('n')
}

/** The nodes that are drawn within each side of a partition. */
const readSides = () =>
  page.evaluate(() =>
    [...document.querySelectorAll('.partition-side rect')].map((side) => {
      const { left, right } = side.getBoundingClientRect()
      return [...document.querySelectorAll('.member .id')]
        .filter(
          (name) =>
            name.getBoundingClientRect().left > left && name.getBoundingClientRect().right < right,
        )
        .map(({ textContent }) => textContent)
        .join(' ')
    }),
  )

test('a partition is drawn as sides, and a single cut link as a line', async () => {
  await playStory('site/raft.html', 'Two leaders at once', 2)
  expect(await readSides()).toEqual(['n1 n2 alice', 'n3 n4 n5 bob'])
  expect(await count('.cut')).toBe(0)
  await press('h')
  await act('n1', 'Cut link to n2')
  expect([await readSides(), await count('.cut')]).toEqual([[], 2])
})

test('one action splits the servers two and three, or as the user chooses', async () => {
  await open('site/paxos.html')
  await click('Partition…')
  await click('Split')
  expect(await readSides()).toEqual(['n1 n2', 'n3 n4 n5'])
  expect(await page.getByLabel('Actions so far').locator('li').count()).toBe(1)
  for (const name of ['Partition…', 'n2', 'n5', 'Split']) await click(name)
  expect(await readSides()).toEqual(['n1 n5', 'n2 n3 n4'])
  await click('Partition…')
  await expect.poll(() => readAll('[aria-label="Side 1"] button')).toEqual(['n1', 'n5'])
})

test("Raft shows votes, the outcomes of replies, and the leader's progress", async () => {
  await playStory('site/raft.html', 'Figure 8: a majority is not enough', 1)
  await act('n5', 'Fire election')
  expect([await count('.vote'), await count('.vote.granted')]).toEqual([5, 1])
  const note = page.getByText('has votes of n5')
  expect(await note.evaluate((text) => text.scrollWidth <= text.clientWidth)).toBe(true)
  while ((await count('.outcome')) < 3) await press('ArrowRight')
  expect([await count('.outcome.granted'), await count('.outcome.refused')]).toEqual([2, 1])
  await getButton('vote refused from n2 to n5').press('Enter')
  expect(await page.getByRole('dialog').textContent()).toContain('voteGranted false')
  expect(await findSeriousIssues(page)).toEqual([])
  await getNode('n5').click()
  while (!(await readNode('n5'))!.includes('leader')) await click('Step')
  const handler = await page.getByLabel('Last handler').textContent()
  expect(handler).toMatch(/on\.requestVoteResponse.*"?candidate"? → "?leader.*sent appendEntries/)
  expect(await readAll('.offer-menu thead th')).toEqual(['Follower', 'nextIndex', 'matchIndex'])
  expect(await readAll('.offer-menu tbody tr:last-child > *')).toEqual(['n4', '2', '0'])
  expect(await count('.log-boxes .next')).toBe(4)
})

test("a user's node shows the contents of its lists, and what its last handler changed", async () => {
  // Its kind is that of a built-in protocol, whose drawing must not apply.
  command.write(
    'cart.ts',
    `import { defineNode, ms, scenario, seconds } from 'lightcone'
const cart = defineNode('raft', {
  initial: () => ({ items: [] }),
  boot: (_state, ctx) => ctx.after(ms(80), 'buy'),
  on: {},
  timeout: { buy({ items }, ctx) { items.push('item-' + (items.length + 1)); ctx.after(ms(80), 'buy') } },
})
export default scenario({ title: 'Cart', nodes: { a: cart() }, until: seconds(2) })`,
  )
  await command.run(['play', 'cart.ts', '--site', 'cart'])
  await open('cart/index.html')
  await press(...Array(12).fill('ArrowRight'))
  expect(await page.getByRole('row').textContent()).toMatch(/"item-1", .*"item-12"/)
  await getNode('a').click()
  expect(await page.getByLabel('Last handler').textContent()).toMatch(/timeout\.buy.*\+ "?item-12/)
  expect(await readAll('.tree .changed .value')).toEqual(['"item-12"'])
})

test('Paxos chooses between red and blue, also in a shared link', async () => {
  await playStory('site/paxos.html', 'A chosen value stays chosen', 2)
  await press('h')
  await reloadPage(page)
  expect(await readAll('.protocol td:first-of-type .play-value')).toEqual(['red', 'blue'])
  expect(await getNode('n4').locator('circle').first().getAttribute('fill')).toBe('var(--hue-red)')
  expect(await getButton('accept 1.n2 red from n2 to n5').count()).toBe(1)
})

test('Paxos claims no chosen value while its proposers duel', async () => {
  await playStory('site/paxos.html', 'Duelling proposers', 4)
  expect(await readAll('.play-properties span')).toContain('✓ at most one value is chosen')
})

test('each bank shows its balance, and a lock while it is uncertain', async () => {
  await playStory('site/two-phase-commit.html', 'Commit and abort', 1)
  expect([await readAll('.member .detail'), await count('.lock')]).toEqual([['50', '50', '50'], 2])
  await playStory('site/two-phase-commit.html', 'Commit and abort', 2)
  expect([await readAll('.member .detail'), await count('.lock')]).toEqual([['40', '60', '50'], 0])
})

test("a phone's first screen has the ring and its caption", async ({ onTestFinished }) => {
  const size = page.viewportSize()!
  onTestFinished(() => page.setViewportSize(size))
  await page.setViewportSize({ width: 390, height: 844 })
  await playStory('site/hash-ring.html', 'A node joins the ring', 2)
  for (const selector of ['.play-stage .ring', '.play-card']) {
    const { y, width, height } = (await page.locator(selector).boundingBox())!
    expect(y).toBeGreaterThan(0)
    expect(y + height).toBeLessThan(844)
    expect(width).toBeGreaterThan(260)
  }
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390)
})

test.each([
  ['raft', 10],
  ['paxos', 7],
  ['multi-paxos', 1],
  ['two-phase-commit', 3],
  ['hash-ring', 7],
])(
  '"Show me" plays each bug of %s to its violation',
  async (name, bugCount) => {
    await open(`site/${name}.html`)
    const bugs = page.getByLabel('Planted bug')
    expect(await bugs.locator('option').count()).toBe(bugCount + 1)
    for (let index = 1; index <= bugCount; index++) {
      await bugs.selectOption({ index })
      await click('Show me')
      await page.locator('.narrated').waitFor()
      // In the page, so that no frame passes between a check and a click.
      await page.evaluate(async () => {
        const findButton = () => document.querySelector<HTMLElement>('.narrated .primary')!
        while (findButton().textContent !== 'Play on freely') {
          if (document.querySelector('[role=alert]')) throw new Error('The violation came early.')
          findButton().click()
          await Promise.resolve()
        }
      })
      expect(await page.getByRole('alert').textContent()).toContain('is violated')
    }
    const violation = await page.getByRole('alert').locator('b').textContent()
    await press('h')
    await reloadPage(page)
    expect(await readAll('.play-properties .bad')).toContain(violation)
  },
  180_000,
)

test('a link of 4a29182 opens its moment', async () => {
  const [file, fragment] = readFileSync('test/released/4a29182/playground-link.txt', 'utf8')
    .trim()
    .split('#')
  await page.goto('about:blank')
  await page.goto(`${getUrl(`site/${file}`)}#${fragment}`)
  expect(await getTime()).toBe(25_208)
  expect(await readNode('n2')).toContain('down')
  expect((await readSides())[1]).toBe('n4')
})

test.each([
  ['raft', 'commit-stops-at-older-term'],
  ['raft', 'removes-a-live-voter-first'],
  ['multi-paxos', 'deaf-leader-keeps-leading'],
])('a released link of %s opens with %s, which is no longer offered', async (name, bug) => {
  const link = { setup: { seed: '1', bug }, edits: [], time: 400_000 }
  await page.goto('about:blank')
  await page.goto(`${getUrl(`site/${name}.html`)}#${encodeURIComponent(JSON.stringify(link))}`)
  expect(await getTime()).toBe(link.time)
  expect(await page.getByLabel('Planted bug').inputValue()).toBe(bug)
  expect(await getButton('Show me').count()).toBe(0)
})

test.each(['Show me', 'Why not give up waiting?'])(
  'a link resumes "%s" within its step',
  async (label) => {
    await open('site/two-phase-commit.html')
    await page.getByLabel('Planted bug').selectOption({ index: 1 })
    if (label === 'Show me') await click(label)
    else await page.getByLabel('Story').selectOption({ label })
    await getButton('Repeat').waitFor()
    await press('n', 'n', 'ArrowRight', 'h')
    const readStep = async () => [await getTime(), await readAll('.play-card')]
    const shared = await readStep()
    const link = await readAddress(page)
    await skipStory()
    const end = await readAll('.play-card')
    await page.goto('about:blank')
    await page.goto(link)
    expect(await readStep()).toEqual(shared)
    await skipStory()
    expect(await readAll('.play-card')).toEqual(end)
  },
)

test('"Show me" reports its work before it begins', async () => {
  await open('site/paxos.html')
  await page.getByLabel('Planted bug').selectOption({ index: 1 })
  const notice = await getButton('Show me').evaluate(async (button: HTMLElement) => {
    button.click()
    await new Promise(requestAnimationFrame)
    return document.querySelector('.play-busy')?.textContent
  })
  expect(notice).toContain('Preparing')
  await page.locator('.narrated').waitFor()
  expect(await count('.play-busy')).toBe(0)
})

test('a story goes on after Back and a reload, with the caption of the time that is shown', async () => {
  await open('site/two-phase-commit.html')
  const readCard = () => page.locator('.play-card').textContent()
  await page.getByLabel('Speed').selectOption('0.25')
  await page.getByLabel('Story').selectOption({ label: 'A blocked participant' })
  await press('ArrowRight', 'ArrowRight')
  await click('Back')
  const time = await getTime()
  await expect.poll(() => decodeURIComponent(page.url())).toContain(`"time":${time},`)
  await reloadPage(page)
  expect([await getTime(), await readCard()]).toEqual([time, expect.stringContaining('1/')])
  await page.getByLabel('Speed').selectOption('64')
  await click('Play')
  await getButton('Next').waitFor()
  expect(await readNode('coordinator')).toContain('down')
  await click('Next')
  await getButton('Next').waitFor()
  const [end, secondCard] = [await getTime(), await readCard()]
  await page.getByRole('slider').press('Home')
  expect(await readCard()).toContain('1/')
  await click('Play')
  await getButton('Next').waitFor()
  expect([await getTime(), await readCard()]).toEqual([end, secondCard])
  await page.getByRole('slider').press('Home')
  await act('west', 'Crash')
  await page.getByText('The story has ended').waitFor()
})

test("the browser's Back returns from an explanation to the violation", async () => {
  await open('site/paxos.html')
  await page.getByLabel('Planted bug').selectOption({ index: 1 })
  await click('Show me')
  await page.locator('.narrated').waitFor()
  await skipStory()
  const violation = await page.getByRole('alert').textContent()
  await click('Shrink and explain')
  await getButton('← Back to the cluster').waitFor()
  await page.goBack()
  expect(await page.getByRole('alert').textContent()).toBe(violation)
  await page.goForward()
  await click('← Back to the cluster')
  expect(await page.getByRole('alert').textContent()).toBe(violation)
})

test('an action without an effect says why, and a property has no tick before it is exercised', async () => {
  await open('site/hash-ring.html')
  await click('n2 leaves')
  await click('n3 leaves')
  await page.getByText('each key needs 3 replicas').waitFor()
  await click('Heal all links')
  await page.getByText('No link was cut.').waitFor()
  await open('site/raft.html')
  expect(await readAll('.play-properties span')).toContain('– linearizability (not exercised yet)')
  await act('alice', 'Isolate')
  await click('alice writes')
  await page.getByText('alice write x [1] → no answer yet').waitFor()
  await open('site/two-phase-commit.html')
  await page.getByLabel('Speed').selectOption('64')
  await act('coordinator', 'Crash')
  for (const name of ['Pay 10 north → south', 'Pay 10 south → west', 'Play']) await click(name)
  await page.getByText('client transfer south west 10 → no answer; the client gave up').waitFor()
})
