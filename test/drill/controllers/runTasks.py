"""Runs one KubernetesPodOperator for each task in the JSON argument, all at once.

This file replaces Airflow's scheduler and database. The operator creates, watches and judges its Pod.
"""

import json
import os
import sys
import traceback
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

from airflow.providers.cncf.kubernetes.operators.pod import KubernetesPodOperator
from kubernetes.client import V1ResourceRequirements


def operator_for(cpus, **settings):
    return KubernetesPodOperator(
        namespace="data",
        image="registry.example/app:1",
        container_resources=V1ResourceRequirements(requests={"cpu": str(cpus), "memory": "256Mi"}),
        kubernetes_conn_id=None,
        in_cluster=False,
        config_file=os.environ["KUBECONFIG"],
        get_logs=False,  # Simulated nodes have no logs.
        **settings,
    )


def run(task):
    instance = SimpleNamespace(
        dag_id="drill", task_id=task.task_id, map_index=-1, try_number=1, xcom_push=lambda **_: None
    )
    try:
        task.execute({"ti": instance, "task_instance": instance, "run_id": "drill", "dag": None})
        result = "succeeded"
    except Exception as error:
        traceback.print_exc()
        result = f"failed: {error.__context__ or error!r}"[:200]
    os.write(1, f"\nRESULT {task.task_id} {result}\n".encode())


tasks = [operator_for(**task) for task in json.loads(sys.argv[1])]
with ThreadPoolExecutor(len(tasks)) as pool:
    list(pool.map(run, tasks))
