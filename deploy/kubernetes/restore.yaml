# Makes the data of the first node from the latest backup, as docs/tasks.md says. Here the release is called "orders". Write your names, your image
# and the size of the volume into this file. If the chart has users, the volume "auth" must name their secret (auth.secret.name).
# With store.sqlMirror.secret, add the variable SQL_MIRROR_SOURCE from that secret. Do the same for each existing secret with the URLs or the
# password of a link: the stateful set shows the names of their variables.
# With store.backup.s3Path, remove the volume "backups" and its mount. Replace /backup with the URL and the options --s3-* of the cron job, and
# copy its variables AWS_*, its service account and its volume "s3-ca".
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-orders-0 # the name that the pod of the node looks for
  labels:
    app: orders
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 10Gi
---
apiVersion: v1
kind: Pod
metadata:
  name: orders-restore
spec:
  restartPolicy: Never
  securityContext:
    runAsUser: 1000
    runAsGroup: 1000
    fsGroup: 1000
  containers:
    - name: restore
      image: stanchion:0.1.0
      args:
        - restore
        - /backup
        - --config=/etc/stanchion/config/stanchion.conf
        - --cluster_node_id=orders-0
      envFrom:
        - secretRef:
            name: orders-variables # passwords that the chart has in its values
            optional: true
      env:
        - name: CLUSTER_SECRET
          valueFrom:
            secretKeyRef:
              name: orders-cluster
              key: secret
      volumeMounts:
        - name: data
          mountPath: /data/stan
        - name: backups
          mountPath: /backup
        - name: config
          mountPath: /etc/stanchion/config
        - name: auth
          mountPath: /etc/stanchion/auth
  volumes:
    - name: data
      persistentVolumeClaim:
        claimName: data-orders-0
    - name: backups
      persistentVolumeClaim:
        claimName: orders-backups
    - name: config
      configMap:
        name: orders-config
    - name: auth
      secret:
        secretName: orders-users
        optional: true
