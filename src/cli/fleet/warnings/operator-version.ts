import { ANNOTATION_CANARY_WAVE } from '../../../api/names.ts';
import type { OperatorDeployment } from '../read/operator-deployment.ts';
import { findServingOperator } from '../read/operator-settings.ts';

/** The first version that reads the canary wave is 0.12.0. */
const MIN_MINOR_VERSION = 12;
const VERSION = /^v?(\d+)\.(\d+)(?:\.\d+)?(?:$|[-+_])/;
const RISK = `annotation ${ANNOTATION_CANARY_WAVE}, so a later wave can get an untested edit`;

/**
 * Returns a warning for each operator that serves a policy with a canary wave, and is too old for it or shows no version.
 * @param operators empty if the user may not read the operator's Deployment
 */
export function warnAboutOperatorVersion(
  operators: readonly OperatorDeployment[],
  policies: readonly { namespace: string; canaryWave?: number | undefined }[],
): string[] {
  const serving = policies
    .filter(({ canaryWave }) => canaryWave !== undefined)
    .flatMap(({ namespace }) => findServingOperator(operators, namespace) ?? []);
  return [...new Set(serving)].flatMap(({ image, name, namespace, versionLabel = '' }) => {
    const tag = /^[^@]*:([^:/@]+)(?:@|$)/.exec(image)?.[1] ?? '';
    // The label has the chart's version, which counts only if the image has a digest or a tag such as "latest" instead.
    const version = VERSION.exec(tag) ?? VERSION.exec(versionLabel);
    const operator = `The operator ${namespace}/${name}`;
    if (version === null)
      return image === ''
        ? []
        : `${operator} shows no version in its image or its labels. Versions before 0.${MIN_MINOR_VERSION}.0 ignore ${RISK}. Check the version, and set it as label app.kubernetes.io/version of the Deployment.`;
    const [, major, minor] = version;
    return Number(major) === 0 && Number(minor) < MIN_MINOR_VERSION
      ? `${operator} has version ${version.input}, which ignores ${RISK}. Upgrade the operator to 0.${MIN_MINOR_VERSION}.0 or newer first.`
      : [];
  });
}
