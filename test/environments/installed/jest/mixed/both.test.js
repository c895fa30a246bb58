// biome-ignore-all lint/style/noCommonJs: tests Jest with CommonJS.
const { allowRealServers, simulated } = require('lightcone/inline')

allowRealServers()

test('a file that has opted out reaches its server after a run', async () => {
  await simulated({ seeds: 2 }, () => {})
  const response = await fetch(`${process.env.SERVER_URL}/real`)
  expect(await response.text()).toBe('ok')
})
