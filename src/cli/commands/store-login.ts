import { readFileSync } from 'node:fs';
import type { Command } from 'commander';
import { parseAllDocuments } from 'yaml';
import { at, getList, getString } from '../../api/json.ts';
import { NAMESPACES, SECRETS } from '../../api/kinds.ts';
import { getLoginKey, SHIPPING, STORE_SECRET } from '../../api/shipping.ts';
import type { KubeClient } from '../../framework/kube/client.ts';
import { isKubeError } from '../../framework/kube/errors.ts';
import { readObjectMeta } from '../../operator/plan/objects/object-meta.ts';
import { readHeaders, readTls, type LoginFiles } from '../../shipper/login.ts';
import { count } from '../../text/format.ts';
import { forEachLimit } from '../fleet/read/read-fleet.ts';
import { addConnectionOptions, withSession, type ConnectionOptions } from '../fleet/read/session.ts';
import { KustomizationReader } from '../input/kustomizations.ts';
import { EXIT, UsageError, type Finish, type Io } from '../io.ts';
import { describeFsError } from '../output/fs-errors.ts';
import { CROSS, printableLine } from '../output/terminal.ts';
import { toYaml } from '../output/yaml.ts';
import { Folder } from './enrol/folder.ts';
import { hasShipping, listShippingNamespaces } from './enrol/layout.ts';
import {
  findLoginOrigin,
  findOption,
  locateLoginName,
  Workloads,
  WORKLOADS_PATH,
} from './enrol/shipping/workloads.ts';
import { parseStore } from './ship/store.ts';

interface Options extends ConnectionOptions, LoginFiles {
  store: string;
}

/** The shipper's Secret in the workload clusters. */
interface Login {
  name: string;
  data: Record<string, string>;
}

/** The key of each file in the Secret that the shipper mounts. */
const KEYS = {
  tokenFile: 'token',
  headersFile: 'headers',
  certFile: 'tls.crt',
  keyFile: 'tls.key',
  caFile: 'ca.crt',
};
const MAX_PARALLEL_NAMESPACES = 8;

const help = (name: string) => `
Example:
  $ ${name} store-login audit \\
      --store https://logs.example --token-file token

Creates or updates the Secret ${STORE_SECRET} in each namespace that the folder of
"enrol --store" ships. The files replace that store's whole login, but a CA
alone replaces only the CA. Cluster API copies the login to the clusters, whose
shippers send it only to that store.
Exit code: 0 success, 1 a namespace did not get the login, 2 usage error, or the
management cluster cannot be read.`;

export function addStoreLogin(program: Command, io: Io, finish: Finish): void {
  addConnectionOptions(
    program
      .command('store-login')
      .description("Give a folder's shippers the login of their store, or rotate it.")
      .argument('<folder>', 'the folder of "enrol"')
      .requiredOption('--store <url>', 'confirm that the login is for this store')
      .option('--token-file <path>', 'read a bearer token from this file')
      .option(
        '--headers-file <path>',
        'read headers in the format of OTEL_EXPORTER_OTLP_HEADERS from this file',
      )
      .option('--cert-file <path>', 'read a client certificate from this file')
      .option('--key-file <path>', "read that certificate's key from this file")
      .option('--ca-file <path>', "read the CAs of the store's certificate from this file"),
  )
    .addHelpText('after', help(io.programName))
    .action(async (path: string, options: Options) => {
      const folder = new Folder(path);
      const { origin } = parseStore(options.store);
      const login = buildLogin(folder, origin, options);
      const namespaces = [...(await listShippingNamespaces(folder, new KustomizationReader([]))).keys()];
      let stored = 0;
      await withSession(options, io, ({ client }) =>
        forEachLimit(namespaces.values(), MAX_PARALLEL_NAMESPACES, async (namespace) => {
          try {
            await storeLogin(client, namespace, login);
            stored += 1;
          } catch (error) {
            if (!isKubeError(error, 'Forbidden', 'NotFound', 'Conflict', 'AlreadyExists', 'Invalid'))
              throw error;
            io.err(`${CROSS} ${namespace}: ${printableLine(error.message)}\n`);
          }
        }),
      );
      io.out(`Stored the login for ${origin} in ${stored} of ${count(namespaces.length, 'namespace')}.\n`);
      finish(stored > 0 && stored === namespaces.length ? EXIT.ok : EXIT.problems);
    });
}

