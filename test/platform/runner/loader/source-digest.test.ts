import { join } from 'node:path'
import { expect, it } from 'vitest'
import { sourceDigest } from '../../../../src/platform/runner/loader/source-digest.ts'
import { type Files, writeProject } from '../../compiler/projects.ts'

const files = {
  'package.json': { type: 'module' },
  'tsconfig.json': { compilerOptions: { paths: { '@/*': ['./lib/*'] } } },
  'world.ts': `import { scenario } from 'lightcone'
    import { program } from 'lightcone/host'
    import { Size } from '@/size'
    const start = (name: string) => program(new URL(\`./app/\${name}.ts\`, import.meta.url))
    export default scenario({ name: 'main' }, ({ name }) => ({
      title: 'Programs', swarm: { name: ['main', 'other'] }, nodes: { n1: start(name) }, until: new Size().value,
    }))`,
  'lib/size.ts': 'export class Size { value = 1 }',
  'app/main.ts': "import './imported.js'\nimport 'installed'\nimport './plugins/load.cjs'",
  'app/other.ts': 'console.log(1)',
  'app/imported.ts': 'console.log(1)',
  'app/unused.ts': 'console.log(1)',
  'app/plugins/load.cjs': "for (const name of ['one'])\n  require('./' + name + '.cjs')",
  'app/plugins/one.cjs': 'console.log(1)',
  'node_modules/installed/index.js': 'console.log(1)',
}

const digest = (folder: string) => sourceDigest({ name: 'world', path: join(folder, 'world.ts') })

it('changes with each file that a scenario or its programs may run', { tags: 'slow' }, async () => {
  const folder = writeProject(files)
  const edits: Files = {
    'app/main.ts': `${files['app/main.ts']}\nconsole.log(2)`,
    'app/imported.ts': 'console.log(2)',
    'app/other.ts': 'console.log(2)',
    'app/plugins/one.cjs': 'console.log(2)',
    'node_modules/installed/index.js': 'console.log(22)',
    'lib/size.ts': 'export class Size { value = 2 }',
    'tsconfig.json': {
      compilerOptions: { paths: { '@/*': ['./lib/*'] }, useDefineForClassFields: false },
    },
  }
  const digests = new Set([await digest(folder)])
  for (const [name, content] of Object.entries(edits)) {
    const changed = await digest(writeProject({ [name]: content }, folder))
    expect(digests, name).not.toContain(changed)
    digests.add(changed)
  }
})

it('is the same in another folder, with other line endings, comments and unused files', {
  tags: 'slow',
}, async () => {
  const other = {
    ...files,
    'world.ts': `// A comment\n${files['world.ts']}`,
    'app/unused.ts': 'console.log(2)',
    'app/plugins/load.cjs': files['app/plugins/load.cjs'].replaceAll('\n', '\r\n'),
  }
  expect(await digest(writeProject(other))).toBe(await digest(writeProject(files)))
})

it('covers the files that a scenario loads through createRequire', async () => {
  const project = {
    'package.json': { type: 'module' },
    'world.ts': `import { createRequire } from 'node:module'
      import { defineNode, scenario } from 'lightcone'
      const require = createRequire(import.meta.url)
      const until = require('./limits.json').until + createRequire(import.meta.url)('./slack')
      const node = defineNode('node', { initial: () => ({}) })
      export default scenario({ title: 'Required', nodes: { n1: node() }, until })`,
    'limits.json': { until: 1 },
    'slack/package.json': {},
    'slack/index.js': 'module.exports = 1',
  }
  const edits: Files[] = [
    {},
    {},
    { 'limits.json': { until: 2 } },
    { 'slack/index.js': 'module.exports = 2' },
  ]
  const digests = []
  for (const edit of edits) digests.push(await digest(writeProject({ ...project, ...edit })))
  expect(digests[1]).toBe(digests[0])
  expect(new Set(digests).size).toBe(3)
})
