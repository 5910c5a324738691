# Workers for the manager in manager.yaml. This file is for examples/pool/main.ts, not for kubectl.
name: workqueue
probe: workqueue
maxWorkers: 4
workPerWorker: 1 # a task that declares no resources takes a whole worker
idleSeconds: 15
worker:
  image: mezzo.local/cctools:7.16.4
  resources: {cpus: 0.5, mem: 128}
  command: exec work_queue_worker --cores=1 --memory=100 --disk=100 --max-backoff=4 workqueue 9123
