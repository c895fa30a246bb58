// biome-ignore-all lint/style/noCommonJs: tests Jest with CommonJS.
const { simulated } = require('lightcone/inline')
const { nanoid } = require('nanoid')
const { v4, v7 } = require('uuid')

test.each(Object.entries({ nanoid, v4, v7 }))('%s follows the seed', async (_, createId) => {
  const draw = async (seed) => {
    let id
    createId()
    await simulated({ seed, corpus: false }, async (sim) => {
      sim.node('db', (node) => node.onMessage(() => createId()))
      id = await sim.call('db', { type: 'put', key: createId() })
    })
    return id
  }
  const first = await draw(1)
  expect(await draw(2)).not.toBe(first)
  expect(await draw(1)).toBe(first)
})
