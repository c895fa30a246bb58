import {
  always,
  at,
  type Context,
  cluster,
  crash,
  defineNode,
  defineProgram,
  eventually,
  explanationText,
  isolate,
  type LogRequest,
  type LogResponse,
  ms,
  type NodeSpec,
  part,
} from 'lightcone'
import { chainMaster, chainServer } from 'lightcone/chain-replication'
import { multiPaxos } from 'lightcone/paxos'
import { primaryBackup, primaryBackupMaster } from 'lightcone/primary-backup'
import { raft } from 'lightcone/raft'
import { viewstampedReplication } from 'lightcone/viewstamped-replication'
import { zab } from 'lightcone/zookeeper'
import { describe, expect, it } from 'vitest'
import { findService } from '../../../../src/simulator/node/service.ts'
import {
  type Account,
  createGroups,
  createStore,
  explainSystem,
  findFolded,
  listTexts,
  machine,
  payer,
  type Route,
  servers,
} from './accounts.ts'

const logs: Record<string, Record<string, NodeSpec>> = {
  Raft: cluster(3, raft({ machine })),
  'Multi-Paxos': cluster(3, multiPaxos({ machine })),
  'Viewstamped Replication': cluster(3, viewstampedReplication({ machine })),
  Zab: cluster(3, zab({ machine })),
  'primary-backup': {
    ...cluster(3, primaryBackup({ master: 'master', machine })),
    master: primaryBackupMaster({ servers }),
  },
  'chain replication': {
    ...cluster(3, chainServer({ master: 'master', machine })),
    master: chainMaster({ servers }),
  },
}

const changes = ['100 → 95', '95 → 7095', '7095 → 7090']
const listChanges = (texts: string[]) =>
  texts.flatMap((text) => /balance: (\d+ → \d+)/.exec(text)?.[1] ?? [])
const raftInternals = /appendEntries|[vV]ote|heartbeat|election|commitIndex|lastApplied|outputs/

