# Builds an image from the unpacked release archive for its platform. Run this in the directory of the archive:
#
#   docker build -t stanchion:0.1.0 -f docker/Dockerfile .

FROM eclipse-temurin:25-jre
COPY LICENSE NOTICE /opt/stanchion/
COPY bin /opt/stanchion/bin
COPY conf/jvm.options /opt/stanchion/conf/
COPY lib /opt/stanchion/lib
COPY --chmod=755 docker/healthy /usr/local/bin/
# /nats-streaming-server is where the image of that program has it. The Helm chart of NATS calls nats-server to stop a pod.
RUN ln -s /opt/stanchion/bin/* /usr/local/bin/ \
    && ln -s /opt/stanchion/bin/nats-streaming-server / \
    && ln -s /opt/stanchion/bin/stanchion /usr/local/bin/nats-server \
    && stanchion prepare \
    && install -d -o 1000 -g 1000 /data

USER 1000:1000
# Without -dir, a node keeps its data below the working directory. So CMD must not have -dir: with flags of your own, which replace CMD, the
# node would look for its data elsewhere.
WORKDIR /data
VOLUME /data
EXPOSE 4222 6222 6223 8222
# Docker Swarm kills unhealthy containers. So this asks whether the process responds, and not whether the cluster has a leader.
HEALTHCHECK --start-period=60s CMD ["healthy", "/livez"]
ENTRYPOINT ["stanchion"]
CMD ["-m", "8222"]
