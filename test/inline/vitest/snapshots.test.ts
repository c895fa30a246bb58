import { readFileSync } from 'node:fs'
import { serviceFaults } from 'lightcone'
import { type Sim, simulated } from 'lightcone/inline'
import { expect, it, Snapshots } from 'vitest'
import { runOnce } from '../run-once.ts'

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
  await expect(readFileSync('LICENSE', 'utf8')).toMatchFileSnapshot('../../../LICENSE')
})
