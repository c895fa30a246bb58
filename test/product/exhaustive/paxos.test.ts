import { paxosBugs, type Scenario, verify } from 'lightcone'
import { expect, it } from 'vitest'
import { correctTwin } from '../../scenarios/correct-twin.ts'

it.each(Object.keys(paxosBugs))(
  'where %s lets two values be chosen, Paxos without the bug chooses one in every state',
  async (bug) => {
    const url = new URL(`../../../scenarios/paxos/verify/${bug}.ts`, import.meta.url)
    const { default: told } = (await import(/* @vite-ignore */ url.href)) as { default: Scenario }
    expect(verify(correctTwin(told)).verdict).toBe('verified')
  },
)
