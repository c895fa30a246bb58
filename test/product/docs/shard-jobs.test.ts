import { execFileSync } from 'node:child_process'
import { Job } from 'kubernetes-models/batch/v1/Job'
import { expect, it } from 'vitest'
import { parse } from 'yaml'
import { readManual } from './pages.ts'

const { blocks } = readManual().find(({ path }) => path === 'docs/command-line.md')!
const file = (name: string) => blocks.find(({ info }) => info === `yaml ${name}`)!.text

it('has a Job that the published schema of Kubernetes allows', () => {
  const validate = (text: string) => () => new Job(parse(text)).validate()
  expect(validate(file('job.yaml'))).not.toThrow()
  expect(validate(file('job.yaml').replace('mountPath', 'path'))).toThrow('mountPath')
})

it('has a Job whose last pod runs the last shard', { tags: 'posix' }, () => {
  const { completions, template } = parse(file('job.yaml')).spec
  const env = { ...process.env, JOB_COMPLETION_INDEX: `${completions - 1}` }
  const script = template.spec.containers[0].args[0].replace('npx', 'echo')
  expect(execFileSync('sh', ['-c', script], { env, encoding: 'utf8' })).toContain(
    '--shard 16/16 --part /parts/part-16.jsonl',
  )
})

it('has a workflow that merges also when a shard has failed', () => {
  expect(parse(file('.github/workflows/seeds.yml')).jobs).toMatchObject({
    seeds: { strategy: { 'fail-fast': false } },
    merge: { needs: 'seeds', if: expect.stringContaining('!cancelled()') },
  })
})
