// Collects the licences of bundled packages. Each requires that its text accompanies every copy.
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

const ALLOWED = ['0BSD', 'Apache-2.0', 'BlueOak-1.0.0', 'BSD-2-Clause', 'BSD-3-Clause', 'ISC', 'MIT'];
const PACKAGE = /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/;
const TEXT = /^(licen[cs]e|copying|notice)/i;

/**
 * Returns the folders of the packages that a bundle contains, relative to the folder of the build.
 * @param {import('esbuild').Metafile} metafile
 */
export function bundledPackages(metafile) {
  const inputs = Object.values(metafile.outputs).flatMap(({ inputs }) => Object.keys(inputs));
  return [
    ...new Set(inputs.map((path) => PACKAGE.exec(path)?.[0]).filter((path) => path !== undefined)),
  ].sort();
}

/**
 * Returns one text with the names, versions and licences of all packages.
 * @param {import('esbuild').Metafile} metafile
 * @param {string} root folder that the bundle was built in
 * @throws {Error} for a package without a licence text, or with a licence that may have further conditions
 */
export function thirdPartyLicenses(metafile, root) {
  const sections = bundledPackages(metafile).map((folder) => {
    const { name, version, license } = JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8'));
    if (!ALLOWED.includes(license)) {
      throw new Error(
        `${name} ${version} is bundled, and its licence "${license}" is not one of ${ALLOWED.join(', ')}`,
      );
    }
    const files = readdirSync(join(root, folder))
      .filter((file) => TEXT.test(file))
      .sort();
    if (files.length === 0)
      throw new Error(`${name} ${version} is bundled, and comes without the text of its licence`);
    const texts = files.map((file) => readFileSync(join(root, folder, file), 'utf8').trim());
    return [`${name} ${version} (${license})`, ...texts].join('\n\n');
  });
  return `This program contains the following packages.\n\n${sections.join(`\n\n${'-'.repeat(80)}\n\n`)}\n`;
}
