import { readFileSync } from 'node:fs'

const readReleased = (name: string) => readFileSync(`test/released/${name}`, 'utf8')

/** The user files that the commands need, by path. */
export const files: Record<string, string> = {
  'lock.ts': readReleased('lock.ts'),
  'election.ts': readReleased('election.ts'),
  'history.edn': readReleased('history.edn'),
  'ledger.jsonl': readReleased('5c2a81a/ledger.jsonl'),
  'answers/messages/the-first-message.ts': 'export {}',
  'dice.ts': `
import { always, defineNode, scenario } from 'lightcone'
const player = defineNode<{ sum: number }, never, { dice: number }>('player', {
  initial: () => ({ sum: 0 }),
  boot(state, ctx) {
    state.sum = ctx.options.dice * ctx.random.int(1, 6)
    ctx.measure('sum', state.sum)
    if (state.sum > 99) state.sum = 0
  },
})
export default scenario({ dice: 2 }, ({ dice }) => ({
  title: 'A player throws dice',
  nodes: { p: player({ dice }) },
  until: 1,
  holds: [always('the sum is positive', player, ([one]) => one!.sum > 0)],
}))
`,
}

/** Command lines, run in order, each with the JSON Lines file that it writes instead of printing. */
export const commands: readonly (readonly [line: string, file?: string])[] = [
  ['run lock.ts dice.ts --seeds 2 --jobs 1 --corpus corpus --json'],
  ['corpus list --corpus corpus --json'],
  ['run lock.ts dice.ts --seeds 2 --jobs 1 --shard 1/1 --part part.jsonl', 'part.jsonl'],
  ['merge part.jsonl --jobs 1 --no-corpus --json'],
  ['run lock.ts --seed 1 --no-corpus --export trace.jsonl', 'trace.jsonl'],
  ['ledger ledger.jsonl --since 36500d --json'],
  ['sweep dice.ts --vary dice=1..2 --seeds 2 --jobs 1 --json'],
  ['verify election.ts --jobs 1 --json'],
  ['mutate dice.ts --seeds 2 --jobs 1 --json'],
  ['diff lock.ts 1 2 --json'],
  ['list lock.ts dice.ts --json'],
  ['list --bugs --json'],
  ['check-history history.edn --model cas-register --json'],
  ['grade answers --jobs 1 --json'],
]

/** Lists the path of every key in JSON Lines, such as `.violations[].plan.seed`. */
export function listKeyPaths(jsonLines: string): string[] {
  const paths = new Set<string>()
  const visit = (value: unknown, path: string): void => {
    if (Array.isArray(value)) for (const item of value) visit(item, `${path}[]`)
    else if (typeof value === 'object' && value !== null)
      for (const [key, child] of Object.entries(value)) {
        paths.add(`${path}.${key}`)
        visit(child, `${path}.${key}`)
      }
  }
  for (const line of jsonLines.trim().split('\n')) visit(JSON.parse(line), '')
  // A parent's path is implied by the paths of its children.
  const all = [...paths].sort()
  const isParent = (path: string) =>
    all.some((other) => other.startsWith(`${path}.`) || other.startsWith(`${path}[`))
  return all.filter((path) => !isParent(path))
}
