import { CROSS, MARKER, printableLine, TICK } from '../../output/terminal.ts';

/** The result of one check; the shape of `-o json`. */
export interface Finding {
  /** A stable name: `crd/clusterdeployments.k0rdent.mirantis.com`, `webhook`, `rbac`. */
  check: string;
  /** `info`: optional parts that are missing, and checks that the user has no permission for. */
  status: 'ok' | 'failed' | 'info';
  message: string;
  /** The user has no permission for this check. With `aside` the other checks are sufficient. */
  unseen?: 'matters' | 'aside';
}

const MARKS: Readonly<Record<Finding['status'], string>> = { ok: TICK, failed: CROSS, info: MARKER };

export function formatFinding({ status, message }: Finding): string {
  return `${MARKS[status]} ${printableLine(message)}\n`;
}

export function ok(check: string, message: string): Finding {
  return { check, status: 'ok', message };
}

export function failed(check: string, message: string): Finding {
  return { check, status: 'failed', message };
}

export function info(check: string, message: string): Finding {
  return { check, status: 'info', message };
}

export function unchecked(check: string, message: string, impact: NonNullable<Finding['unseen']>): Finding {
  return { check, status: 'info', message, unseen: impact };
}
