import type { Action } from '../../../operator/plan/types.ts';

export function describeActions(actions: readonly Action[]): string {
  return actions.map(describeAction).join(', ');
}

function describeAction(action: Action): string {
  switch (action.type) {
    case 'KeepRevision':
      return `keep a copy of revision ${action.sha256.slice(0, 8)}`;
    case 'CreateConfigMap':
      return `create the ConfigMap with revision ${action.content.sha256.slice(0, 8)}`;
    case 'PatchConfigMap':
      return action.configMap.sha256 === action.content.sha256
        ? 'adopt the ConfigMap as it is'
        : `write revision ${action.content.sha256.slice(0, 8)} to the ConfigMap`;
    case 'AssignPolicy':
      return `set spec.auditPolicy to "${action.name}"`;
    case 'MarkReleased':
      return 'mark the ConfigMap as released';
    case 'MarkClassError':
      return 'record whether the class can apply the policy';
    case 'MarkChange':
      return `record the phase of revision ${action.changes[0]?.hash ?? ''}`;
    case 'ResetRecord':
      return 'prepare the ConfigMap for a rebuild';
    case 'MarkRefused':
      return `record that chart ${action.chart} rejects the values`;
    case 'RecordHalt':
      return `record the result of revision ${action.sha256.slice(0, 8)}`;
    case 'MarkCanary':
      return `record the canary of revision ${action.sha256.slice(0, 8)}`;
    case 'DeleteConfigMap':
      return 'delete the ConfigMap';
    case 'SetPolicyRef':
      if (action.target.kcm) return `set spec.auditPolicy to the policy with revision ${action.hash}`;
      return `write revision ${action.hash} to the ${action.target.terms.kind} ${action.target.terms.place}`;
    case 'ReleasePolicyRef':
    case 'RemovePolicyRef':
      return `remove revision ${action.target.policyRef?.hash ?? '(none)'} from the ${action.target.terms.kind} ${action.target.terms.place}`;
  }
}
