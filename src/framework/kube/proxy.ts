import { BlockList, isIP } from 'node:net';

/**
 * Chooses a proxy as kubectl does. The support in Node.js and undici differs: it ignores address ranges in NO_PROXY, and also proxies
 * loopback addresses, which would break a local tunnel.
 * https://pkg.go.dev/golang.org/x/net/http/httpproxy#Config
 */
export function findProxy(
  server: URL,
  env: Readonly<Record<string, string | undefined>>,
): string | undefined {
  const read = (name: string) => [env[name], env[name.toLowerCase()]].find(Boolean);
  const isHttps = server.protocol === 'https:';
  const proxy = read(isHttps ? 'HTTPS_PROXY' : 'HTTP_PROXY');
  const host = server.hostname.replace(/^\[(.*)\]$/, '$1');
  if (proxy === undefined || host === 'localhost') return undefined;
  const port = server.port || (isHttps ? '443' : '80');
  const exceptions = `127.0.0.0/8,::1,${read('NO_PROXY') ?? ''}`.toLowerCase().split(',');
  if (exceptions.some((entry) => matchesException(entry.trim(), host, port))) return undefined;
  return proxy.includes('://') ? proxy : `http://${proxy}`;
}

/** An entry is `*`, an address, a range, a domain with its subdomains, or `.domain` for only the subdomains. It can end with a port. */
function matchesException(entry: string, host: string, port: string): boolean {
  if (entry === '*') return true;
  const [, inBrackets, plain, ownPort = port] = /^(?:\[(.+)\]|([^:]+)):(\d+)$/.exec(entry) ?? [];
  const name = (inBrackets ?? plain ?? entry).replace(/^\*(?=\.)/, '');
  if (name === '' || ownPort !== port) return false;
  if (isIP(host) !== 0) return isInRange(host, name);
  return name.startsWith('.') ? host.endsWith(name) : `.${host}`.endsWith(`.${name}`);
}

function isInRange(host: string, range: string): boolean {
  const [family, maxBits] = isIP(host) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const);
  const [, address = '', bits = maxBits] = /^([^/]+)(?:\/(\d+))?$/.exec(range) ?? [];
  if (isIP(address) !== isIP(host) || Number(bits) > maxBits) return false;
  const list = new BlockList();
  list.addSubnet(address, Number(bits), family);
  return list.check(host, family);
}
