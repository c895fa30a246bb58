import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { readCorpus } from '../../../../src/platform/corpus/corpus.ts'
import { BuiltCommand } from '../../../front-ends/cli/built-command.ts'

let command: BuiltCommand

beforeEach(() => {
  command = new BuiltCommand()
})

afterEach(() => command.remove())

const listSaved = () => readCorpus(join(command.folder, 'corpus')).saved

/** `setup` always precedes `work`. Without it, a stride of 0 would loop for ever. */
function createStrides(initialStride: number): string {
  return `
import { always, defineNode, ms, scenario, seconds } from 'lightcone'
const server = defineNode('server', {
  initial: () => ({ stride: ${initialStride}, position: 0 }),
  on: {
    setup(state) { state.stride = 3 },
    work(state) { while (state.position < 10) state.position += state.stride },
  },
})
const client = defineNode('client', {
  initial: () => ({}),
  boot(_state, ctx) {
    ctx.after(ms(1), 'setup')
    ctx.after(ms(500), 'work')
  },
  timeout: {
    setup: (_state, ctx) => ctx.send('server', { type: 'setup' }),
    work: (_state, ctx) => ctx.send('server', { type: 'work' }),
  },
})
export default scenario({
  title: 'Strides',
  nodes: { client: client(), server: server() },
  until: seconds(1),
  holds: [always('stays in range', server, ([{ position }]) => position <= 10)],
})`
}

function createPayloads(operation: string): string {
  return `
import { always, defineNode, ms, scenario } from 'lightcone'
class Put { toString() { return 'abc' } }
const client = defineNode('client', {
  initial: () => ({ isLost: false }),
  operations: () => [${operation}],
  boot(state, ctx) { state.isLost = ctx.operations.some((it) => it.toString() === 'abc') },
  on: {},
})
export default scenario({
  title: 'Payloads',
  nodes: { client: client() },
  until: ms(1),
  holds: [always('nothing is lost', client, ([{ isLost }]) => !isLost)],
})`
}

describe.for([
  ['run', ['run', 'store.js', '--seeds', '1']],
  ['explain', ['explain', 'store.js', '--seed', '1']],
] as const)('%s', { tags: 'slow' }, ([, args]) => {
  it('adds the steps to the file that it has saved', async () => {
    command.write('store.js', createStrides(1))
    expect(await command.run(args)).toMatchObject({ code: 1 })
    expect(listSaved().map(({ failure }) => failure.steps?.slice.length)).toEqual([5])
  })

  it('reports and saves a failure although a made-up run loops', async () => {
    command.write('store.js', createStrides(0))
    const { code, out, err } = await command.runInNewProcess([...args, '--stall', '500ms'])
    expect({ code, err }).toEqual({ code: 1, err: '' })
    expect(out).toContain('commit corpus/store/')
    expect(listSaved()).toMatchObject([{ failure: { property: 'stays in range', schedule: {} } }])
  })

  it('saves a Buffer, with which the file still fails', async () => {
    command.write('store.js', createPayloads("Buffer.from('abc')"))
    await command.run(args)
    const { out } = await command.run(['corpus', 'list', '--json'])
    expect(JSON.parse(out)).toMatchObject({ outcome: 'reproduced' })
  })

  it('says that it cannot save an instance of a class', async () => {
    command.write('store.js', createPayloads('new Put()'))
    const { code, out } = await command.run(args)
    expect(code).toBe(1)
    expect(out).toMatch(/not saved: .*an instance of Put/)
    expect(out).not.toMatch(/commit corpus|lc1_/)
    expect(listSaved()).toEqual([])
  })
})
