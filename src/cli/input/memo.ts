/** Returns the value of a key, and computes that value only the first time. */
export function getOrCompute<K, V>(
  known: { get(key: K): V | undefined; set(key: K, value: V): unknown },
  key: K,
  compute: () => V,
): V {
  const value = known.get(key) ?? compute();
  known.set(key, value);
  return value;
}
