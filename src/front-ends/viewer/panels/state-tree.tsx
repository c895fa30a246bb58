import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { omission } from '../../../failures/recording/annotations.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { listNamedChildren } from '../../../simulator/trace/named-children.ts'
import { fitIfDense } from '../../../simulator/trace/print-budget.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { Button } from '../controls/button.tsx'

/** Longer lists show only their last items until expanded. */
const maxItems = 12

/** Renders a value as a tree, highlighting its differences from `before`. */
export function StateTree(props: Omit<FieldsProps, 'path' | 'ancestors'>): JSX.Element {
  if (listNamedChildren(props.value) === null) return <Leaf {...props} />
  return (
    <ul class="tree">
      <Fields
        {...props}
        value={fitIfDense(props.value)}
        before={fitIfDense(props.before)}
        path={[]}
        ancestors={[]}
      />
    </ul>
  )
}

interface FieldsProps {
  readonly value: unknown
  readonly before: unknown
  readonly path: readonly string[]
  /** The enclosing objects, for detecting cycles. */
  readonly ancestors: readonly unknown[]
  /** Starts watching the field at a path. */
  readonly watch?: ((path: readonly string[]) => void) | undefined
}

function Fields({ value, before, path, ancestors, watch }: FieldsProps) {
  const showsAll = useSignal(false)
  const previousChildren = listNamedChildren(before) ?? new Map<string, unknown>()
  const children = listNamedChildren(value)!
  const entries = [...children]
  // What was not recorded is not known to have changed.
  const getPrevious = (key: string, part: unknown) =>
    [key, part, previousChildren.get(key)].includes(omission) ? part : previousChildren.get(key)
  const removedKeys = [...previousChildren.keys()].filter(
    (key) => !children.has(key) && !children.has(omission) && key !== omission,
  )
  const skipped =
    showsAll.value || path.length === 0 || entries.length <= maxItems + 2
      ? 0
      : entries.length - maxItems
  return (
    <>
      {skipped > 0 && (
        <li>
          <Button
            class="link"
            onClick={() => {
              showsAll.value = true
            }}
          >
            … {skipped} more above
          </Button>
        </li>
      )}
      {entries.slice(skipped).map(([key, part]) => (
        <Field
          key={key}
          value={part}
          before={getPrevious(key, part)}
          path={[...path, key]}
          ancestors={[...ancestors, value]}
          watch={watch}
        />
      ))}
      {removedKeys.map((key) => (
        <li key={key} class="gone">
          <span class="key">{key}</span> <del>{shortJson(previousChildren.get(key), 60)}</del>
        </li>
      ))}
    </>
  )
}

function Field(props: FieldsProps) {
  const { value, before, path, ancestors, watch } = props
  const isChanged = !equal(value, before)
  const name = watch ? (
    <Button class="key" title="Follow this field" onClick={() => watch(path)}>
      {path.at(-1)}
    </Button>
  ) : (
    <span class="key">{path.at(-1)}</span>
  )
  const count = listNamedChildren(value)?.size ?? 0
  if (count === 0 || ancestors.includes(value))
    return (
      <li class={isChanged ? 'changed' : ''}>
        {name} <Leaf {...props} />
      </li>
    )
  const text = shortJson(value, 56)
  const isShort = !text.endsWith('…') && !text.includes('items]')
  if (isShort && !isChanged)
    return (
      <li>
        {name} <span class="value">{text}</span>
      </li>
    )
  return (
    <li class={isChanged ? 'within' : ''}>
      {/* A button within the summary would be hidden from screen readers. */}
      {watch && (
        <Button
          class="link follow"
          aria-label={`Follow ${path.at(-1)}`}
          onClick={() => watch(path)}
        >
          follow
        </Button>
      )}
      <details open={isChanged || path.length < 2}>
        <summary>
          <span class="key">{path.at(-1)}</span>{' '}
          <span class="count">{formatSize(value, count)}</span>
        </summary>
        <ul>
          <Fields {...props} />
        </ul>
      </details>
    </li>
  )
}

function formatSize(value: unknown, count: number): string {
  if (value instanceof Map && value.has(omission)) return `(the last ${count - 1})`
  return Array.isArray(value) ? `[${count}]` : `{${count}}`
}

function Leaf({ value, before }: { value: unknown; before: unknown }) {
  const isChanged = !equal(value, before)
  return (
    <>
      {isChanged && before !== undefined && (
        <>
          <del>{shortJson(before, 40)}</del>{' '}
        </>
      )}
      <span class={isChanged ? 'value new' : 'value'}>{shortJson(value, 90)}</span>
    </>
  )
}
