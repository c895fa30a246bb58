import {
  at,
  constant,
  crash,
  defineNode,
  defineProgram,
  eventually,
  type Micros,
  ms,
  type Scenario,
  scenario,
  seconds,
  type TimedFault,
  uniform,
} from 'lightcone'
import { repair } from 'lightcone/course'
import { observe } from '../../observers.ts'
import { createSlowLinks, type Links, sendAt, sender } from '../../timed-messages.ts'
import type * as solution from './solution.ts'

type Answer = typeof solution
type Copy = { version: number; value: string }
type Message = solution.Message | ({ type: 'update' } & Copy)

const followers = ['near', 'far']

const replica = defineNode<Copy, Message>('replica', {
  initial: () => ({ version: 0, value: '' }),
  on: {
    write(state, { value }, ctx) {
      Object.assign(state, { version: state.version + 1, value })
      ctx.broadcast({ type: 'update', ...state }, followers)
      if (ctx.from === 'client') ctx.reply({ type: 'written', ...state })
    },
    update(state, { version, value }) {
      if (version > state.version) Object.assign(state, { version, value })
    },
    read: (state, _message, ctx) => ctx.reply({ type: 'value', ...state }),
  },
})

/** A request, or a wait in µs. */
type Step = Message | Micros

const user = defineProgram<{ isDone: boolean }, Message, { steps: readonly Step[] }>('user', {
  initial: () => ({ isDone: false }),
  *run(state, ctx) {
    for (const step of ctx.options.steps)
      if (typeof step === 'number') yield* ctx.sleep(step)
      else {
        ctx.send('client', step)
        yield* ctx.receive()
      }
    state.isDone = true
  },
})

const neverBack = observe<Message>('the user never goes back in time', [], (nodes) => {
  /** By version. No value is written twice. */
  const values = ['']
  let seen = 0
  let request: Message | undefined
  let replicaVersion = 0
  return {
    onSend({ from, to, message }) {
      if (message.type === 'update') values[message.version] = message.value
      if (from === 'user') request = message
      if (message.type === 'get')
        replicaVersion = (nodes[message.replica]?.state as Copy | undefined)?.version ?? 0
      if (to !== 'user' || message.type !== 'done') return null
      const value = request?.type === 'put' ? request.value : message.value
      const version = values.indexOf(value)
      if (version < 0) return `the client reports "${value}", which the primary has not stored`
      if (version < seen) return `the user reads "${value}" after the newer "${values[seen]}"`
      if (request?.type === 'get' && version < replicaVersion)
        return `the user reads "${value}", although ${request.replica} has the newer "${values[replicaVersion]}"`
      seen = version
      return null
    },
  }
})

interface Story {
  readonly steps: readonly Step[]
  /** What somebody else writes, by the time in ms. */
  readonly others?: Readonly<Record<number, string>>
  readonly faults?: readonly TimedFault<string>[]
  readonly links?: Links
}

function createStore({ client }: Answer, story: Story): Scenario {
  const { steps, others = {}, faults = [], links = createSlowLinks('primary>far') } = story
  const writes = Object.entries(others).map(([time, value]) =>
    sendAt(Number(time), 'primary', { type: 'write', value }),
  )
  const nodes: Scenario['nodes'] = {
    user: user({ steps }),
    client: client(),
    primary: replica(),
    near: replica(),
    far: replica(),
    ...(writes.length > 0 && { bob: sender({ draw: () => writes }) }),
  }
  return scenario({
    title: 'A client changes replicas',
    nodes,
    network: { latency: constant(ms(1)), links },
    faults,
    until: seconds(1),
    holds: [neverBack, eventually('every operation ends', user, ([one]) => one?.isDone ?? true)],
  })
}

const put = (value: string): Step => ({ type: 'put', value })
const get = (replica: string): Step => ({ type: 'get', replica })

const stories: Record<string, Story> = {
  'reads its own write': { steps: [put('red'), get('far')] },
  'reads nothing older than it has read': {
    others: { 0: 'red' },
    steps: [ms(5), get('near'), get('far'), get('far')],
  },
  "sees somebody else's later write": {
    others: { 10: 'blue' },
    steps: [put('red'), ms(100), get('far')],
  },
  'tells an old value from a new one': {
    others: { 0: 'red', 50: 'green', 51: 'blue' },
    steps: [ms(60), get('near'), get('far'), put('amber'), ms(30), get('far')],
  },
  'reads while the primary is down': {
    steps: [put('red'), ms(10), get('near'), get('far')],
    faults: [at(ms(10), crash('primary'))],
  },
  'compares versions as numbers': {
    steps: [...[...'abcdefghi'].map(put), ms(100), put('j'), get('far')],
  },
}

const unevenLink = { latency: uniform(ms(1), ms(60)) }

export default repair<Answer>({
  tests: Object.entries(stories).map(([name, story]) => ({
    name,
    scenario: (answer) => createStore(answer, story),
  })),
  world: (answer) =>
    createStore(answer, {
      others: { 5: 'pink', 25: 'grey', 45: 'teal' },
      steps: ['red', 'green', 'blue'].flatMap((value) => [
        put(value),
        ...[...followers, ...followers].map(get),
      ]),
      links: { 'primary>near': unevenLink, 'primary>far': unevenLink },
    }),
  seeds: 20,
})
