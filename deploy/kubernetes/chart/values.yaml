# The names are those of the chart "stan" for nats-streaming-server. Helm refuses values that this chart does not have.
# These have no effect, because nothing needs them here: cluster.enabled, store.cluster.logPath, store.sql.initdb, store.backup.image,
# exporter.image and exporter.pullPolicy.

stan:
  image: stanchion:0.1.0 # build it as docker/Dockerfile says, and push it to your registry
  pullPolicy: IfNotPresent
  # For a cluster: 1, 3 or 5. A single node cannot become a cluster later, or the other way round. Before you lower the number, remove nodes
  # from the cluster, as docs/tasks.md says. For a fault tolerance group: the active pod and its standbys.
  replicas: 3
  upgradeAnyway: false # true for a single upgrade that is to repair nodes. Otherwise Helm refuses to upgrade while a node is not ready
  clusterID: "" # which clients have to know; the name of the release if empty
  waitForImport: false # true: serve no client until "stanchion import" has ended. It can stay true afterwards
  heap: 2g # all queues and caches have their full size; three nodes need at least 512m, a single node 192m, and five nodes 3g
  env: [] # more environment variables of the node, as in a pod
  securityContext: {} # of the containers, on top of a read-only root file system and no capabilities

  logging:
    debug: false
    trace: false
    format: text # or json: one object per line

  # To serve the clients of an existing NATS server instead of opening a port for them.
  nats:
    url: ""
    serviceRoleAuth: # log in with a token of the NATS operator
      enabled: false
      natsClusterName: ""
  tls:
    enabled: false
    secretName: "" # with ca.crt, tls.crt and tls.key
    settings: # the block "tls" in the block "streaming". Paths below /etc/nats/certs are the keys of the secret; "" leaves a setting out
      client_ca: /etc/nats/certs/ca.crt
      client_cert: /etc/nats/certs/tls.crt
      client_key: /etc/nats/certs/tls.key
  credentials: {} # secret: {name: nats-credentials, key: stanchion.creds}

  # The login of the streaming service, at that NATS server or at its own. It decides the account of the streaming clients.
  auth:
    enabled: false
    username: ""
    password: ""
    token: ""

store:
  # file, sql, or memory: the data ends with the pod. The nodes of a cluster then keep it in files, on a volume of the type emptyDir.
  type: file
  limits: {} # the block store_limits: {max_msgs: 10000, channels: {"orders.*": {max_age: 24h}}}
  config: "" # more lines for the block "streaming" of the configuration

  volume:
    # Without volumes, a deleted pod has to copy all data from the others. If a majority of the pods is deleted at once, all data is lost
    # for good. The same is true of the type "memory".
    enabled: true
    mount: /data/stan
    storageSize: 10Gi
    accessModes: ReadWriteOnce
    storageClass: ""
    persistentVolumeClaim:
      claimName: "" # an existing claim, instead of one for each pod. A fault tolerance group on files needs one with ReadWriteMany
  file:
    path: /data/stan/store
    options: {} # the block file_options

  # Fault tolerance: one active pod, and standbys on the same volume or database. With cluster.enabled: true, the pods form a cluster instead,
  # whose leader is shown as active.
  ft:
    group: ""

  # The release serves only the channels in limits.channels. Install a release for each partition, all with the same stan.clusterID and
  # stan.nats.url, or with links to each other.
  partitioning:
    enabled: false

  # The database of the type sql. Name it in one of three ways: source, secret, or the values db*, with which PostgreSQL must offer TLS.
  sql:
    driver: postgres # or mysql, which needs a jar in "drivers"
    source: "" # "host=db dbname=stan user=stan password=..."; Helm puts it into a secret
    secret: # an existing secret with the source
      name: ""
      key: source
    dbHost: ""
    dbPort: 0 # that of the driver if 0
    dbName: postgres
    dbUser: postgres
    dbPassword: ""
    keepCache: false # true: each pod keeps its copy of the database on a volume of its own, so that a new pod need not load all of it

  # A copy of the data in a database, for the type file. It is on if it has a source or a secret.
  sqlMirror:
    driver: postgres
    source: ""
    secret:
      name: ""
      key: source

  # A JDBC driver other than PostgreSQL's: from an image that has "cp", or from a volume.
  drivers:
    image: ""
    jar: "" # its path in that image
    volume: {} # as in a pod: {persistentVolumeClaim: {claimName: jdbc-drivers}}

  # Old messages in S3-compatible storage, as docs/reference/tiered-storage.md says. It is on if it has a url.
  tieredStorage:
    url: "" # s3://bucket/prefix
    localAge: "" # like 24h: older messages move
    localBytes: "" # like 1GB, for all channels and streams together
    gracePeriod: "" # how long a backup stays complete; 168h if empty
    config: "" # more lines for the block "tiered_storage"
    endpoint: "" # like https://s3.example.com, unless it is Amazon S3
    region: ""
    pathStyle: null # true with an endpoint, unless set
    credentialsSecretName: "" # with awsAccessKeyId, awsSecretKeyId and optionally awsDefaultRegion; not needed if serviceAccountName has a role
    caSecretName: "" # with ca.crt, for a private authority

  # Backups of a cluster, into a volume of their own or into a bucket.
  backup:
    enabled: false
    schedule: "0 * * * *"
    keep: 48
    storageSize: 20Gi
    s3Path: "" # s3://bucket/path: keep them there instead, below the name of the release
    test: false # true: download and open each backup in the bucket before older ones are deleted. Needs its size as ephemeral storage
    endpoint: "" # this and the next four are as in tieredStorage
    region: ""
    pathStyle: null
    credentialsSecretName: ""
    caSecretName: ""
    resources: {}

  cluster:
    enabled: null # false: a single node, or a fault tolerance group. Unless set, it is true without ft.group and the type sql
    # Name of a secret. Its key "secret" holds a long, random text that only the nodes know. Without a name, Helm makes this secret at the
    # first installation and keeps it. Set a name if Helm renders without access to the cluster (helm template, Argo CD): the text would
    # change each time. To change the text, delete all pods afterwards, because nodes with different texts refuse each other. Never do this
    # without volumes: it would delete all data.
    secretName: ""

