import { stat } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { readObjects, type ParsedObject } from '../../analysis/embedded/objects.ts';
import { locateText } from '../../analysis/embedded/policies.ts';
import { at, getList, getString } from '../../api/json.ts';
import { UsageError } from '../io.ts';
import { splitLines } from '../output/problems.ts';
import { identifyFile, readInput, type Input } from './files.ts';

export const FILE_NAMES = ['kustomization.yaml', 'kustomization.yml', 'Kustomization'];
const FLUX_GROUP = 'kustomize.toolkit.fluxcd.io/';
/** The patch fields, in the order in which kustomize applies them. */
const PATCH_FIELDS = ['patchesStrategicMerge', 'patches', 'patchesJson6902'] as const;

export interface Kustomization {
  source: Input;
  folder: string;
  value: unknown;
  patches: readonly Patch[];
}

/** A single patch document: either a strategic merge patch or a list of JSON patch operations. */
export interface Patch {
  source: Input;
  /** The path of an inline patch within its kustomization, such as `patches[0]`. Empty for a patch file. */
  path: string;
  field: (typeof PATCH_FIELDS)[number];
  object: ParsedObject;
  /** Selects the objects to patch. If undefined, the patch's own kind and name identify the target. */
  target: unknown;
}

/** Reads and caches kustomizations and the local files that they reference. Unreadable files are treated as missing. */
export class KustomizationReader {
  readonly #inputs: readonly Input[];
  readonly #files = new Map<string, Input | undefined>();
  readonly #folders = new Map<string, Kustomization | undefined>();

  constructor(inputs: readonly Input[]) {
    this.#inputs = inputs;
    for (const input of inputs) if (input.identity !== undefined) this.#files.set(input.identity, input);
  }

  /** Finds kustomizations in the inputs' folders and their parent folders, because an input may be a patch in a subfolder. */
  async findNearInputs(): Promise<Kustomization[]> {
    const folders = new Map<string, string>();
    for (const { file } of this.#inputs) {
      if (file === undefined) continue;
      for (let folder = dirname(file); !folders.has(resolve(folder)); folder = join(folder, '..'))
        folders.set(resolve(folder), folder);
    }
    const found: (Kustomization | undefined)[] = [];
    for (const folder of folders.values()) found.push(await this.readFolder(folder));
    return found.filter((item) => item !== undefined);
  }

  async readFolder(folder: string): Promise<Kustomization | undefined> {
    const key = resolve(folder);
    if (!this.#folders.has(key)) this.#folders.set(key, await this.#read(folder));
    return this.#folders.get(key);
  }

  async readFile(path: string): Promise<Input | undefined> {
    const key = await identifyFile(path);
    if (!this.#files.has(key)) this.#files.set(key, await readRegularFile(path));
    return this.#files.get(key);
  }

  async #read(folder: string): Promise<Kustomization | undefined> {
    let source: Input | undefined;
    for (const name of FILE_NAMES) source ??= await this.readFile(join(folder, name));
    const [object] = readObjects(source?.text ?? '');
    if (source === undefined || object === undefined) return undefined;
    const patches: Patch[] = [];
    for (const field of PATCH_FIELDS) {
      for (const [index, entry] of getList(object.value, field).entries()) {
        const target = at(entry, 'target') ?? undefined;
        const isText = typeof entry === 'string';
        const inline = isText && /\n|^\{/.test(entry) ? entry : getString(entry, 'patch');
        if (inline === undefined) {
          const file = await this.readFile(
            resolvePath(folder, isText ? entry : (getString(entry, 'path') ?? '')),
          );
          if (file === undefined) continue;
          for (const object of readObjects(file.text))
            patches.push({ source: file, path: '', field, object: object, target });
        } else {
          const start = object.findPosition([field, index, ...(isText ? [] : ['patch'])], 'value');
          for (const object of readObjects(inline, locateText(inline, splitLines(source), start)))
            patches.push({ source, path: `${field}[${index}]`, field, object: object, target });
        }
      }
    }
    return { source, folder, value: object.value, patches };
  }
}

/** Reads the patches of the Flux Kustomizations in a file. */
export function readFluxPatches(source: Input): Patch[] {
  if (!source.text.includes(FLUX_GROUP)) return [];
  return readObjects(source.text)
    .filter(({ value }) => getString(value, 'apiVersion')?.startsWith(FLUX_GROUP))
    .flatMap(({ value }) => [...getList(value, 'spec', 'patches').entries()])
    .flatMap(([index, entry]) =>
      readObjects(getString(entry, 'patch') ?? '').map((object) => ({
        source,
        path: `spec.patches[${index}]`,
        field: 'patches' as const,
        object,
        target: at(entry, 'target'),
      })),
    );
}

/** Reads the patch files that the given kustomizations reference, and that are not among the inputs. */
export async function readOtherPatchFiles(inputs: readonly Input[]): Promise<Input[]> {
  const reader = new KustomizationReader(inputs);
  const files = new Set<Input>();
  for (const { file = '' } of inputs) {
    const kustomization = FILE_NAMES.includes(basename(file))
      ? await reader.readFolder(dirname(file))
      : undefined;
    for (const { source } of kustomization?.patches ?? []) files.add(source);
  }
  for (const input of inputs) files.delete(input);
  return [...files];
}

export function resolvePath(folder: string, path: string): string {
  return isAbsolute(path) ? path : join(folder, path);
}

/** Reads regular files only, because reading a pipe or a device could block forever. */
async function readRegularFile(path: string): Promise<Input | undefined> {
  const found = await stat(path).catch(() => undefined);
  if (found?.isFile() !== true) return undefined;
  return readInput(path, false).catch((error: unknown) => {
    if (error instanceof UsageError) return undefined;
    throw error;
  });
}
