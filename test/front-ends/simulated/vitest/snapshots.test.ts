import { readFileSync } from 'node:fs'
import { serviceFaults } from 'lightcone'
import { type Sim, simulated } from 'lightcone/inline'
import { expect, it, onTestFinished, Snapshots } from 'vitest'
import { VitestProject } from '../../../platform/corpus/vitest-project.ts'
import { runOnce } from '../../../real-code/inline/run-once.ts'

const refusal = 'used a snapshot file'

expect.extend({
  toMatchTrimmedSnapshot(text: string) {
    return Snapshots.toMatchSnapshot.call(this, text.trim())
  },
})

it.for<[string, () => unknown]>([
  ['toMatchSnapshot', () => expect(1).toMatchSnapshot()],
  ['matchSnapshot', () => expect(1).matchSnapshot()],
  ['a snapshot with properties', () => expect({ a: 1 }).toMatchSnapshot({ a: 2 })],
  ['toMatchFileSnapshot', () => expect('a').toMatchFileSnapshot('refused.txt')],
  ['a snapshot of an error', () => expect(() => JSON.parse('')).toThrowErrorMatchingSnapshot()],
  [
    'a snapshot of a promise',
    async () => await expect(Promise.resolve(1)).resolves.toMatchSnapshot(),
  ],
  ['a custom snapshot matcher', () => Object(expect(' a')).toMatchTrimmedSnapshot()],
  ['a snapshot whose error is caught', () => expect(() => expect(1).toMatchSnapshot()).toThrow()],
])('%s is refused in a run', ([, body]) => expect(runOnce(body)).rejects.toThrow(refusal))

const sendMail = (check: (sent: string[]) => void) =>
  simulated({ seeds: 3, corpus: false, budget: 0, faults: [serviceFaults()] }, async (sim: Sim) => {
    const sent: string[] = []
    const mail = sim.fake('mail', { send: async (text: string) => sent.push(text) })
    await mail.send('welcome').catch(() => {})
    await sim.endFaults()
    check(sent)
  })

it('a snapshot does not hide a lost mail', { tags: 'slow' }, async () => {
  await expect(sendMail((sent) => expect(sent).toMatchSnapshot())).rejects.toThrow(
    `${refusal} at snapshots.test.ts:`,
  )
  await expect(sendMail((sent) => expect(sent).toEqual(['welcome']))).rejects.toThrow('to deeply')
})

it('an inline snapshot works in a run', () =>
  simulated({ seeds: 2, corpus: false }, () => expect(1 + 1).toMatchInlineSnapshot('2')))

it('a snapshot file works after a run', async () => {
  await runOnce(() => expect(1).toBe(1))
  await expect(readFileSync('LICENSE', 'utf8')).toMatchFileSnapshot('../../../../LICENSE')
})

it('an inline snapshot is written at its line, and a catch does not hide its failure', {
  tags: 'slow',
}, () => {
  const project = new VitestProject()
  onTestFinished(() => project.remove())
  const checks = [
    'expect(1).toMatchInlineSnapshot(`1`)',
    'expect(() => { throw \'a\' }).toThrowErrorMatchingInlineSnapshot(`"a"`)',
    'await expect(Promise.resolve(3)).resolves.toMatchInlineSnapshot(`3`)',
    'await expect(Promise.reject(4)).rejects.toMatchInlineSnapshot(`4`)',
    'expect(5).toMatchCustomSnapshot(`5`)',
  ]
  const createFile = (bodies: string[]) => `import { simulated } from 'lightcone/inline'
import { expect, Snapshots, test } from 'vitest'
expect.extend({
  toMatchCustomSnapshot(...args) { return Snapshots.toMatchInlineSnapshot.call(this, ...args) },
})
${bodies.map((body) => `test('a', () => simulated({ seed: 1, corpus: false, budget: 0 }, async () => {\n${body}\n}))`).join('\n')}`
  const setValue = (check: string, value: string) => check.replace(/`.*`/, value)
  const wrong = [
    ...checks.map((check) => setValue(check, '`0`')),
    'expect({ a: 1 }).toMatchInlineSnapshot({ a: 2 }, `{}`)',
  ]
  project.write('new.test.mjs', createFile(checks.map((check) => setValue(check, ''))))
  project.write('caught.test.mjs', createFile(wrong.map((check) => `try { ${check} } catch {}`)))
  const { files } = project.runTests({ CI: '' }, '--update=new')
  expect(files.new!.errors).toBe('')
  expect(String(project.read('new.test.mjs'))).toBe(createFile(checks))
  expect(files.caught!.errors.match(/but a catch/g)).toHaveLength(wrong.length)
})

it('a snapshot of node:test is refused in a run', { tags: 'slow' }, () => {
  const project = new VitestProject()
  onTestFinished(() => project.remove())
  project.write(
    'test.mjs',
    `import { test } from 'node:test'
    import { simulated } from 'lightcone/inline'
    test('a', (t) => simulated({ seed: 1 }, () => t.assert.snapshot(1)))
    test('b', (t) => simulated({ seed: 1 }, () => t.assert.fileSnapshot(1, 'b.txt')))`,
  )
  const { stdout } = project.runNode(['test.mjs'])
  for (const line of [3, 4]) expect(stdout).toContain(`${refusal} at test.mjs:${line}`)
})
