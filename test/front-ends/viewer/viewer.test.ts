import { expect, it } from 'vitest'
import { findFailureStep } from '../../../src/front-ends/viewer/model/failure-focus.ts'
import { createShownRun } from '../../../src/front-ends/viewer/model/shown-run.ts'
import { findOpeningStep } from '../../../src/front-ends/viewer/model/summary-steps.ts'
import { readPage, writePageOfScript } from '../../platform/runner/reports/page-data.ts'

/** Only n1 serves requests. `restarted` replaces some of its methods after a restart. */
const createSingleCopy = (restarted: string) => `(node) => {
  const refuse = () => Promise.reject(new Error('busy'))
  if (node.name !== 'n1') return { put: refuse, get: refuse }
  const broken = node.load('started') && ${restarted}
  node.save('started', true)
  return { put: (key, value) => node.save(key, value), get: (key) => node.load(key), ...broken }
}`
const forgetful = createSingleCopy('{ get: () => null }')
const unreplicated = '(node) => ({ put: (k, v) => node.save(k, v), get: (k) => node.load(k) })'

it.each([
  ['linearizability', 'linearizable', forgetful],
  ['read-after-write', 'read-after-write', forgetful],
  ['no acknowledged update is lost', 'eventual', forgetful],
  ['replicas converge', 'eventual', unreplicated],
  ['validity', 'linearizable', createSingleCopy("{ get: () => 'garbage' }")],
  ['clients make progress', 'linearizable', createSingleCopy('{ put: refuse }')],
])(
  "the page of a violation of '%s' has its sentences, and marks the requests that they name",
  { tags: 'slow' },
  (property, consistency, start) => {
    const { out, url } = writePageOfScript(`import { checkConformance } from 'lightcone/inline'
      const adapter = {
        start: ${start},
        put: (store, key, value) => store.put(key, value),
        get: (store, key) => store.get(key),
        consistency: '${consistency}',
      }
      const options = { corpus: false, budget: 0, seeds: 1, tolerates: { crashes: true } }
      await checkConformance('key-value', adapter, { ...options, swarm: { faults: ['restarts'] } })
        .catch(({ message }) => console.log(message))`)
    const { failure, recording } = readPage(url)
    const { messageLines, citedOperations, steps } = failure.overview
    const [title, ...sentences] = out.split('\n\n')[0]!.split('\n')
    expect(title).toContain(property)
    expect(messageLines!.slice(1)).toEqual(sentences)

    const named = sentences.flatMap(
      (line) => /(\w+)\((n\d), "(\w+)"/.exec(line)?.slice(1).join() ?? [],
    )
    const run = createShownRun('', recording, null, citedOperations)
    const cited = run.operations.filter(({ isCited }) => isCited)
    const requests = cited.map(({ operation }) => Object(operation.input))
    expect(named).not.toEqual([])
    expect(requests.map(({ f, at, key }) => `${f},${at},${key}`)).toEqual(named)

    const marked = steps.filter(({ isCited }) => isCited)
    const rows = marked.map(({ text }) => /(\w+) (\w+) .*?at: "(n\d)"/.exec(text) ?? [text])
    expect(rows.map(([, f, key, at]) => `${f},${at},${key}`).sort()).toEqual(named.toSorted())
    expect(steps[findOpeningStep(failure.overview)]).toBe(marked.at(-1))
    const times = cited.map(({ operation }) => operation.returnedAt ?? operation.invokedAt!)
    expect(findFailureStep(failure.steps, run).at).toBe(Math.max(...times))
  },
)
