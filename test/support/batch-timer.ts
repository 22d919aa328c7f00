/** The defaults of kube-apiserver for each audit backend, and the flag that enables the backend. */
const BACKENDS = [
  { name: 'log', enabledBy: 'path', mode: 'blocking', maxSize: '1', maxWait: '0s' },
  { name: 'webhook', enabledBy: 'config-file', mode: 'batch', maxSize: '400', maxWait: '30s' },
];

/**
 * Whether these flags of kube-apiserver (`--name=value`) keep one core busy, even while no request arrives.
 *
 * In batch mode, a backend with a batch size above 1 restarts its timer in a loop. If the wait is zero or negative, the loop never pauses.
 * See `processIncomingEvents` in https://github.com/kubernetes/apiserver/blob/v0.36.3/plugin/pkg/audit/buffered/buffered.go,
 * and the defaults in https://github.com/kubernetes/apiserver/blob/v0.36.3/pkg/server/options/audit.go.
 *
 * Measured with an idle kube-apiserver 1.36.3: 67 to 98 % of a core for such flags, and at most 4 % otherwise. The webhook starts to spin only
 * after its throttle has let the events of the start-up pass.
 */
export function hasSpinningBatchTimer(flags: readonly string[]): boolean {
  return BACKENDS.some(({ name, enabledBy, mode, maxSize, maxWait }) => {
    const readFlag = (suffix: string): string | undefined => {
      const prefix = `--audit-${name}-${suffix}=`;
      return flags.findLast((flag) => flag.startsWith(prefix))?.slice(prefix.length);
    };
    return (
      (readFlag(enabledBy) ?? '') !== '' &&
      (readFlag('mode') ?? mode) === 'batch' &&
      Number(readFlag('batch-max-size') ?? maxSize) > 1 &&
      !isPositiveDuration(readFlag('batch-max-wait') ?? maxWait)
    );
  });
}

/** Whether a Go duration, such as `1m30s`, is above zero. */
function isPositiveDuration(duration: string): boolean {
  return !duration.startsWith('-') && /[1-9]/.test(duration);
}
