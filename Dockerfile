# syntax=docker/dockerfile:1
# Operator, node agent, fetcher, runner and web console in one image: `docker build -t mezzo .`
#
# Both bases can be replaced by images that have `node` (24) on their PATH: local ones where Docker Hub cannot be reached, or
# for the second one without a shell, which has no exact versions but digests:
#   docker build --build-arg BUILD_BASE=my/node:24 --build-arg BASE=gcr.io/distroless/nodejs24-debian12@sha256:… .
ARG BUILD_BASE=node:24.21.0-bookworm-slim
ARG BASE=node:24.21.0-bookworm-slim

FROM ${BUILD_BASE} AS build
WORKDIR /src
# Dependencies first: they change less often than the sources.
COPY package.json package-lock.json ./
COPY common/package.json common/
COPY operator/package.json operator/
COPY agent-daemonset/package.json agent-daemonset/
COPY console/package.json console/
COPY images/fetcher/package.json images/fetcher/
# `npm ci` refuses a lock that lacks optional packages of other platforms; `npm install --no-save` obeys the same lock.
RUN npm ci --ignore-scripts --no-audit --no-fund \
    || npm install --no-save --ignore-scripts --no-audit --no-fund
COPY . .
RUN ["node", "images/bundle.ts", "dist"]

FROM ${BASE}
# The distroless image keeps node in /nodejs/bin, the Debian one in /usr/local/bin.
ENV PATH=/nodejs/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
    NODE_ENV=production
WORKDIR /app
COPY --from=build /src/dist/operator.mjs /src/dist/agent.mjs /src/dist/actuator.mjs /src/dist/fetcher.mjs /src/dist/runner.mjs /src/dist/journal.mjs /src/dist/console.mjs /src/dist/ungate.mjs /app/
COPY --from=build /src/dist/console-pages /app/console-pages
# Programs read their version there.
COPY package.json /app/package.json
COPY --from=build /src/dist/licenses /licenses
COPY LICENSE /licenses/LICENSE
ARG VERSION=0.7.0
# The sources are copied without their history: --build-arg REVISION="$(git rev-parse HEAD)"
ARG REVISION=unknown
LABEL org.opencontainers.image.title="Mezzo" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="$VERSION" \
      org.opencontainers.image.revision="$REVISION"
USER 65532:65532
EXPOSE 8080 8081 8090 8443 8444 9102 9103
ENTRYPOINT ["node"]
CMD ["/app/operator.mjs"]
