"""A real API server and controller manager on the loopback address of the check's own network."""
import json
import os
import ssl
import subprocess
import urllib.error
import urllib.request

from machines import GATEWAY, SCRATCH, forward, open_log
from steps import run, until

CONTROLLERS = ("statefulset,disruption,garbagecollector,namespace,serviceaccount,"
               "root-ca-certificate-publisher-controller")
ZONES = ["zone-a", "zone-b", "zone-c"]


class Kubernetes:
    def __init__(self):
        self.token = os.urandom(16).hex()
        self.config = SCRATCH / "kubeconfig"
        key, certificate, tokens = SCRATCH / "api.key", SCRATCH / "api.crt", SCRATCH / "tokens"
        run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=api", "-keyout", key,
            "-out", certificate, "-addext", f"subjectAltName=IP:127.0.0.1,IP:{GATEWAY}")
        tokens.write_text(f"{self.token},admin,admin,system:masters\n")
        self.tls = ssl.create_default_context(cafile=certificate)
        self.config.touch(mode=0o600)
        self.config.write_text(json.dumps({
            "clusters": [{"name": "check", "cluster": {
                "server": "https://127.0.0.1:6443", "certificate-authority": str(certificate)}}],
            "users": [{"name": "check", "user": {"token": self.token}}],
            "contexts": [{"name": "check", "context": {"cluster": "check", "user": "check"}}],
            "current-context": "check",
        }))
        self.start("etcd", f"--data-dir={SCRATCH}/etcd")
        self.start(
            "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", "--bind-address=127.0.0.1",
            f"--advertise-address={GATEWAY}", f"--tls-cert-file={certificate}", f"--tls-private-key-file={key}",
            f"--token-auth-file={tokens}", "--authorization-mode=RBAC", "--service-cluster-ip-range=10.78.0.0/16",
            "--service-account-issuer=check", f"--service-account-key-file={key}",
            f"--service-account-signing-key-file={key}", f"--cert-dir={SCRATCH}/api")
        until("the API server is ready", lambda: self.call("GET", "/readyz")[0] == 200, 180)
        self.start("kube-controller-manager", f"--kubeconfig={self.config}", f"--controllers={CONTROLLERS}",
                   f"--root-ca-file={certificate}", "--leader-elect=false", "--secure-port=0")
        forward(GATEWAY, 443, lambda: ("127.0.0.1", 6443))
        # The API server then rejects pods that run as root or keep privileges.
        self.post("/api/v1/namespaces", {
            "metadata": {"name": "logs", "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}})
        for zone in ZONES:
            self.post("/api/v1/nodes", {"metadata": {"name": zone, "labels": {"topology.kubernetes.io/zone": zone}}})

    @staticmethod
    def start(*command):
        with open_log(command[0]) as log:
            subprocess.Popen(command, stdout=log, stderr=log)

    def call(self, method, path, body=None):
        """Returns status and document. A path without a leading slash is in the namespace `logs`."""
        request = urllib.request.Request(
            "https://127.0.0.1:6443" + (path if path[0] == "/" else f"/api/v1/namespaces/logs/{path}"),
            method=method, data=body and json.dumps(body).encode(), headers={
                "Authorization": f"Bearer {self.token}",
                "Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json"})
        try:
            with urllib.request.urlopen(request, context=self.tls, timeout=30) as response:
                text = response.read()
                return response.status, json.loads(text) if text[:1] == b"{" else None
        except urllib.error.HTTPError as error:
            return error.code, error.read()
        except OSError as error:
            return 0, error

    def must(self, method, path, body=None):
        status, document = self.call(method, path, body)
        assert 200 <= status < 300, f"{method} {path}: {status} {document}"
        return document

    def get(self, path):
        return self.must("GET", path)

    def post(self, path, body):
        return self.must("POST", path, body)

    def helm(self, *arguments):
        return ["env", f"HOME={SCRATCH}", "helm", f"--kubeconfig={self.config}", "--namespace=logs", *arguments]
