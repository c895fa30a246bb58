import {
  formatViolation,
  isNode,
  type RuleViolation,
  type Source,
  type SyntaxNode,
} from './syntax.ts'

/** Spies are the subject of these tests, not their tool. */
const spyTests = 'test/real-code/inline/globals/spies.test.ts'

/** Tests of the project as a whole, which need not mirror a source file. */
const projectTests = [
  'test/tidy/',
  'test/product/',
  'test/environments/',
  'test/catalogue/systems/cluster-properties.test.ts',
  'test/catalogue/systems/client-options.test.ts',
  'test/catalogue/systems/clusters.test.ts',
  'test/catalogue/systems/inherited-names.test.ts',
  'test/catalogue/systems/regressions.test.ts',
  'test/catalogue/systems/regressions/',
  'test/catalogue/systems/wall-clock.test.ts',
  'test/course/figures.test.ts',
  'test/released/',
  'test/real-code/external/',
  'test/course/',
  'test/simulator/data/modes.test.ts',
  'test/cases.ts',
  'test/setup.ts',
]

const testFunctions = new Set(['describe', 'suite', 'test', 'it', 'bench'])

/** Checks a file's path. `exists` takes the path of a file or folder from the project root. */
export function findPathViolations(
  path: string,
  exists: (path: string) => boolean,
): RuleViolation[] {
  const violations: RuleViolation[] = []
  const segments = path.split('/')
  for (const segment of segments.slice(1))
    if (/^(.*-)?(utils?|helpers?)(\.|$)|^(common|misc)(\.|$)/.test(segment))
      violations.push(`${path} has a catch-all name; name it after its one concept`)
  const name = segments.at(-1)
  if (name === 'types.ts')
    violations.push(
      `${path} has a catch-all name; put each type next to the code that it describes`,
    )
  // The entry file of a lab's answer has this name.
  if (name === 'index.ts' && !path.startsWith('course/labs/'))
    violations.push(`${path} is a barrel; only src/engine.ts is a table of contents`)
  if (
    segments[0] === 'scenarios' &&
    // Generated data of the gallery's scenarios.
    !/^scenarios\/playground\/failures\/[a-z-]+\.json$/.test(path) &&
    !/^scenarios\/[a-z][a-z0-9-]*\/(bugs\/|verify\/)?[a-z][a-z0-9]*(-[a-z0-9]+)+\.ts$/.test(path)
  )
    violations.push(
      `${path} is not of the form scenarios/<protocol>/<what-happens>.ts or scenarios/<protocol>/bugs/<broken-rule>.ts, or scenarios/<protocol>/verify/<what-is-small-enough-to-be-searched>.ts`,
    )
  if (segments[0] === 'test' && !mirrorsSomething(path, exists))
    violations.push(
      `${path} mirrors nothing; put a test at the path of what it tests in src/, course/ or scenarios/`,
    )
  return violations
}

/** Checks the content rules that apply to every file of the project. */
export function findHouseViolations(source: Source): RuleViolation[] {
  return [
    ...source.comments.flatMap(({ text, start }) => {
      const message = describeForbiddenComment(source.path, text)
      return message === null ? [] : [formatViolation(source, start, message)]
    }),
    ...source.nodes.flatMap((node) => {
      const message =
        describeForbiddenNode(node, source.path) ??
        (source.path.startsWith('test/') ? describeProcessChange(node, source) : null)
      return message === null ? [] : [formatViolation(source, node.start, message)]
    }),
  ]
}

function mirrorsSomething(path: string, exists: (path: string) => boolean): boolean {
  if (projectTests.some((own) => (own.endsWith('/') ? path.startsWith(own) : path === own)))
    return true
  const inside = path.slice('test/'.length)
  // Support files (goldens, generators, published vectors) only need their folder to be mirrored.
  const mirrored = inside.endsWith('.test.ts')
    ? inside.slice(0, -'.test.ts'.length)
    : inside.split('/').slice(0, -1).join('/')
  const roots = /^(course|scenarios)/.test(mirrored) ? ['', 'src/'] : ['src/']
  return (
    mirrored !== '' &&
    roots.some((root) => exists(`${root}${mirrored}.ts`) || exists(`${root}${mirrored}`))
  )
}

