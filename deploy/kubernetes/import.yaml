# Moves the messages of the chart "stan" into a new cluster, as docs/tasks.md says. Here the old release is called "stan" and the new one
# "orders". Write your names, your image and the paths of the old server into this file.
apiVersion: v1
kind: Pod
metadata:
  name: stanchion-import
  labels:
    stanchion.io/admin-of: orders # for the network policy of the chart
spec:
  restartPolicy: Never
  containers:
    - name: import
      image: stanchion:0.1.0
      args:
        - import
        - /old/0/store
        # Only for an old cluster, which needs the volumes of a majority of its nodes. Otherwise remove these two lines and the volume old-1.
        - /old/1/store
        - --raft-log=/old/0/log,/old/1/log
        - --old-limits=default # or the store limits of the old release, as in max_msgs=1000,max_age=24h
        - --peer=orders-0.orders-nodes:6222
        - --config=/etc/stanchion/stanchion.conf
      env:
        - name: CLUSTER_SECRET
          valueFrom:
            secretKeyRef:
              name: orders-cluster
              key: secret
      securityContext:
        runAsUser: 0 # the old server ran as root, and its Raft log is for its own user only
      volumeMounts:
        - name: old-0
          mountPath: /old/0
          readOnly: true
        - name: old-1
          mountPath: /old/1
          readOnly: true
        - name: config
          mountPath: /etc/stanchion
  volumes:
    - name: old-0
      persistentVolumeClaim:
        claimName: stan-pvc-stan-0
    - name: old-1
      persistentVolumeClaim:
        claimName: stan-pvc-stan-1
    - name: config
      configMap:
        name: orders-config