# The NATS server in each node.
nats:
  limits: {} # maxConnections, maxSubscriptions, maxControlLine, maxPayload, maxPending, maxPings, writeDeadline, lameDuckDuration
  pingInterval: ""
  connectionRateLimit: 0 # new TLS connections of clients per second and node; 0 for no limit
  logging: {} # debug, trace, logtime
  jetstream: # streams share the volume of the channels. Not with stan.nats.url, the type sql or partitioning
    enabled: false
    domain: ""
    maxMemoryStore: "" # like 1GB; no limit if empty
    maxFileStore: ""
    deadLetters: [] # like [{stream: ORDERS, consumer: "billing*", to: "dead.>"}]
  mappings: {} # of the default account: {"old.>": "new.>", quotes: [{destination: quotes.v2, weight: 10}]}
  config: "" # more lines for the top level of the configuration
  tls: {} # secret: {name: nats-client-tls}, cert: tls.crt, key: tls.key; and ca: ca.crt if clients must present certificates
  # OCSP. Each of these, and ocspPeer in tls, is true, false, or has the keys of the setting ocsp, ocsp_cache or ocsp_peer.
  ocsp: null # like {mode: always}
  ocspCache: null # like {preserve_revoked: true}

# Users. The secret has the block "authorization { ... }" of the configuration.
# Limit a user to channels with: permissions { channels { publish: "orders.*", subscribe: "orders.*" } }
auth:
  enabled: false
  secret:
    name: ""
    key: authorization.conf
  # Instead of the secret: users, or accounts with their users, as in the configuration; noAuthUser; timeout, in seconds; and
  # authCallout: {issuer, account, auth_users, xkey, allowed_accounts}, for a service that decides the logins.
  basic: {}
  systemAccount: ""

# Links to other NATS servers. Helm puts URLs and passwords into a secret. In place of url, urls or password, "secret: {name, key}" names an
# existing secret. Each tls is like nats.tls.
leafnodes:
  enabled: false # accept leaf nodes at port 7422. They log in like clients
  loadBalancer: false # also at the load balancers, whose name is then advertised
  advertise: "" # host:port for other servers, with $(POD_NAME) if you like; the name of the pod if empty
  tls: {}
  # The hubs to dial: {url or urls, account, credentials: {secret: {name, key}}, tls, denyImports, denyExports, wsCompression, wsNoMasking}.
  # This tls uses only the files that it names.
  remotes: []
  config: "" # more lines for the block "leafnodes"
