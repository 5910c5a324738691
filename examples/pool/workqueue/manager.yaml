# A Work Queue manager at workqueue:9123. It runs the shell command in each file /tmp/in/NAME as a task, and writes the output to /tmp/out/NAME.
# There is no authentication. The manager has no project name, so it does not report to the public catalog server.
apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata: {name: workqueue}
spec:
  role: "*"
  tier: production
  discovery: {enabled: true}
  template:
    image: mezzo.local/cctools:7.16.4
    command: [python3, -u, -c]
    args:
      - |
        import pathlib, time
        from ndcctools import work_queue

        inbox, outbox = pathlib.Path("/tmp/in"), pathlib.Path("/tmp/out")
        inbox.mkdir()
        outbox.mkdir()
        queue = work_queue.WorkQueue(9123)
        while True:
            for file in sorted(inbox.iterdir()):
                if command := file.read_text():
                    task = work_queue.Task(command)
                    task.specify_tag(file.name)
                    queue.submit(task)
                    file.unlink()
            # The manager answers probes only inside wait, so it also waits on an empty queue.
            if task := queue.wait(1):
                (outbox / task.tag).write_text(task.output or "")
                print(f"task={task.tag} status={task.return_status} worker={task.hostname} dispatched={queue.stats.tasks_dispatched}")
            else:
                time.sleep(0.1)
    env: [{name: CATALOG_HOST, value: 127.0.0.1}]
    ports: [{name: queue, containerPort: 9123}]
    resources: {cpus: 500m, mem: 128Mi}
    killGraceSeconds: 1
