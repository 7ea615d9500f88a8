# Grades a class as an indexed job, with a pod for each share. Replace LAB and class-data: a volume that many pods can mount, with the
# output of 'labs handout' in course/ and the submissions in class/. User 1000 must be able to write to it. Make a secret for the seeds,
# and keep its file for appeals. Start the job, and wait until it is complete or has failed:
#   openssl rand -hex 32 > secret.txt
#   kubectl create secret generic labs-seed --from-file=secret.txt
#   kubectl apply -f kubernetes.yaml
#   until kubectl get job labs-batch -o jsonpath='{.status.conditions[?(@.status=="True")].type}' | grep -E 'Complete|Failed'; do sleep 30; done
# Then write the gradebook and the overview, in any pod with this image and both volumes. This also grades what a failed pod has left:
#   sh /data/course/lab batch LAB /data/class --out /data/results --resume --seed-secret /seed/secret.txt
apiVersion: batch/v1
kind: Job
metadata:
  name: labs-batch
spec:
  completionMode: Indexed
  completions: 8
  parallelism: 8
  backoffLimitPerIndex: 2
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        # Only some drivers give a shared volume to this group. With the others, change its owner yourself.
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        # A namespace with the security level 'restricted' starts no pod without this.
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: share
          image: mcr.microsoft.com/dotnet/sdk:10.0
          env:
            - name: SHARES
              value: "8"
            # The user has no home folder in the image.
            - name: HOME
              value: /tmp
          # Each pod installs the tool in its own copy of the course, and fails if it can't.
          # Indexes begin at 0, shares at 1. Status 1 means that points were lost, which is not an error. Status 3 means that the grader
          # failed for a student, whom the last command grades again.
          command: ["/bin/bash", "-c"]
          args:
            - >-
              cp -R /data/course /tmp/course && sh /tmp/course/lab --version || exit 3;
              sh /tmp/course/lab batch LAB /data/class --out /data/results --resume --seed-secret /seed/secret.txt
              --jobs 1 --shard $((JOB_COMPLETION_INDEX + 1))/$SHARES || [[ $? == [13] ]]
          resources:
            requests: { cpu: "1", memory: 1Gi }
            limits: { cpu: "1", memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            runAsNonRoot: true
            runAsUser: 1000
            runAsGroup: 1000
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: seed, mountPath: /seed, readOnly: true }
      volumes:
        - name: data
          persistentVolumeClaim: { claimName: class-data }
        - name: seed
          secret: { secretName: labs-seed }
