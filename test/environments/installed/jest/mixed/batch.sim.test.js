// biome-ignore-all lint/style/noCommonJs: tests Jest with CommonJS.
const timers = require('node:timers')
const { setInterval: iterate, setTimeout: sleep } = require('node:timers/promises')
const { simulated } = require('lightcone/inline')

const batch = []
const flush = () => fetch(`${process.env.SERVER_URL}/${batch[0]}`).catch(({ cause }) => cause)

// These timers are older than the first run.
const flushIfFilled = () => batch.length > 0 && flush()
setInterval(flushIfFilled, 100)
setImmediate(async () => {
  for await (const _ of iterate(100)) flushIfFilled()
})

test('a batch is sent neither during its file nor after it', async () => {
  await simulated({ seeds: 2 }, () => batch.push('simulated'))
  expect((await flush()).message).toContain('refused a real connection')
  setInterval(flush, 100)
  timers.setInterval(flush, 100)
  sleep(500).then(flush)
})
