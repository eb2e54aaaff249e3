{{- /* Refuses values that contradict each other, or that would have no effect. values.schema.json checks names and types. */}}
{{- $name := include "millrace.name" . }}
{{- with .Values }}
{{- if eq (toString .enabled) "false" }}
{{- fail "enabled=false has an effect only as the condition of this dependency in the Chart.yaml of a parent chart" }}
{{- end }}
{{- with .apply }}
{{- if and .files (not .file) }}
{{- fail "apply.files needs apply.file, which refers to them" }}
{{- end }}
{{- end }}
{{- if not .image }}
{{- fail "image is missing: expected the image that you have built from the Dockerfile, such as registry.example/millrace:1" }}
{{- end }}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,40}$" $name) }}
{{- fail (printf "the name %s does not fit Services and pods: expected a letter and at most 40 more letters, digits or hyphens. Set nameOverride" $name) }}
{{- end }}

{{- $brokers := int .brokers.replicas }}
{{- if gt (int .replicationFactor) $brokers }}
{{- fail (printf "replicationFactor=%d needs as many brokers, but brokers.replicas=%d" (int .replicationFactor) $brokers) }}
{{- end }}
{{- if gt (int .minInSyncReplicas) (int .replicationFactor) }}
{{- fail (printf "minInSyncReplicas=%d: expected at most replicationFactor=%d" (int .minInSyncReplicas) (int .replicationFactor)) }}
{{- end }}
{{- if not .controllers.separate }}
{{- if gt (int .controllers.replicas) $brokers }}
{{- fail (printf "controllers.replicas=%d needs as many brokers, but brokers.replicas=%d. Lower it, or set controllers.separate" (int .controllers.replicas) $brokers) }}
{{- end }}
{{- range $option, $_ := omit .controllers "replicas" "separate" }}
{{- fail (printf "controllers.%s needs controllers.separate=true. Otherwise the controllers run in the pods of the brokers" $option) }}
{{- end }}
{{- end }}
{{- if not .brokers.storage.size }}
{{- fail "brokers.storage.size is missing: expected a size such as 100Gi" }}
{{- end }}

{{- if and (eq .tls.clientAuth "required") (not .tls.secret) }}
{{- fail "tls.clientAuth=required needs tls.secret" }}
{{- end }}
{{- if ne (empty .sasl.nodeSecret) (empty .sasl.usersSecret) }}
{{- fail "sasl.nodeSecret and sasl.usersSecret need each other: set both, or neither" }}
{{- end }}
{{- if and .sasl.nodeSecret (eq .sasl.nodeSecret .sasl.usersSecret) }}
{{- fail "sasl.nodeSecret and sasl.usersSecret are the same Secret: expected two, because each key of the second one is a user" }}
{{- end }}
{{- if and (not .sasl.nodeSecret) (ne .sasl.mechanism "SCRAM-SHA-512") }}
{{- fail "sasl.mechanism needs sasl.nodeSecret and sasl.usersSecret" }}
{{- end }}
{{- if and .acls.enabled (not .sasl.nodeSecret) }}
{{- fail "acls.enabled needs authentication: set sasl.nodeSecret and sasl.usersSecret" }}
{{- end }}
{{- if and .acls.superUsers (not .acls.enabled) }}
{{- fail "acls.superUsers needs acls.enabled=true. Without it every user may do everything" }}
{{- end }}

{{- $external := .external }}
{{- range $option, $types := dict "host" "LoadBalancer or NodePort" "annotations" "LoadBalancer or NodePort" "allowAnonymous" "LoadBalancer or NodePort" "nodePort" "NodePort" "sourceRanges" "LoadBalancer" }}
{{- if and (get $external $option) (not (has $external.type (splitList " or " $types))) }}
{{- fail (printf "external.%s needs external.type=%s" $option $types) }}
{{- end }}
{{- end }}
{{- if and (eq .external.type "LoadBalancer") (not (contains "{id}" .external.host)) }}
{{- fail (printf "external.host=%s: expected a name with {id}, such as kafka-{id}.example.com, because each broker has its own load balancer" .external.host) }}
{{- end }}
{{- if and (eq .external.type "NodePort") (not .external.nodePort) }}
{{- fail "external.type=NodePort needs external.nodePort, the first of the ports" }}
{{- end }}
{{- if and .external.type (not (or .sasl.nodeSecret (eq .tls.clientAuth "required") .external.allowAnonymous)) }}
{{- fail "external.type opens the cluster to everybody who reaches it: set sasl, tls.clientAuth=required, or external.allowAnonymous=true" }}
{{- end }}

