// Replaces the index of client-node's generated API in tests. The kubeconfig loader needs only these two of its 1,000 modules, and Jest
// would load all of them again for each test file. build.mjs leaves them out of the program, too.
export { createConfiguration } from '@kubernetes/client-node/dist/gen/configuration.js';
export { ServerConfiguration } from '@kubernetes/client-node/dist/gen/servers.js';