mqtt:
  enabled: false # accept MQTT clients at port 1883; needs nats.jetstream.enabled
  loadBalancer: false
  tls: {}
  config: "" # more lines for the block "mqtt"
websocket:
  enabled: false # accept clients at port 8080, and with leafnodes.enabled also leaf nodes
  loadBalancer: false
  advertise: "" # host:port of your ingress or load balancer; the address of the pod if empty
  tls: {}
  noTLS: false # in place of tls, behind a proxy that has TLS
  compression: false
  config: ""
gateway:
  enabled: false # be a cluster of a super-cluster, at port 7522
  name: ""
  loadBalancer: false
  advertise: ""
  authorization: {} # user and password, the same in all clusters
  tls: {}
  gateways: [] # the other clusters: {name, url or urls}
  rejectUnknownCluster: false
  config: ""
routes:
  enabled: false # be members of a cluster of nats-server, at port 6224
  name: "" # of that cluster
  advertise: ""
  authorization: {} # user and password, the same on all servers
  tls: {}
  urls: [] # of some of its servers, with the login: nats://user:password@nats-0.nats:6222
  config: ""

# A service for clients outside of Kubernetes.
loadBalancer:
  enabled: false
  # The host name that all clients are told, so that they can reconnect. With perPod it contains $(POD_NAME): "$(POD_NAME).nats.example.com".
  advertise: ""
  perPod: false # a load balancer for each pod, so that a client need not wait until a shared one has noticed a failure
  port: 4222
  annotations: {} # $(POD_NAME) is replaced here too, for example for ExternalDNS
  class: ""
  sourceRanges: [] # the only networks that may connect
  externalTrafficPolicy: Local # keeps the addresses of clients, which limits, logs and the network policy need

# TLS for clients, with a certificate that cert-manager issues and renews. The nodes use a renewed one without a restart.
certManager:
  enabled: false
  issuerRef:
    name: ""
    kind: Issuer
  internalNames: true # the names of the services and pods. A public authority refuses these
  dnsNames: [] # besides those and loadBalancer.advertise
  duration: 2160h
  renewBefore: 840h # before the nodes warn, which they do 30 days ahead

# Only nodes, backups and imports reach the ports between the nodes. The lists of sources are as "from" in a NetworkPolicy; empty is nobody.
networkPolicy:
  enabled: false
  clients: # besides those of the load balancer
    - namespaceSelector: {}
  monitoring: # add the namespace of Prometheus
    - podSelector: {}
  leafnodes: [] # the servers that may connect to these ports
  mqtt: []
  websocket: []
  gateway: []
  routes: []
  ingress: [] # more rules
  egress: [] # if there are rules, the nodes reach only what these allow, each other, and the DNS. Think of NATS, links, S3, database and account server

# Each node has the metrics itself. No other container is needed.
exporter:
  enabled: true # annotations with which Prometheus finds the pods
  serviceMonitor: # for the Prometheus operator
    enabled: false
    namespace: ""
    labels: {}
    annotations: {}
    interval: ""
    scrapeTimeout: ""
    path: /metrics
  prometheusRule: # the alerts of monitoring/alerts.yml. They cover all releases, so enable them in one only
    enabled: false
    namespace: ""
    labels: {}
    without: [] # names of alerts to leave out

nameOverride: ""
imagePullSecrets: []
serviceAccountName: ""
podAnnotations: {}

# The memory follows from stan.heap: twice that and 512 MB, but at most 1.5 GB more, as request and as limit.
# Set it here only if this is not enough.
resources:
  requests:
    cpu: 500m

securityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

# Never two nodes on the same machine. Turn it off to try a cluster on one machine.
onePodPerMachine: true
affinity: {} # instead of that
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []

# Whether clients can be sent to a node. A rolling update waits for it. Do not use /healthz here: when the disks are nearly full, it fails
# on all nodes, and consumers could not connect either. A node that waits for an import counts as ready, so that values can be changed meanwhile.
readinessProbe:
  httpGet:
    path: /readyz?allow-import-wait=true
    port: monitor
  periodSeconds: 5
  timeoutSeconds: 3
clusterReadinessProbe: # replaces it, if it has a probe
  enabled: false
  probe: {}

# Whether the process responds. Do not use /healthz here: a restart does not help a node that waits for others.
livenessProbe:
  enabled: true
  probe:
    httpGet:
      path: /livez
      port: monitor
    periodSeconds: 10
    timeoutSeconds: 5
    failureThreshold: 6
