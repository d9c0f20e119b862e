"""Stands in for scheduler, kubelet, DNS and kube-proxy, as far as the chart's pods need them."""
import base64
import contextlib
import json
import os
import signal
import ssl
import time
import traceback
import urllib.error
import urllib.request

from kubernetes import ZONES
from machines import GATEWAY, Container, Host, forward, make_volume, open_log, publish
from steps import attempt, in_background

DOMAIN = "logs.svc.cluster.local"

# As in a real cluster, a pod's name keeps its old address for a while after the new pod has started.
DNS_DELAY_SECONDS = 2

# The kubelet's probes check no certificate.
PROBE_TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
PROBE_TLS.check_hostname, PROBE_TLS.verify_mode = False, ssl.CERT_NONE


class Kubelet:
    def __init__(self, api):
        self.api = api
        self.pods = {}
        # The names of pods whose containers do not start.
        self.held = set()
        self.before_sigterm = lambda pod: None
        self.node_ports = set()
        self.services = set()
        publish({"kubernetes.default.svc.cluster.local": GATEWAY})
        in_background(self.guarded, self.watch)

    @staticmethod
    def guarded(action):
        try:
            action()
        except BaseException:
            traceback.print_exc()
            os._exit(1)

    def watch(self):
        while True:
            for document in self.api.get("pods")["items"]:
                name, uid = document["metadata"]["name"], document["metadata"]["uid"]
                if name in self.pods and self.pods[name].uid == uid:
                    self.pods[name].is_deleted = "deletionTimestamp" in document["metadata"]
                elif name not in self.held:
                    self.pods[name] = Pod(self, document)
                    in_background(self.guarded, self.pods[name].live)
            services = {one["metadata"]["name"]: one["spec"] for one in self.api.get("services")["items"]}
            publish({f"{name}.{DOMAIN}": None for name in self.services - set(services)})
            self.services = set(services)
            for name, service in services.items():
                self.route(name, service)
            time.sleep(0.5)

    def crash(self, name):
        """Kills a pod's container, which stays down while its name is in `held`."""
        self.held.add(name)
        self.pods[name].kill()

    def route(self, name, service):
        def selected():
            return [pod for pod in list(self.pods.values()) if service["selector"].items() <= pod.labels.items()
                    and (pod.is_ready or service.get("publishNotReadyAddresses"))]

        publish({f"{name}.{DOMAIN}": next((pod.host.address for pod in selected()), None)})
        for port in service["ports"]:
            if port.get("nodePort") and port["nodePort"] not in self.node_ports:
                self.node_ports.add(port["nodePort"])
                forward(GATEWAY, port["nodePort"], lambda target=port["targetPort"]: next(
                    ((pod.host.address, pod.port(target)) for pod in selected()), None))


