"""Runs each shell command as a task. Usage: framework.py URL COMMAND..."""

import http.client
import json
import os
import sys
import time
import urllib.request
import uuid
from pathlib import Path

NEEDS = {"cpus": 0.1, "mem": 32}
RESOURCES = [{"name": n, "type": "SCALAR", "scalar": {"value": v}} for n, v in NEEDS.items()]
ALIVE = {"TASK_STAGING", "TASK_STARTING", "TASK_RUNNING", "TASK_KILLING", "TASK_UNREACHABLE"}
RESULTS = {"TASK_FINISHED", "TASK_FAILED", "TASK_ERROR"}
INFO = {
    "user": "nobody",
    "name": "python",
    "failover_timeout": 300,
    "capabilities": [{"type": "PARTITION_AWARE"}],
}


class FollowLeader(urllib.request.HTTPRedirectHandler):
    """A standby answers 307, which urllib does not follow for a POST."""

    def redirect_request(self, request, fp, code, message, headers, url):
        return urllib.request.Request(url, request.data, request.headers)


class Framework:
    def __init__(self, url, commands):
        self.url = url + "/api/v1/scheduler"
        self.opener = urllib.request.build_opener(FollowLeader)
        self.id = self.stream_id = None
        self.waiting = list(commands)
        self.launched = {}  # commands by task id
        self.failures = 0

    def post(self, kind, body):
        call = {"type": kind}
        headers = {"Content-Type": "application/json", "Accept": "application/json"}
        if body is not None:
            call[kind.lower()] = body
        if self.id:
            call["framework_id"] = self.id
        if kind != "SUBSCRIBE":
            headers["Mesos-Stream-Id"] = self.stream_id
        if token_file := os.environ.get("TOKEN_FILE"):
            headers["Authorization"] = "Bearer " + Path(token_file).read_text().strip()
        request = urllib.request.Request(self.url, json.dumps(call).encode(), headers)
        return self.opener.open(request, timeout=25)

    def call(self, kind, body=None):
        self.post(kind, body).close()

    def run(self):
        """After any failed call it subscribes again, which invalidates the old stream's calls."""
        while True:
            try:
                return self.follow_stream()
            except (OSError, ValueError, http.client.HTTPException) as error:
                if self.id is None and getattr(error, "code", 0) in (400, 401, 403, 404):
                    sys.exit(f"{error}: {error.read().decode()}")
                print(f"disconnected: {error}", file=sys.stderr)
                time.sleep(1)

    def follow_stream(self):
        info = {**INFO, "id": self.id} if self.id else INFO
        with self.post("SUBSCRIBE", {"framework_info": info}) as stream:
            self.stream_id = stream.headers["Mesos-Stream-Id"]
            while self.waiting or self.launched:
                # Each event is its length, a line feed and the JSON.
                self.on_event(json.loads(stream.read(int(stream.readline()))))
            self.call("TEARDOWN")

    def on_event(self, event):
        kind = event["type"]
        if kind == "ERROR":
            sys.exit(event["error"]["message"])
        if kind == "SUBSCRIBED":
            self.id = event["subscribed"]["framework_id"]
        if kind == "OFFERS":
            for offer in event["offers"]["offers"]:
                self.on_offer(offer)
        if kind == "UPDATE":
            self.on_update(event["update"]["status"])
        if kind in ("SUBSCRIBED", "HEARTBEAT"):
            # A request expires, and a new leader does not answer for unknown tasks at first.
            self.call("REQUEST", {"requests": [{"resources": RESOURCES} for _ in self.waiting[:1000]]})
            self.call("RECONCILE", {"tasks": [{"task_id": {"value": t}} for t in self.launched]})

    def on_offer(self, offer):
        free = dict.fromkeys(NEEDS, 0)
        for resource in offer["resources"]:
            if resource["name"] in free:
                free[resource["name"]] += resource["scalar"]["value"]
        room = min(round(free[name] * 1000) // round(NEEDS[name] * 1000) for name in NEEDS)
        tasks = []
        while self.waiting and len(tasks) < room:
            task_id = uuid.uuid4().hex
            self.launched[task_id] = self.waiting.pop(0)
            tasks.append({
                "name": "command",
                "task_id": {"value": task_id},
                "agent_id": offer["agent_id"],
                "resources": RESOURCES,
                "command": {"value": self.launched[task_id]},
            })
        if tasks:
            launch = {"type": "LAUNCH", "launch": {"task_infos": tasks}}
            self.call("ACCEPT", {"offer_ids": [offer["id"]], "operations": [launch]})
        else:
            self.call("DECLINE", {"offer_ids": [offer["id"]]})
        if not self.waiting:
            self.call("SUPPRESS", {})

    def on_update(self, status):
        task_id, state = status["task_id"]["value"], status["state"]
        if task_id in self.launched and state not in ALIVE:
            command = self.launched.pop(task_id)
            print(f"{command}: {state} {status.get('message', '')}", flush=True)
            if state in RESULTS:
                self.failures += state != "TASK_FINISHED"
            else:
                self.waiting.append(command)
                time.sleep(1)  # The next launch may be dropped too.
                self.call("REVIVE", {})
        if "uuid" in status:
            self.call("ACKNOWLEDGE", {key: status[key] for key in ("agent_id", "task_id", "uuid")})


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    framework = Framework(sys.argv[1], sys.argv[2:])
    framework.run()
    sys.exit(1 if framework.failures else 0)