describe.each(Object.entries(logs))('%s', (name, nodes) => {
  it('declares each message that it handles', () => {
    const undeclared = Object.values(nodes).flatMap(({ definition }) => {
      const { internal, requests } = findService(definition)!
      return [...definition.on.keys()].filter((type) => ![...internal, ...requests].includes(type))
    })
    expect([...new Set(undeclared)]).toEqual(name === 'Zab' ? ['broadcast', 'takeSnapshot'] : [])
  })

  it('shows only its leader, commands and queries', { tags: 'slow' }, () => {
    const explanation = explainSystem({ ...nodes, payer: payer({ servers }) })
    const own = explanation.overview.steps.filter(({ node }) => node !== 'payer')
    expect(own.map(({ text }) => text.replace(/^n\d /, ''))).toEqual([
      expect.stringMatching(/^becomes /),
      expect.stringMatching(
        /^applies {name: "rent", amount: -5} for payer: .*100 → 95; returns 95/,
      ),
      expect.stringMatching(/^applies {name: "check", amount: 0} for payer: returns 95/),
      expect.stringMatching(/^applies {name: "refund".*: replica.machine.balance: 95 → 7095/),
      expect.stringMatching(/^applies {name: "tax"/),
      expect.stringMatching(/^reads {} for payer: returns 7090/),
    ])
    expect(own.map(({ functions }) => functions?.map((each) => each.name).join())).toEqual([
      ...[undefined, 'apply', 'apply', 'apply', 'apply', 'read'],
    ])
    expect(own[1]!.source).toMatch(/accounts\.ts:\d+$/)
    expect(own[1]!.arrows).toMatchObject([{ from: 'payer' }])
    expect(findFolded(explanation)).toContain(`${name} (`)
  })
})

describe('a report', { tags: 'slow' }, () => {
  const groups = ['left', 'middle', 'right']
  const stores = cluster(3, createStore(createGroups(groups))())
  const plain = { ...logs.Raft, payer: payer({ servers }) }

  it('has one row for each command of each part, and one for the routing to it', () => {
    const explanation = explainSystem({ ...stores, payer: payer({ servers, groups }) })
    for (const group of groups) {
      const commands = listTexts(explanation, new RegExp(`applies .* in group ${group}`))
      expect(listChanges(commands)).toEqual(changes)
      expect(listTexts(explanation, new RegExp(`passes it to group ${group}`))).toHaveLength(1)
    }
    expect(listTexts(explanation, raftInternals)).toEqual([])
    expect(explanation.overview.ending.join()).not.toMatch(/currentTerm|heartbeat/)
    expect(findFolded(explanation)).toBe('Raft (group left, group middle, group right)')
    expect(explanationText(explanation, { full: true })).toContain('gets group.appendEntries')
  })

  it('keeps the row of every command that changes a machine, however alike they are', () => {
    const payments = Array.from({ length: 60 }, () => ({ name: 'gift', amount: 20 }))
    const explanation = explainSystem({ ...plain, payer: payer({ servers, payments }) })
    expect(listChanges(listTexts(explanation))).toEqual(
      payments.map((_, index) => `${100 + 20 * index} → ${120 + 20 * index}`),
    )
  })

  it('folds a slice, which ends with the command that breaks the invariant', () => {
    const isSmall = always('small', raft, (all) =>
      all.every(({ replica }) => (replica.machine as Account).balance < 1000),
    )
    const explanation = explainSystem(plain, { holds: [isSmall] })
    expect(explanation.overview.introduction!.at(-1)).toMatch(/shipped protocols, suffice/)
    expect(listTexts(explanation).at(-1)).toContain('95 → 7095')
    expect(listTexts(explanation, raftInternals)).toEqual([])
  })

  it('shows the command of a follower, if that is where the invariant fails', () => {
    const isRare = always('at most two', raft, (all) =>
      all.some(({ replica }) => (replica.machine as Account).balance < 1000),
    )
    const explanation = explainSystem(plain, { holds: [isRare] })
    const steps = explanation.overview.steps.filter(({ text }) => text.includes('95 → 7095'))
    expect(steps.map(({ node }) => node)).toEqual([expect.any(String), explanation.violation.node])
  })

  it('shows crashes without their internal losses, and no command again after them', () => {
    const faults = servers.map((node) => at(ms(900), crash(node, { lasts: ms(10) })))
    const explanation = explainSystem(plain, { faults })
    expect(listTexts(explanation, /crashes/)).toEqual(
      servers.map((id) => `${id} crashes for 10 ms`),
    )
    expect(listTexts(explanation, /starts again/)).not.toEqual([])
    expect(listChanges(listTexts(explanation))).toEqual(changes)
    expect(listTexts(explanation, raftInternals)).toEqual([])
  })

  it('folds a group whose writes take time', () => {
    const explanation = explainSystem(plain, { storage: { persist: ms(2) } })
    expect(listChanges(listTexts(explanation))).toEqual(changes)
    expect(listTexts(explanation, /^n\d(?! (becomes|applies|reads))/)).toEqual([])
  })

  it('gives each of the commands that one event applies a row of its own', () => {
    const burst = defineProgram<object, LogRequest>('burst', {
      client: true,
      initial: () => ({}),
      *run(_state, ctx) {
        yield* ctx.sleep(ms(500))
        for (const amount of [1, 2, 3])
          ctx.send('n1', { type: 'command', session: '', sequence: 0, command: { amount } })
      },
    })
    // The leader sends all three entries again in one message.
    const faults = ['n2', 'n3'].map((node) => at(ms(500), isolate(node, { lasts: ms(20) })))
    const explanation = explainSystem(
      { ...logs.Raft, n1: raft({ machine, electionTimeout: [ms(100), ms(110)] }), burst: burst() },
      { holds: [eventually('never', burst, () => false)], faults },
    )
    const commands = explanation.overview.steps.filter(({ text }) => text.includes('applies'))
    expect(commands).toHaveLength(3)
    expect(new Set(commands.map(({ event }) => event)).size).toBeLessThan(3)
    expect(commands.at(-1)!.text).toMatch(/balance: 10\d → 106; returns 106/)
  })

  it('shows a request that a node changes before it passes it on', () => {
    const log = createGroups(['main'])
    const store = defineNode<object, Route>('store', {
      initial: () => ({}),
      parts: [log],
      on: {
        route(state, { group, request }, ctx) {
          const isTax = request.type === 'command' && Object(request.command).name === 'tax'
          log.pass(state, ctx, group, isTax ? { ...request, sequence: 1 } : request)
        },
      },
    })
    const nodes = { ...cluster(3, store()), payer: payer({ servers, groups: ['main'] }) }
    expect(listTexts(explainSystem(nodes), /passes (?!it)/)).toEqual([
      expect.stringMatching(
        /gets route .*sequence: 4.*passes command .*sequence: 1.* to group main/,
      ),
    ])
    expect(listTexts(explainSystem(nodes), /duplicate/)).toEqual([
      expect.stringMatching(/drops {name: "tax".* for payer as a duplicate: returns 7095/),
    ])
  })

  it("shows what a node's callbacks do, with their lines, in a part of a part", () => {
    type Teller = { answers: number }
    const log = part('log', raft, {
      options: () => ({ machine }),
      answered(state: Teller, answer: LogResponse) {
        if (answer.type === 'result') state.answers++
      },
    })
    const teller = defineNode<Teller, LogRequest, object, 'pay'>('teller', {
      initial: () => ({ answers: 0 }),
      parts: [log],
      boot: (_state, ctx: Context<LogRequest, object, 'pay'>) => ctx.after(ms(500), 'pay'),
      timeout: {
        pay: (state, ctx) =>
          log.ask(state, ctx, {
            type: 'command',
            session: '',
            sequence: 0,
            command: { amount: 1 },
          }),
      },
    })
    const branch = defineNode('branch', { initial: () => ({}), parts: [part('desk', teller)] })
    const holds = [eventually('never', branch, () => false)]
    const explanation = explainSystem(cluster(3, branch()), { holds })
    const [command, callback] = explanation.overview.steps.slice(-2)
    expect(command!.text).toMatch(/applies {amount: 1} in desk.log: replica.machine.balance: 100 →/)
    expect(callback!.text).toMatch(/reacts to its part desk.log: desk.answers: 0 → 1$/)
    expect(callback!.functions).toEqual([
      { name: 'answered', source: expect.stringContaining('service-steps.test.ts') },
    ])
    expect(listTexts(explanation, raftInternals)).toEqual([])
  })

  it('shows the changes of an internal field that a property of the enclosing node reads', () => {
    const log = createGroups(['main'])
    const store = createStore(log)
    const holds = [
      always('no leader', store, (all) =>
        all.every((state) => log.at(state, 'main')!.role.type !== 'leader'),
      ),
    ]
    expect(listTexts(explainSystem(cluster(3, store()), { holds }))).toContainEqual(
      expect.stringContaining('role.type: "preCandidate" → "candidate"'),
    )
  })

  it('keeps each kind of reply that is ignored, among too many kinds of step', () => {
    const words = Array.from({ length: 100 }, (_, index) =>
      index.toString(10).replace(/\d/g, (digit) => 'abcdefghij'[Number(digit)]!),
    )
    const lookUp = { ...machine, read: (_: Account, { name }: { name: string }) => [name] }
    const poller = defineProgram<{ word: string }, LogRequest | LogResponse>('poller', {
      client: true,
      initial: () => ({ word: '' }),
      *run(state, ctx) {
        for (const word of words) {
          yield* ctx.sleep(ms(5))
          state.word = word
        }
        for (const name of ['empty', 'pending', 'lost', 'late', 'done']) {
          yield* ctx.call('n1', { type: 'query', command: { name } }, ms(50))
          yield* ctx.sleep(ms(5))
        }
      },
    })
    const explanation = explainSystem(
      { n1: raft({ machine: lookUp }), poller: poller() },
      { holds: [eventually('never', poller, () => false)] },
    )
    expect(listTexts(explanation, /resumes/).length).toBeLessThan(words.length)
    expect(listTexts(explanation, /gets result/)).toHaveLength(5)
  })
})
