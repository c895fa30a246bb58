// A program that starts pg-boss with its default options, and responds with the data of a job.

import { createServer } from 'node:http'
import { PgBoss } from 'pg-boss'

async function runJob() {
  const boss = await new PgBoss('postgres://app@db/app').start()
  const { promise, resolve } = Promise.withResolvers()
  await boss.createQueue('mail')
  await boss.send('mail', { to: 'alice' })
  await boss.work('mail', async ([job]) => resolve(job.data))
  return promise
}

createServer(async (_, response) => response.end(JSON.stringify(await runJob()))).listen(80)
