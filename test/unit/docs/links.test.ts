import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const PAGES = globSync(['*.md', '{charts,config,docs,examples,src,test,bench}/**/*.md'], {
  exclude: ['test/fixtures/released/**'],
}).sort();

/** Returns a page's links into the repository, each as a path and an anchor. */
const listLinks = (page: string) =>
  [...readFileSync(page, 'utf8').matchAll(/\]\((?!https?:)([^)#\s]*)#?([^)\s]*)\)/g)].map(
    ([, path = '', anchor = '']) => ({ path: path === '' ? page : join(dirname(page), path), anchor }),
  );

/** Returns the anchors that GitHub gives to the headings of a page. */
const listAnchors = (page: string) =>
  [...readFileSync(page, 'utf8').matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
      .replaceAll(' ', '-'),
  );

test.each(PAGES)('%s has no broken links', (page) => {
  const isBroken = ({ path, anchor }: { path: string; anchor: string }) =>
    !existsSync(path) || (anchor !== '' && !listAnchors(path).includes(anchor));
  expect(listLinks(page).filter(isBroken)).toEqual([]);
});
