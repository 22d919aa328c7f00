import { readClusterDeployment } from '../../operator/plan/objects/cluster-deployment.ts';
import { withPosition, type Problem } from '../../policy/problem.ts';
import { quoted } from '../../text/escape.ts';
import type { Input } from './files.ts';
import { findKnownKind, readInputObjects } from './objects.ts';

/** Finds the fields of ClusterDeployments that look like `spec.auditPolicy`. Such a cluster would get no policy. */
export function findMisspeltReferences(source: Input): Problem[] {
  return (source.text.includes('ClusterDeployment') ? readInputObjects(source) : []).flatMap((object) => {
    if (findKnownKind(object) !== 'ClusterDeployment') return [];
    const { misspelled, name } = readClusterDeployment(object.value);
    if (misspelled === undefined) return [];
    const message = `ClusterDeployment ${quoted(name)}: spec has a field ${quoted(misspelled)}, which is ignored. Rename it to "auditPolicy"`;
    return withPosition(
      { code: 'UnknownField', severity: 'error', path: '', message },
      object.findPosition(['spec', misspelled], 'key'),
    );
  });
}
