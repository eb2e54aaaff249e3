/** Values that turn on every option of the chart. */

const podOptions = {
  resources: { limits: { memory: '4Gi' } },
  nodeSelector: { pool: 'kafka' },
  tolerations: [{ key: 'kafka', operator: 'Exists' }],
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'disk', operator: 'Exists' }] }] },
    },
  },
  topologySpreadConstraints: [
    { maxSkew: 1, topologyKey: 'zone', whenUnsatisfiable: 'DoNotSchedule', labelSelector: { matchLabels: { team: 'a' } } },
  ],
  priorityClassName: 'high',
  serviceAccountName: 'kafka',
  podLabels: { team: 'a' },
  podAnnotations: { note: 'yes' },
  env: [{ name: 'REGION', value: 'eu' }],
  volumes: [{ name: 'own', secret: { secretName: 'own' } }],
  volumeMounts: [{ name: 'own', mountPath: '/mnt/own' }],
};

export const everything: Readonly<Record<string, unknown>> = {
  image: 'registry.example/millrace:1',
  imagePullSecrets: ['pull'],
  clusterId: '4L6g3nShT-eMCtK--X86sw',
  config: { 'log.retention.hours': 72 },
  brokers: { ...podOptions, replicas: 4, rackLabel: 'topology.kubernetes.io/zone', storage: { size: '1Ti', className: 'fast' } },
  controllers: { ...podOptions, separate: true, replicas: 5, storage: { className: 'small' }, config: { 'millrace.log.json': true } },
  antiAffinity: 'required',
  tls: { secret: 'tls', clientAuth: 'required' },
  sasl: { nodeSecret: 'node', usersSecret: 'users' },
  acls: { enabled: true, superUsers: ['admin'] },
  external: {
    type: 'LoadBalancer',
    host: 'kafka-{id}.example',
    annotations: { name: 'kafka-{id}: "a"\n' },
    sourceRanges: ['192.0.2.0/24'],
  },
  registry: { ...podOptions, enabled: true, user: 'registry', config: { 'authentication.method': 'NONE' } },
  connect: { ...podOptions, enabled: true, user: 'connect', image: 'registry.example/connect:2' },
  console: {
    ...podOptions,
    enabled: true,
    user: 'console',
    usersSecret: 'people',
    openidSecret: 'openid',
    allowedHosts: ['a.example'],
    readOnly: true,
  },
  jobs: podOptions,
  apply: { file: { schemas: [{ subject: 'a', file: 'in/a.avsc' }] }, files: { 'in/a.avsc': '"string"' } },
  serviceMonitor: { enabled: true, labels: { release: 'prometheus' } },
};
