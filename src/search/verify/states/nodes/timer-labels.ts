// A label identifies a timer of a node. Its lines are the timer's name, its key if it has one, and
// the key's type, unless that is a string of one line.

export function createTimerLabel(name: string, key: string | number): string {
  if (key === '') return name
  if (typeof key === 'number') return `${name}\n${key}\nnumber`
  return `${key}`.includes('\n') ? `${name}\n${JSON.stringify(key)}\nquoted` : `${name}\n${key}`
}

export function parseTimerLabel(label: string): [name: string, key: string, keyType: string] {
  const [name, key = '', keyType = ''] = label.split('\n')
  return [name!, keyType === 'quoted' ? JSON.parse(key) : key, keyType]
}