{{- range $component := list "registry" "connect" "console" }}
{{- $own := get $.Values $component }}
{{- if and $own.enabled $.Values.sasl.nodeSecret (not $own.user) }}
{{- fail (printf "%s.user is missing: expected its key in the Secret %s" $component $.Values.sasl.usersSecret) }}
{{- end }}
{{- if and $own.user (not $.Values.sasl.nodeSecret) }}
{{- fail (printf "%s.user needs sasl.nodeSecret and sasl.usersSecret" $component) }}
{{- end }}
{{- end }}
{{- if and .registry.enabled .acls.enabled (not (get .registry.config "authentication.method")) }}
{{- fail "registry.config needs authentication.method with acls.enabled, because every pod can reach the registry and delete schemas: set BASIC or BEARER, or NONE to allow that" }}
{{- end }}
{{- if and .console.enabled (not (or .console.usersSecret .console.openidSecret)) }}
{{- fail "console.enabled needs console.usersSecret or console.openidSecret, because every pod can reach the console" }}
{{- end }}

{{- /* The settings that the chart owns, as patterns, with the values that control them. */}}
{{- $ofNodes := dict
  "node\\.id|broker\\.id|process\\.roles|controller\\.listener\\.names|controller\\.quorum\\.(voters|bootstrap\\.servers|auto\\.join\\.enable)" "brokers and controllers"
  "(advertised\\.)?listeners|listener\\.security\\.protocol\\.map|inter\\.broker\\.listener\\.name|security\\.inter\\.broker\\.protocol" "tls, sasl and external"
  "log\\.dirs?|metadata\\.log\\.dir" "storage"
  "metrics\\.(port|host)" "serviceMonitor"
  "broker\\.rack" "brokers.rackLabel"
  "default\\.replication\\.factor" "replicationFactor"
  "min\\.insync\\.replicas" "minInSyncReplicas"
  "ssl\\.((key|trust)store\\..*|client\\.auth)" "tls"
  "sasl\\.(enabled\\.mechanisms|mechanism\\..*)|listener\\.name\\.(internal|controller)\\..*sasl\\..*" "sasl"
  "authorizer\\.class\\.name|super\\.users" "acls"
}}
{{- $ofClients := "(kafkastore\\.)?(bootstrap\\.servers|security\\.protocol|sasl\\.(mechanism|jaas\\.config))" }}
{{- $ofServices := dict $ofClients "tls and sasl" "listeners|host\\.name|rest\\.advertised\\..*|metrics\\.port" "the Service that it makes" }}
{{- range $place := list (list "config" .config $ofNodes) (list "brokers.config" .brokers.config $ofNodes) (list "controllers.config" .controllers.config $ofNodes) (list "registry.config" .registry.config $ofServices) (list "connect.config" .connect.config $ofServices) }}
{{- range $setting, $_ := index $place 1 }}
{{- range $pattern, $source := index $place 2 }}
{{- if regexMatch (printf "^(%s)$" $pattern) $setting }}
{{- fail (printf "%s has %s, which the chart sets from %s. Remove it" (first $place) $setting $source) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- range $component := list "brokers" "controllers" "registry" "connect" "console" "jobs" }}
{{- $own := get $.Values $component }}
{{- range $own.env }}
{{- /* The Jobs would drain the further processes, and then wait for ever until those stop. */}}
{{- if eq (toString .name) "MILLRACE_PROCESSES" }}
{{- fail (printf "%s.env has MILLRACE_PROCESSES, but a pod runs one process. Raise brokers.replicas instead" $component) }}
{{- end }}
{{- if and (regexMatch "^(KAFKA_|SCHEMA_REGISTRY_|(POD_NAME|POD_IP|HOST_IP|RACK)$)" (toString .name)) (ne .name "KAFKA_OPTS") (not (and (eq $component "jobs") (regexMatch "^SCHEMA_REGISTRY_(URL|TOKEN)$|PASSWORD$" .name))) }}
{{- fail (printf "%s.env has %s, which would override the settings of the chart. Use config, or another name" $component .name) }}
{{- end }}
{{- end }}
{{- range $label, $_ := $own.podLabels }}
{{- if regexMatch "^(app\\.kubernetes\\.io/(name|instance|component)|millrace/node)$" $label }}
{{- fail (printf "%s.podLabels has %s, by which the chart finds its pods. Remove it" $component $label) }}
{{- end }}
{{- end }}
{{- end }}
{{- range $component := list "brokers" "controllers" }}
{{- if and (eq $.Values.antiAffinity "required") (dig "affinity" "podAntiAffinity" nil (get $.Values $component)) }}
{{- fail (printf "%s.affinity.podAntiAffinity replaces antiAffinity=required: set only one of them" $component) }}
{{- end }}
{{- end }}
{{- end }}
