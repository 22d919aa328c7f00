import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';

/**
 * Returns an SPDX document of the packages that a bundle contains. `npm sbom` knows only which packages are installed.
 * @param licenses the bundle's THIRD_PARTY_LICENSES.txt
 */
export function buildSbom(version: string, licenses: string): object {
  const bundled = [...licenses.matchAll(/^(\S+) (\d\S*) \(([\w.-]+)\)$/gm)].map(
    ([, name = '', versionInfo = '', license = '']) => ({ name, versionInfo, license }),
  );
  const program = { name: 'audit-policy-operator', versionInfo: version, license: 'Apache-2.0' };
  const packages = [program, ...bundled].map(({ name, versionInfo, license }) => ({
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
        referenceLocator: `pkg:npm/${name.replace('@', '%40')}@${versionInfo}`,
      },
    ],
  }));
  const [root, ...parts] = packages.map(({ SPDXID }) => SPDXID);
  return {
    spdxVersion: 'SPDX-2.3',
    dataLicense: 'CC0-1.0',
    SPDXID: 'SPDXRef-DOCUMENT',
    name: `${program.name}@${version}`,
    documentNamespace: `http://spdx.org/spdxdocs/${program.name}-${version}-${randomUUID()}`,
    creationInfo: {
      created: new Date().toISOString().replace(/\.\d+/, ''),
      creators: ['Organization: audit-policy-operator'],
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

if (import.meta.main) {
  const [version = '', licenses = ''] = process.argv.slice(2);
  process.stdout.write(
    `${JSON.stringify(buildSbom(version, readFileSync(licenses, 'utf8')), undefined, 2)}\n`,
  );
}
