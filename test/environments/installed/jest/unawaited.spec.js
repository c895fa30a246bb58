// biome-ignore-all lint/style/noCommonJs: tests Jest with CommonJS.
const { test } = require('@jest/globals')
const { simulated } = require('lightcone/inline')

const run = () => simulated({ seeds: 2, corpus: false }, () => {})

test('forgets', () => {
  run()
})
test('awaits', run)
