import { replaceAt } from '../../../policy/change.ts';
import { compareVersions, formatVersion } from '../../../policy/kubernetes-version.ts';
import { MANAGED_FIELDS_SINCE } from '../sensitive.ts';
import { ALL_PROFILES, type LintRule } from '../rule.ts';

export const rule: LintRule = {
  id: 'AP044',
  severity: 'info',
  profiles: ALL_PROFILES,
  docs: {
    title: 'a field that this Kubernetes version does not support',
    why: '`omitManagedFields` was added in Kubernetes 1.23. An older kube-apiserver ignores it and records the managed fields.',
    fix: 'Remove the field, or accept larger bodies. Use `--kubernetes-version` to set the target version.',
    bad: `omitManagedFields: true
rules:
- level: Request`,
    good: `rules:
- level: Request`,
    version: { major: 1, minor: 22 },
  },
  check: ({ policy, rules, version }) => {
    if (compareVersions(version, MANAGED_FIELDS_SINCE) >= 0) return [];
    const toFinding = (at: (string | number)[]) => ({
      at,
      part: 'key' as const,
      message: `Kubernetes ${formatVersion(version)} does not support omitManagedFields, and ignores it`,
      hint: 'remove the field, or accept managed fields in the bodies',
      fix: { changes: [replaceAt(at)] },
    });
    return [
      ...(policy.omitManagedFields === undefined ? [] : [toFinding(['omitManagedFields'])]),
      ...rules.flatMap(({ omitManagedFields }, index) =>
        omitManagedFields === undefined ? [] : [toFinding(['rules', index, 'omitManagedFields'])],
      ),
    ];
  },
};
