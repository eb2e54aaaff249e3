# Millrace in a container: podman build --format docker -t millrace . && podman run -p 127.0.0.1:9092:9092 millrace
# It takes the KAFKA_ names of the environment, the mounted file and CLUSTER_ID as Apache Kafka's image does.
FROM docker.io/library/node:24-bookworm-slim AS build
WORKDIR /src
COPY . .
# The NestJS transport would bring NestJS into the image. The source maps are large, and Node.js reads them only with a flag.
RUN npm run pack -- /packages --thin && rm /packages/millrace-nestjs-*.tgz \
  && npm install --omit=dev --no-audit --no-fund --prefix /opt/millrace /packages/*.tgz \
  && find /opt/millrace -type f \( -name '*js.map' -o -name '*ts.map' -o -name '*.css.map' \) -delete

FROM docker.io/library/node:24-bookworm-slim
COPY --from=build /opt/millrace /opt/millrace
COPY deploy/container/server.properties /etc/millrace/server.properties
COPY deploy/container/run.sh /opt/millrace/run.sh
ENV PATH=/opt/millrace/node_modules/.bin:$PATH
# A schema registry or Connect worker without a login listens on all interfaces only here, where the published ports decide who can connect.
ENV MILLRACE_IN_IMAGE=true
# A new volume takes the owner of its directory. The other ones are where compose files mount volumes for other images.
RUN mkdir -p /var/lib/millrace /var/lib/kafka/data /bitnami/kafka/data /tmp/kafka-logs /tmp/kraft-combined-logs \
  && chown -R 1000:1000 /var/lib/millrace /var/lib/kafka /bitnami /tmp/kafka-logs /tmp/kraft-combined-logs
# Kubernetes can verify runAsNonRoot only for a number.
USER 1000:1000
VOLUME /var/lib/millrace
EXPOSE 9092
# Where the health check asks; another listener is set with -e MILLRACE_HEALTH=host:port.
ENV MILLRACE_HEALTH=127.0.0.1:9092
HEALTHCHECK --interval=10s --timeout=6s --start-period=30s CMD test ! -e /dev/shm/millrace-applying && millrace health --bootstrap-server "$MILLRACE_HEALTH" --timeout 5000
STOPSIGNAL SIGTERM
ENTRYPOINT ["/opt/millrace/run.sh"]
