# ONE node of a quorum. Run the others elsewhere: whoever administers this cluster controls every node in it.
# docs/start/containers.md has the steps. Change the lines that are marked CHANGE.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorate-node
spec:
  replicas: 1  # a second pod would be another node, with another identity
  serviceName: quorate-node
  selector:
    matchLabels: {app.kubernetes.io/name: quorate-node}
  template:
    metadata:
      labels: {app.kubernetes.io/name: quorate-node}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 64000  # on OpenShift, remove this line
        fsGroupChangePolicy: OnRootMismatch  # or each start would open the node's files to the group
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: init
          image: &image registry.corp.example/quorate:0.5.0  # CHANGE
          command:
            - quorate-node
            - init
            - /var/lib/quorate/node
            - --if-missing
            - --name=alpha  # CHANGE
            - --quorum=acme  # CHANGE
            - --operator=ops-alpha  # CHANGE
            - --address=alpha.example:7201  # CHANGE: the name of the Service's address
            - --usual-profiles=corp.example  # CHANGE
            - --custody=file  # CHANGE for an HSM: --custody=pkcs11 and --uri=pkcs11:...
            - --pin-file=/etc/quorate/secret/pin
            - --listen=0.0.0.0:7201
            - --web=0.0.0.0:9201
            - --operator-key=/etc/quorate/cards/operator.pub
            - --admin=/etc/quorate/cards/admin.card
            - --timer=/etc/quorate/cards/timer.card
          securityContext: &restricted
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources: &resources
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 2Gi}
          volumeMounts: &mounts
            - {name: data, mountPath: /var/lib/quorate}
            - {name: pin, mountPath: /etc/quorate/secret, readOnly: true}
            - {name: cards, mountPath: /etc/quorate/cards, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      containers:
        - name: node
          image: *image
          command: [quorate-node, run, /var/lib/quorate/node, --wait, forever]
          ports:
            - {name: node, containerPort: 7201}
            - {name: web, containerPort: 9201}
          readinessProbe:
            httpGet: {path: /ready, port: web}
            periodSeconds: 5
          livenessProbe:
            httpGet: {path: /live, port: web}
            timeoutSeconds: 5
            periodSeconds: 30
            failureThreshold: 20  # a node answers nothing while it migrates its database
          securityContext: *restricted
          resources: *resources
          volumeMounts: *mounts
      volumes:
        - name: pin
          secret: {secretName: quorate-node-pin, defaultMode: 0440}
        - name: cards
          configMap: {name: quorate-node-cards}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
---
# Clients and the node authenticate each other by TLS, so the balancer must pass TCP through. The status page stays inside.
apiVersion: v1
kind: Service
metadata:
  name: quorate-node
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local  # the node limits strangers by their addresses
  publishNotReadyAddresses: true  # a node that can't sign must still tell why, and be repaired
  selector: {app.kubernetes.io/name: quorate-node}
  ports:
    - {name: node, port: 7201, targetPort: node}
