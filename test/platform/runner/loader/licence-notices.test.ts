import { join } from 'node:path'
import { runInNewContext } from 'node:vm'
import { expect, it } from 'vitest'
import { bundle } from '../../../../src/platform/runner/loader/bundle.ts'
import { extractLicenceNotices } from '../../../../src/platform/runner/loader/licence-notices.ts'
import { writeProject } from '../../compiler/projects.ts'

it('a minified bundle for browsers has the notices of the packages in it', async () => {
  const manifest = (name: string) => ({ name, version: '1.0.0', license: 'MIT' })
  const folder = writeProject({
    'main.js': "import '@scope/files'\nimport 'bare'",
    LICENSE: 'Copyright of the user',
    'node_modules/@scope/files/package.json': manifest('@scope/files'),
    'node_modules/@scope/files/index.js': "import 'nested'\nloaded.push('files')",
    'node_modules/@scope/files/LICENCE.md': 'Copyright A\r\nfor src/**/*.js',
    'node_modules/@scope/files/NOTICE': 'A notice',
    'node_modules/@scope/files/node_modules/nested/package.json': manifest('nested'),
    'node_modules/@scope/files/node_modules/nested/index.js': "loaded.push('nested')",
    'node_modules/bare/package.json': manifest('bare'),
    'node_modules/bare/index.js': "// A port.\n\n// Copyright B\nloaded.push('bare')",
    'node_modules/bare/README.md': '# bare\nUsage\n## License\nCopyright C',
    'node_modules/unused/package.json': manifest('unused'),
  })
  const { code } = await bundle(
    { input: join(folder, 'main.js'), platform: 'browser' },
    { format: 'iife', minify: true, comments: false },
  )
  expect(extractLicenceNotices([code, code])).toBe(
    [
      '## @scope/files 1.0.0 (MIT)\n\nCopyright A\nfor src/** /*.js\n\nA notice\n',
      '## bare 1.0.0 (MIT)\n\n## License\nCopyright C\n\n// A port.\n\n// Copyright B\n',
      '## nested 1.0.0 (MIT)\n',
    ].join('\n'),
  )
  const loaded: string[] = []
  runInNewContext(code, { loaded })
  expect(loaded).toEqual(['nested', 'files', 'bare'])
})
