import { setTimeout as sleep } from 'node:timers/promises'
import circuitBreaker from '@fastify/circuit-breaker'
import Fastify from 'fastify'

for (const first of ['slow', 'error']) {
  const app = Fastify()
  await app.register(circuitBreaker, { threshold: 2, timeout: 300, resetTimeout: 1000 })
  app.get('/:outcome', { preHandler: app.circuitBreaker() }, async ({ params }) => {
    if (params.outcome === 'error') throw new Error('failed')
    if (params.outcome === 'slow') await sleep(400)
    return { message: 'ok' }
  })
  await app.inject(`/${first}`)
  const { message } = (await app.inject('/ok')).json()
  console.log(`threshold 2, after one request to /${first}: ${message}`)
}