class Pod:
    def __init__(self, kubelet, document):
        self.kubelet, self.api, self.spec = kubelet, kubelet.api, document["spec"]
        self.name, self.uid, self.labels = (document["metadata"][key] for key in ("name", "uid", "labels"))
        self.main = self.spec["containers"][0]
        self.node = ZONES[int(self.labels.get("apps.kubernetes.io/pod-index", 0)) % len(ZONES)]
        self.host = Host()
        self.container = None
        self.is_ready = self.is_deleted = self.is_killed = self.has_started = self.is_gone = False
        self.reported = None

    def live(self):
        self.api.post(f"pods/{self.name}/binding", {"metadata": {"name": self.name}, "target": {"name": self.node}})
        for container in self.spec.get("initContainers", []):
            started = self.start(container)
            assert started.process.wait() == 0, started.log()
        self.container = self.start(self.main)
        if self.spec["restartPolicy"] == "Never":
            phase = "Succeeded" if self.container.process.wait() == 0 else "Failed"
            self.api.must("PATCH", f"pods/{self.name}/status", {"status": {"phase": phase}})
            return
        time.sleep(DNS_DELAY_SECONDS)
        publish({f"{self.spec['hostname']}.{self.spec['subdomain']}.{DOMAIN}": self.host.address})
        while not self.is_deleted:
            if not self.is_killed:
                self.watch()
            elif self.name not in self.kubelet.held and not self.container.is_running():
                self.container, self.is_killed = self.start(self.main), False
            time.sleep(0.5)
        self.is_ready = False
        if not self.is_killed:
            self.terminate()
        self.host.unplug()
        self.api.must("DELETE", f"pods/{self.name}", {"gracePeriodSeconds": 0})
        self.is_gone = True

    def watch(self):
        """Probes one container. As in the kubelet, the other probes wait for the startup probe."""
        self.has_started, failures = False, 0
        while not self.is_deleted and not self.is_killed:
            assert self.container.is_running() or self.is_killed, f"{self.name} exited:\n{self.container.log()[-2000:]}"
            self.has_started = self.has_started or self.probe("startupProbe")
            failures = failures + 1 if self.has_started and not self.probe("livenessProbe") else 0
            if failures == self.main["livenessProbe"]["failureThreshold"]:
                self.kill()
            self.report(self.has_started and not failures and self.probe("readinessProbe"))
            time.sleep(0.5)
        if self.is_killed:
            self.has_started = False
            self.report(False)

    def kill(self):
        self.is_killed = True
        self.container.stop(signal.SIGKILL)

    def terminate(self):
        # An old pod sees the new ConfigMap, and keeps its files when that is deleted.
        with contextlib.suppress(AssertionError):
            self.mount("config")
        hook = attempt(*self.container.inside(*self.main["lifecycle"]["preStop"]["exec"]["command"]),
                       timeout=self.spec["terminationGracePeriodSeconds"])
        with open_log(self.name) as log:
            log.write(hook.stdout + hook.stderr)
        # The hook is killed when its container ends.
        assert hook.returncode in (0, -signal.SIGKILL), (
            f"the preStop hook of {self.name} ended with {hook.returncode}:\n{hook.stdout}{hook.stderr}")
        if hook.returncode == 0:
            self.kubelet.before_sigterm(self)
            self.container.stop()
        assert self.container.process.wait() == 0, self.container.log()[-2000:]

    def port(self, name):
        return next(port["containerPort"] for port in self.main["ports"] if port["name"] == name)

    def probe(self, kind):
        return self.answers(**self.main[kind]["httpGet"], seconds=self.main[kind]["timeoutSeconds"])

    def answers(self, path, port="http", scheme="HTTP", seconds=30):
        try:
            url = f"{scheme.lower()}://{self.host.address}:{self.port(port)}{path}"
            with urllib.request.urlopen(url, timeout=seconds, context=PROBE_TLS):
                return True
        except OSError:
            return False

    def failed_checks(self):
        try:
            with urllib.request.urlopen(f"http://{self.host.address}:{self.port('http')}/health", timeout=30):
                return set()
        except urllib.error.HTTPError as answer:
            return {check["name"] for check in json.load(answer)["checks"] if check["status"] == "failed"}

    def report(self, is_ready):
        if is_ready != self.reported:
            self.api.must("PATCH", f"pods/{self.name}/status", {"status": {"phase": "Running", "conditions": [{
                "type": "Ready", "status": str(is_ready),
                "lastTransitionTime": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())}]}})
            self.is_ready = self.reported = is_ready

    def start(self, container):
        security = self.spec["securityContext"]
        return Container(
            self.name, self.host, command=container["command"], environment=self.environment(container),
            mounts={mount["mountPath"]: self.mount(mount["name"]) for mount in container["volumeMounts"]},
            user=(security["runAsUser"], security["runAsGroup"]),
            executable=os.environ.get("OLDER_SERVER") if container["image"].endswith(":older") else None,
            is_read_only=container["securityContext"]["readOnlyRootFilesystem"])

    def environment(self, container):
        fields = {"metadata.name": self.name, "spec.nodeName": self.node, "status.hostIP": GATEWAY}
        variables = {"KUBERNETES_SERVICE_HOST": GATEWAY, "KUBERNETES_SERVICE_PORT": 443}
        for source in container.get("envFrom", []):
            variables |= self.api.get(f"configmaps/{source['configMapRef']['name']}")["data"]
        for variable in container["env"]:
            source = variable.get("valueFrom")
            variables[variable["name"]] = fields[source["fieldRef"]["fieldPath"]] if source else variable["value"]
        return variables

    def mount(self, name):
        """Makes a volume, or brings its files up to date."""
        volume = next(volume for volume in self.spec["volumes"] if volume["name"] == name)
        claim = volume.get("persistentVolumeClaim", {}).get("claimName")
        folder = make_volume(claim or f"{self.uid}-{name}", owner=0, group=self.spec["securityContext"]["fsGroup"])
        files = {}
        for source in volume.get("projected", {}).get("sources", [volume]):
            files |= self.files_of(source)
        if files:
            # Kubernetes replaces all files at once, by turning the link ..data to another folder.
            version = folder / f"..{time.time_ns()}"
            version.mkdir()
            for file, text in files.items():
                (version / file).write_text(text)
                if not (folder / file).is_symlink():
                    (folder / file).symlink_to(f"..data/{file}")
            (folder / "..new").symlink_to(version.name)
            (folder / "..new").replace(folder / "..data")
        return folder

    def files_of(self, source):
        if "configMap" in source:
            return self.api.get(f"configmaps/{source['configMap']['name']}")["data"]
        if "secret" in source:
            data = self.api.get(f"secrets/{source['secret']['secretName']}")["data"]
            items = source["secret"].get("items") or [{"key": key, "path": key} for key in data]
            return {item["path"]: base64.b64decode(data[item["key"]]).decode() for item in items}
        if "serviceAccountToken" in source:
            answer = self.api.post(f"serviceaccounts/{self.spec['serviceAccountName']}/token", {"spec": {}})
            return {source["serviceAccountToken"]["path"]: answer["status"]["token"]}
        return {}
