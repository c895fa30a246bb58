import { ms, seconds, serviceFaults } from 'lightcone'
import { program } from 'lightcone/host'
import { simulated } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { drivers } from './drivers.mjs'
import { writeScript } from './programs.ts'

describe.each(drivers)('a consumer on %s with a synchronous ack', (driver) => {
  function check(consume: string) {
    const script = writeScript(
      driver,
      `const channel = require('channel'), db = new Database('inbox.db')
      db.exec('create table if not exists inbox (id text primary key)')
      const store = (id) => db.prepare('insert or ignore into inbox values (?)').run(id)
      const count = () => value(db, 'select count(*) from inbox')
      require('http').createServer((_, response) => response.end(String(count()))).listen(80)
      ${consume}`,
    )
    const faults = [serviceFaults({ kinds: ['kill', 'crash'], nodes: ['app'] })]
    return simulated({ faults, seeds: 3, corpus: false, diagnostics: 'off' }, async (sim) => {
      const waiting = new Set(['a', 'b'])
      const channel = sim.fake('channel', {
        list: async () => [...waiting],
        consume(handle) {
          setTimeout(() => [...waiting].map((id) => handle(id)), 10)
        },
        ack: (id) => waiting.delete(id),
        countDelivery() {},
      })
      sim.node('app', program(script, { modules: { channel } }))
      await sim.until(() => waiting.size === 0)
      await sim.sleep(ms(100))
      await sim.endFaults()
      await sim.sleep(seconds(1))
      if ((await (await fetch('http://app')).text()) !== '2') throw new Error('A message is lost.')
    })
  }

  const poll = (body: string) => `channel.list().then((ids) => ids.forEach((id) => { ${body} }))`
  const listen = (body: string) => `channel.consume((id) => { ${body} })`

  it.each([poll, listen])('passes if it commits first (%#)', async (consume) => {
    expect((await check(consume('store(id); channel.ack(id)'))).failed).toBe(0)
  })

  it.each([
    poll('channel.ack(id); store(id)'),
    poll('channel.ack(id); store(id); channel.countDelivery()'),
    listen('channel.ack(id); store(id)'),
  ])('fails if it acknowledges first: %s', (consume) =>
    expect(check(consume)).rejects.toThrow('A message is lost.'),
  )
})
