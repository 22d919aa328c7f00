import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';

/**
 * Returns an SPDX document of Node.js and of the packages that a bundle contains. Scanners cannot see into the bundle, and `npm sbom` knows
 * only which packages are installed.
 * @param {string} version
 * @param {string} licenses the bundle's THIRD_PARTY_LICENSES.txt
 * @param {string} nodeVersion
 */
export function buildSbom(version, licenses, nodeVersion) {
  const name = 'audit-policy-operator';
  const bundled = [...licenses.matchAll(/^(\S+) (\d\S*) \(([\w.-]+)\)$/gm)];
  const node = toPackage('node', nodeVersion, 'MIT', 'generic');
  // Vulnerability databases know Node.js only by its CPE.
  node.externalRefs.push({
    referenceCategory: 'SECURITY',
    referenceType: 'cpe23Type',
    referenceLocator: `cpe:2.3:a:nodejs:node.js:${nodeVersion}:*:*:*:*:*:*:*`,
  });
  const packages = [
    toPackage(name, version, 'Apache-2.0'),
    ...bundled.map(([, ...fields]) => toPackage(...fields)),
    node,
  ];
  const [root, ...parts] = packages.map(({ SPDXID }) => SPDXID);
  const digest = createHash('sha256').update(JSON.stringify(packages)).digest('hex');
  return {
    spdxVersion: 'SPDX-2.3',
    dataLicense: 'CC0-1.0',
    SPDXID: 'SPDXRef-DOCUMENT',
    name: `${name}@${version}`,
    documentNamespace: `http://spdx.org/spdxdocs/${name}-${version}-${digest}`,
    creationInfo: {
      // Without a fixed time, two builds of one commit would differ.
      created: new Date(1000 * Number(process.env.SOURCE_DATE_EPOCH ?? 0)).toISOString().replace(/\.\d+/, ''),
      creators: [`Organization: ${name}`],
    },
    packages,
    relationships: [
      { spdxElementId: 'SPDXRef-DOCUMENT', relationshipType: 'DESCRIBES', relatedSpdxElement: root },
      ...parts.map((part) => ({
        spdxElementId: root,
        relationshipType: 'CONTAINS',
        relatedSpdxElement: part,
      })),
    ],
  };
}

function toPackage(name, versionInfo, license, type = 'npm') {
  return {
    name,
    SPDXID: `SPDXRef-Package-${`${name}-${versionInfo}`.replace(/[^\w.]+/g, '-')}`,
    versionInfo,
    downloadLocation: 'NOASSERTION',
    filesAnalyzed: false,
    licenseDeclared: license,
    externalRefs: [
      {
        referenceCategory: 'PACKAGE-MANAGER',
        referenceType: 'purl',
        referenceLocator: `pkg:${type}/${name.replace('@', '%40')}@${versionInfo}`,
      },
    ],
  };
}

/** Reads the version from an executable without running it, because it may be for another platform. */
export function readNodeVersion(path) {
  const [, version] = /node\.js\/v(\d+\.\d+\.\d+)/.exec(readFileSync(path, 'latin1')) ?? [];
  if (version === undefined) throw new Error(`${path}: contains no version of Node.js`);
  return version;
}
