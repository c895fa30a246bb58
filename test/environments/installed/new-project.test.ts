import { execSync } from 'node:child_process'
import { copyFileSync, existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, inject, it } from 'vitest'
import { Consumer } from './consumer.ts'

// A newcomer's first steps with the tarball. These tests need a registry for the dependencies.

const project = new Consumer()
const other = new Consumer()
const main = join(project.folder, 'node_modules/lightcone/dist/cli/main.js')

beforeAll(() => {
  rmSync(join(project.folder, 'package.json'))
  project.run('npm', 'init', '-y')
  // A copy that can be deleted, since nothing may depend on it after the installation.
  const tarball = join(other.folder, 'lightcone.tgz')
  copyFileSync(inject('tarball'), tarball)
  project.run('npm', 'install', '--save-dev', tarball, 'typescript', 'vitest')
  rmSync(tarball)
  project.run('npx', '--no', '--', 'tsc', '--init')
})

afterAll(() => {
  for (const consumer of [project, other]) consumer.remove()
})

it.each([
  ['commonjs', 'mts'],
  ['module', 'ts'],
])('lightcone new works after npm init -y and tsc --init, with the type %s', (type, extension) => {
  if (type === 'module') project.run('npm', 'pkg', 'set', 'type=module')
  const protocol = `scenarios/${type}.${extension}`
  const test = `scenarios/${type}.test.${extension}`
  expect(project.run('npx', '--no', 'lightcone', 'new', type)).toContain(
    `npx lightcone run ${type}`,
  )
  expect(project.run('npx', '--no', '--', 'tsc', '--noEmit')).toBe('')
  expect(project.vitestReport(test)).toMatchObject({ numPassedTests: 1, numFailedTests: 1 })
  expect(existsSync(join(project.folder, 'corpus', type))).toBe(true)
  expect(() => project.run('node', main, 'run', type)).toThrow(
    expect.objectContaining({ status: 1 }),
  )

  const text = readFileSync(join(project.folder, protocol), 'utf8')
  project.write(protocol, text.replace('// persistent', 'persistent'))
  expect(project.vitestReport(test)).toMatchObject({ numPassedTests: 2, numFailedTests: 0 })
  project.run('node', main, 'run')
})

it('the printed commands install the running copy in a project that lacks it', () => {
  const out = other.run('node', main, 'new', 'lock')
  expect(out).not.toContain('npx lightcone')
  for (const command of out.match(/(?<=^ {2})npm .*/gm)!)
    execSync(command, { cwd: other.folder, stdio: 'pipe' })
  expect(other.vitestReport('scenarios/lock.test.ts')).toMatchObject({
    numPassedTests: 1,
    numFailedTests: 1,
  })
})

it('the course folder depends on the running copy, not on the registry', () => {
  // The first exercise is not solved yet.
  expect(() => project.run('node', main, 'learn', '--folder', 'answers')).toThrow(
    expect.objectContaining({ status: 1 }),
  )
  const answers = join(project.folder, 'answers')
  const { devDependencies } = JSON.parse(readFileSync(join(answers, 'package.json'), 'utf8'))
  expect(devDependencies.lightcone).toMatch(/^file:/)
  execSync('npm install', { cwd: answers, stdio: 'pipe' })
  expect(existsSync(join(answers, 'node_modules/lightcone/dist/lightcone.d.ts'))).toBe(true)
})
