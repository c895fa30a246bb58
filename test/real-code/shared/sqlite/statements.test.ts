import { expect, it } from 'vitest'
import {
  findRefusal,
  parseStatement,
  splitScript,
} from '../../../../src/real-code/shared/sqlite/statements.ts'

it.each([
  "; /* first */ ATTACH'a.db'AS a",
  "\ufeffattach 'a.db' as a",
  "attach '' || 'a.db' as a",
  "attach ':MEMORY:' as a",
  "select '\\'; attach ? as a",
  "select [']; attach ? as a --'",
  "select $a('); attach ? as a --'",
  '/* /* */ attach ? as a',
  'vacuum "main"into?',
  "explain query plan pragma main.'TEMP_STORE_DIRECTORY'('a')",
  "pragma data_store_directory = 'a'",
])('%s is refused', (sql) => {
  expect(findRefusal(parseStatement(sql))).not.toBeNull()
})

it.each([
  "attach database ':memory:' as a",
  "insert into notes values ('it''s; attach a as b') -- ; vacuum into a",
  'select attach, vacuum from t',
  'vacuum main;',
])('%s is allowed', (sql) => {
  expect(findRefusal(parseStatement(sql))).toBeNull()
})

it('a trigger is one statement', () => {
  const trigger =
    'CREATE TEMP TRIGGER a after delete on t begin select case 1 when 1 then 2 end; END'
  expect(splitScript(`begin; ${trigger};; end -- done`)).toEqual(['begin', trigger, 'end'])
})
