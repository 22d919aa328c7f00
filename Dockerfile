# The release workflow fills in the digests; without them the newest image of each tag is taken.
ARG NODE_TAG=26-trixie-slim
ARG NODE_DIGEST=
ARG BASE_TAG=nonroot
ARG BASE_DIGEST=

FROM gcr.io/distroless/nodejs26-debian13:${BASE_TAG}${BASE_DIGEST:+@${BASE_DIGEST}} AS base

# JavaScript is the same everywhere, so it is built without an emulator. This line needs buildx.
FROM --platform=$BUILDPLATFORM docker.io/library/node:${NODE_TAG}${NODE_DIGEST:+@${NODE_DIGEST}} AS build
WORKDIR /src
COPY package.json package-lock.json .npmrc ./
COPY tools/node/package.json tools/node/
RUN npm ci --ignore-scripts --no-progress
COPY build.mjs ./
COPY tools/sbom.mjs tools/third-party-licenses.mjs tools/
COPY src src
COPY docs docs
COPY --from=base /nodejs/bin/node /base-node
RUN SBOM_NODE=/base-node node build.mjs

# No shell, no package manager, no node_modules: Node.js and the bundles.
FROM base
ARG VERSION=
ARG REVISION=
LABEL org.opencontainers.image.title="audit-policy-operator" \
      org.opencontainers.image.description="Controls the audit policies of a fleet of Kubernetes clusters" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}"
WORKDIR /app
COPY LICENSE ./
COPY --from=build /src/dist/start.mjs /src/dist/audit-policy-operator.mjs /src/dist/ship.mjs ./
COPY --from=build /src/dist/THIRD_PARTY_LICENSES.txt /src/dist/sbom.spdx.json ./
USER 65532:65532
# By default, V8 limits the heap to half of the container's memory limit. The option is in the image and not in the Deployment,
# because it would remove the memory limit of the webhook's validator in an older image. See src/framework/runtime/heap-limits.ts.
# Under a limit of 512 MiB, V8 would also shrink the semi-space to 1 MiB, and spend a third of the CPU time on garbage collection.
ENTRYPOINT ["/nodejs/bin/node", "--max-old-space-size-percentage=75", "--max-semi-space-size=8", "/app/start.mjs"]
CMD ["manager"]
