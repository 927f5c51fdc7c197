# Takes a backup of the cluster every hour, as docs/tasks.md says. Here the release is called "orders" and has three nodes. Write your names, your
# image and the size of the volume into this file. The job needs only the secret of the cluster, and none for users or certificates.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: orders-backups
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 20Gi
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: orders-backup
spec:
  schedule: "0 * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        metadata:
          labels:
            stanchion.io/admin-of: orders # for the network policy of the chart
        spec:
          restartPolicy: Never
          securityContext:
            runAsUser: 1000
            runAsGroup: 1000
            fsGroup: 1000
          containers:
            - name: backup
              image: stanchion:0.1.0
              args:
                - backup
                - /backup
                - --keep=48
                - --peer=orders-0.orders-nodes:6222,orders-1.orders-nodes:6222,orders-2.orders-nodes:6222
                - --config=/etc/stanchion/config/stanchion.conf
              env:
                - name: CLUSTER_SECRET
                  valueFrom:
                    secretKeyRef:
                      name: orders-cluster
                      key: secret
              volumeMounts:
                - name: backups
                  mountPath: /backup
                - name: config
                  mountPath: /etc/stanchion/config
          volumes:
            - name: backups
              persistentVolumeClaim:
                claimName: orders-backups
            - name: config
              configMap:
                name: orders-config
