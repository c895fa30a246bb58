import { createServer } from 'node:http'
import { minutes, seconds, serviceFaults } from 'lightcone'
import { simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'

const steps = 'open check price charge pick pack seal label book ship'.split(' ')

/** Two workers compete for a job. `fetch` keeps idle connections, which the store closes. */
test('every fence of a worker meets a write after its lease', { tags: 'slow' }, async () => {
  const refused = new Set()
  const options = { faults: [serviceFaults()], seeds: 1, until: minutes(5), corpus: false }
  await simulated({ ...options, diagnostics: 'off' }, async (sim) => {
    const job = { owner: null, expires: 0, done: 0 }
    sim.node('store', () => {
      createServer(({ url, headers: { worker } }, response) => {
        const action = url.slice(1)
        if (action === 'claim' && job.expires <= Date.now())
          Object.assign(job, { owner: worker, expires: Date.now() + 30_000 })
        if (job.owner === worker) job.done = Math.max(job.done, steps.indexOf(action) + 1)
        else refused.add(action)
        response.end(JSON.stringify(job.owner === worker ? job.done : null))
      }).listen(80)
    })
    async function work(worker) {
      const post = async (action) =>
        (await fetch(`http://store/${action}`, { method: 'POST', headers: { worker } })).json()
      const done = await post('claim')
      if (done !== null)
        for (const step of steps.slice(done)) if ((await post(step)) === null) return
    }
    for (const name of ['worker1', 'worker2'])
      sim.node(name, async () => {
        for (; job.done < steps.length; await sim.sleep(seconds(5)))
          await work(name).catch(() => {})
      })
    await sim.until(() => job.done === steps.length)
    await sim.endFaults()
  })
  expect([...refused].sort()).toEqual(['claim', ...steps].sort())
})
