import { always, cluster, defineProgram, later, ms, scenario, seconds } from 'lightcone'

type Message = { type: 'job' } | { type: 'done' }

const worker = defineProgram<object, Message>('worker', {
  initial: () => ({}),
  *run(_state, ctx) {
    for (;;) {
      const job = yield* ctx.receive()
      yield* ctx.sleep(ctx.random.int(ms(1), ms(50)))
      ctx.replyTo(job!.caller, { type: 'done' })
    }
  },
})

/**
 * Adds a worker for each batch of three jobs, and removes it when they are done or after `timeout`.
 */
const defineScaler = (kind: string, timeout: number) =>
  defineProgram<{ lost: number }, Message>(kind, {
    initial: () => ({ lost: 0 }),
    *run(state, ctx) {
      for (;;) {
        const helper = ctx.addNode(worker)
        if (helper === null) return
        const done = yield* ctx.gather([helper, helper, helper], { type: 'job' }, 3, timeout)
        ctx.removeNode(helper)
        state.lost += 3 - done.length
      }
    },
  })
const careful = defineScaler('carefulScaler', seconds(1))
const careless = defineScaler('carelessScaler', ms(100))

const losesNoJob = (kind: typeof careful) =>
  always(`${kind.kind} loses no job`, kind, (all) => all.every(({ lost }) => lost === 0))

export default scenario({
  title: 'A scaler removes a busy worker, and its jobs are lost',
  nodes: { careful: careful(), careless: careless(), ...cluster(20, later(worker()), 'w') },
  until: seconds(2),
  holds: [losesNoJob(careful)],
  violates: [losesNoJob(careless)],
})
