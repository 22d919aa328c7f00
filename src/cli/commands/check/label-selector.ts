import { at, getList, getString, isObject } from '../../../api/json.ts';

/** Evaluates a Kubernetes LabelSelector. An empty selector matches every object, and a missing or invalid one matches none. */
export function matchesSelector(selector: unknown, object: unknown): boolean {
  if (!isObject(selector)) return false;
  const readLabel = (key = '') => getString(object, 'metadata', 'labels', key);
  return (
    Object.entries(selector.matchLabels ?? {}).every(([key, value]) => readLabel(key) === value) &&
    getList(selector, 'matchExpressions').every((each) =>
      matchesExpression(each, readLabel(getString(each, 'key'))),
    )
  );
}

function matchesExpression(expression: unknown, label: string | undefined): boolean {
  const values = getList(expression, 'values');
  switch (at(expression, 'operator')) {
    case 'In':
      return values.includes(label);
    case 'NotIn':
      return values.length > 0 && !values.includes(label);
    case 'Exists':
      return values.length === 0 && label !== undefined;
    case 'DoesNotExist':
      return values.length === 0 && label === undefined;
    default:
      return false;
  }
}