function buildLogin(folder: Folder, origin: string, options: Options): Login {
  if (!hasShipping(folder))
    throw new UsageError(`${folder.locate('.')} ships no logs. Name the folder of "enrol --store".`);
  const { shipper } = new Workloads(folder);
  const [path, file] = [locateLoginName(shipper), folder.locate(WORKLOADS_PATH)];
  if (path === undefined)
    throw new UsageError(`${file} mounts no Secret in the volume "store". Restore that volume.`);
  if (findLoginOrigin(shipper) !== origin)
    throw new UsageError(
      `${file} has another store, which must not get this login. Run "enrol" with this --store first.`,
    );
  if ((findOption(shipper, '--ca-file') === undefined) !== (options.caFile === undefined))
    throw new UsageError(
      options.caFile === undefined
        ? `${file} has --ca-file, so the login needs that file too. Add --ca-file.`
        : `the shipper would ignore the CA. Uncomment --ca-file in ${file} first.`,
    );
  return { name: String(shipper.getIn(path)), data: readFiles(options) };
}

/** Returns the entry of the set's Secret, which is the manifest of the shipper's Secret. */
function buildEntry({ name, data }: Login, existing: unknown): Record<string, string> {
  const key = getLoginKey(name);
  const [stored] = parseAllDocuments(atob(getString(existing, 'data', key) ?? ''));
  const isOnlyCa = Object.keys(data).every((file) => file === KEYS.caFile);
  const kept = isOnlyCa ? (at(stored?.toJS(), 'data') as object | undefined) : undefined;
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name, namespace: SHIPPING },
    data: { ...kept, ...data },
  };
  return { [key]: btoa(toYaml([secret])) };
}

/** A login that the shipper cannot use would stop every cluster's shipping, so it gets the shipper's checks. */
function readFiles(files: LoginFiles): Record<string, string> {
  const data: Record<string, string> = {};
  for (const [option, key] of Object.entries(KEYS)) {
    const path = files[option as keyof LoginFiles];
    try {
      if (path !== undefined) data[key] = readFileSync(path, 'base64');
    } catch (error) {
      throw new UsageError(`${path ?? ''}: ${describeFsError(error)}.`);
    }
  }
  if ((files.certFile === undefined) !== (files.keyFile === undefined))
    throw new UsageError('--cert-file and --key-file need each other.');
  let parts: object;
  try {
    parts = { ...readHeaders(files), ...readTls(files) };
  } catch (error) {
    throw new UsageError(`${(error as Error).message}.`);
  }
  if (Object.keys(parts).length === 0)
    throw new UsageError('the login is empty. Name a file with --token-file, --headers-file or --cert-file.');
  return data;
}

/** Cluster API makes the set an owner of the Secret. With the Namespace as a second owner, the Secret outlives the set. */
async function storeLogin(client: KubeClient, namespace: string, login: Login): Promise<void> {
  const { uid } = readObjectMeta(await client.get(NAMESPACES, { name: namespace }));
  const id = { namespace, name: STORE_SECRET };
  const existing = await client.find(SECRETS, id);
  const ownerReferences = [
    ...getList(existing, 'metadata', 'ownerReferences').filter((each) => getString(each, 'uid') !== uid),
    { apiVersion: 'v1', kind: 'Namespace', name: namespace, uid },
  ];
  const data = buildEntry(login, existing);
  const secret = { metadata: { ...id, ownerReferences }, type: 'addons.cluster.x-k8s.io/resource-set', data };
  await (existing === undefined
    ? client.create(SECRETS, id, secret)
    : client.mergePatch(SECRETS, id, secret));
}
