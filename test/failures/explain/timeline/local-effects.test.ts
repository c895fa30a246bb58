import { ms } from 'lightcone'
import { expect, it } from 'vitest'
import { inlineProgram } from '../../../real-code/programs/inline-programs.ts'
import { summarizeTest } from '../inline-summary.ts'

const writeMuch = `for (const name of 'abcdefgh') fs.writeFileSync(name, name.repeat(135))`

function summarize(code: string): Promise<string> {
  const app = inlineProgram(code, { files: { 'the-only-copy-of-all-the-data': 'k1=v1' } })
  return summarizeTest(
    async (sim) => {
      sim.node('app', app)
      await sim.sleep(ms(200))
      expect.fail()
    },
    { full: true },
  )
}

it('a step with too many effects still names each change of a file', { tags: 'slow' }, async () => {
  const summary = await summarize(`${writeMuch}; fs.unlinkSync('the-only-copy-of-all-the-data')`)
  expect(summary.match(/(?<=writes )\w\b/g)!.join('')).toBe('abcdefgh')
  expect(summary).toContain("unlinkSync('the-only-copy-of-all-the-data')")
})

it('the failing step has more room for what it has read', { tags: 'slow' }, async () => {
  const read = `for (const name of 'abcd') fs.readFileSync(name); throw new Error('damaged')`
  const summary = await summarize(`${writeMuch}; setTimeout(() => { ${read} }, 100)`)
  expect(summary).toContain("readFileSync('d') → 'ddd")
})