function describeForbiddenComment(path: string, comment: string): string | null {
  if (/\b(TODO|FIXME)\b/.test(comment)) return 'leaves work undone; do it, or write an issue'
  if (/@ts-(ignore|nocheck)\b/.test(comment)) return 'silences the compiler'
  if (/@ts-expect-error\b/.test(comment) && !path.startsWith('test/'))
    return 'silences the compiler; only a test of a type error may expect one'
  return null
}

function describeForbiddenNode(node: SyntaxNode, path: string): string | null {
  if (node.type === 'TSAnyKeyword') return 'has the type `any`; say what it is, or `unknown`'
  if (node.type === 'MemberExpression' && isNode(node.property)) {
    const root = findRootName(node)
    const property = `${node.property.name}`
    if (testFunctions.has(root) && /^(skip|only|todo|fails|skipIf|runIf)$/.test(property))
      return `has a \`${root}.${property}\`; every test runs, always`
    if (root === 'vi' && path !== spyTests && /mock|^(fn|spyOn|stubGlobal)$/i.test(property))
      return `has \`vi.${property}\`; the simulator is the fake, nothing else is`
  }
  if (node.type === 'CallExpression') return describeForbiddenTest(node)
  return null
}

/** Detects changes to the process, which test files share. */
function describeProcessChange(node: SyntaxNode, source: Source): string | null {
  const changed =
    node.type === 'AssignmentExpression'
      ? node.left
      : node.type === 'UnaryExpression' && node.operator === 'delete'
        ? node.argument
        : null
  const changesProcess =
    isNode(changed) &&
    changed.type === 'MemberExpression' &&
    /^(process|globalThis|console|Math|Date)$/.test(findRootName(changed))
  const { callee } = node
  const callsForChange =
    isNode(callee) &&
    isNode(callee.property) &&
    /^(process\.(chdir|on|once)|vi\.(stub|useFake|setSystem).*)$/.test(
      `${findRootName(callee)}.${callee.property.name}`,
    )
  return changesProcess || (callsForChange && !isSimulatedListener(node, source))
    ? 'changes the process, which it shares with the tests of other files; start one, or pass the value'
    : null
}

/** Inside `sim.node(…)`, a listener belongs to the simulated node, and ends with its run. */
function isSimulatedListener({ start }: SyntaxNode, { nodes, text }: Source): boolean {
  return (
    /^process\.(on|once)\(/.test(text.slice(start)) &&
    nodes.some(
      (outer) =>
        outer.type === 'CallExpression' &&
        text.startsWith('sim.node(', outer.start) &&
        outer.start < start &&
        start < outer.end,
    )
  )
}

function describeForbiddenTest(call: SyntaxNode): string | null {
  const callee = isNode(call.callee) ? findRootName(call.callee) : ''
  if (/^(xit|xtest|xdescribe|fit|fdescribe)$/.test(callee))
    return `has \`${callee}\`; every test runs, always`
  if (!testFunctions.has(callee) || !Array.isArray(call.arguments)) return null
  const [title, ...rest] = call.arguments.filter(isNode)
  if (title?.type === 'Literal' && /\bshould\b/.test(`${title.value}`))
    return `is named "${title.value}"; state a fact, without "should"`
  const options = rest.flatMap(({ properties }) =>
    Array.isArray(properties) ? properties.filter(isNode) : [],
  )
  return options.some(({ key }) => isNode(key) && /^(skip|only|todo|fails)$/.test(`${key.name}`))
    ? 'has a test that does not run, or runs alone; every test runs, always'
    : null
}

/** Returns the first identifier of a chain such as `test.only` or `test.each(rows)`, or ''. */
export function findRootName(node: SyntaxNode): string {
  if (node.type === 'Identifier') return `${node.name}`
  const inner = node.object ?? node.callee ?? node.tag
  return isNode(inner) ? findRootName(inner) : ''
}
