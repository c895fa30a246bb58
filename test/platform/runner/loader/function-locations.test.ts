import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { runInThisContext } from 'node:vm'
import { afterAll, describe, expect, it } from 'vitest'
import { createSourceLocator } from '../../../../src/platform/runner/loader/function-locations.ts'
import { loadScenario } from '../../../../src/platform/runner/loader/scenario-loader.ts'

const folder = mkdtempSync(join(tmpdir(), 'lightcone-lines-'))
const path = join(folder, 'echo.ts')
writeFileSync(
  path,
  `import { defineNode, scenario, seconds, type Context } from 'lightcone'

type Message =
  | { type: 'ping' }
  | { type: 'pong' }

interface State {
  pings: number
}

function onPing(state: State, _message: Message, ctx: Context<Message>): void {
  state.pings++
  ctx.reply({ type: 'pong' })
}

const echo = defineNode<State, Message>('echo', {
  initial: () => ({ pings: 0 }),
  on: {
    ping: onPing,
    pong(state) {
      state.pings--
    },
  },
})

export default scenario({ title: 'Echo', nodes: { n1: echo() }, until: seconds(1) })
`,
)
afterAll(() => rmSync(folder, { recursive: true }))

describe('SourceLocator', () => {
  it("locates the handlers in a user's TypeScript file", { tags: 'slow' }, async () => {
    const { nodes } = await loadScenario({ name: 'echo', path })
    const lines = createSourceLocator()
    const { on } = nodes.n1!.definition
    const text = readFileSync(path, 'utf8').split('\n')
    for (const [type, begin] of [
      ['ping', 'function onPing'],
      ['pong', '    pong(state)'],
    ] as const) {
      const line = text.findIndex((one) => one.startsWith(begin)) + 1
      expect(line).toBeGreaterThan(0)
      expect(basename(lines.locate(on.get(type))!)).toBe(`echo.ts:${line}`)
    }
    lines.close()
  })

  it("applies vitest's source map only to the script that vitest compiled", {
    tags: 'slow',
  }, () => {
    const filename = fileURLToPath(import.meta.url)
    const compiled = () => 1
    const line = readFileSync(filename, 'utf8').split('const compiled')[0]!.split('\n').length
    const plain = runInThisContext(`${'\n'.repeat(line - 1)}() => 1`, { filename })
    const lines = createSourceLocator()
    for (const each of [compiled, plain])
      expect(basename(lines.locate(each)!)).toBe(`function-locations.test.ts:${line}`)
    lines.close()
  })

  it('returns null for anything but a function defined in a file', { tags: 'slow' }, () => {
    const lines = createSourceLocator()
    for (const thing of [null, 7, 'text', {}, Math.max]) expect(lines.locate(thing)).toBeNull()
    lines.close()
  })
})
