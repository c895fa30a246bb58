import { runInNewContext } from 'node:vm'
import { expect, it } from 'vitest'
import { Patches } from '../../../../src/platform/corpus/region/patches.ts'

it('a global of a vm context stays writable, for fake timers and the determinism guard', () => {
  const realm = runInNewContext('globalThis')
  new Patches().replaceArguments(realm, 'Date', (args) => args)
  expect(Object.getOwnPropertyDescriptor(realm, 'Date')).toMatchObject({
    writable: true,
    configurable: true,
  })
})
