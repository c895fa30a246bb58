// biome-ignore-all lint/style/noCommonJs: tests Jest with CommonJS.
const fs = require('node:fs')
const { simulated } = require('lightcone/inline')

const write = "require('node:fs').writeFileSync('users.txt', '')"
fs.mkdirSync('node_modules/writer', { recursive: true })
fs.writeFileSync('node_modules/writer/index.js', write)
fs.writeFileSync('writer.js', write)
fs.writeFileSync(
  'reader.js',
  "module.exports = require('node:fs').readFileSync('users.txt', 'utf8')",
)
fs.writeFileSync('users.txt', 'ann')

test('a module loads', () => simulated({ seeds: 2 }, () => expect(require('./reader')).toBe('ann')))

test.each([
  ['a module', () => require('./writer')],
  ['a package', () => require('writer')],
  ['a callback of the loader', () => jest.isolateModules(() => fs.writeFileSync('users.txt', ''))],
])('%s cannot write', async (_, body) => {
  await expect(simulated({ seeds: 2 }, body)).rejects.toThrow('used a real file')
  expect(fs.readFileSync('users.txt', 'utf8')).toBe('ann')
})
