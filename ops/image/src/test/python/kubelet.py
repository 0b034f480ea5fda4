"""A real Kubernetes control plane, and a stand-in for the scheduler, the kubelet and cluster DNS.

The stand-in runs each pod in a Sandbox, with the command, environment, volumes and probes that the
API server holds. It fails on a volume or a variable of a kind that it does not know.
"""
import base64
import json
import os
import re
import signal
import ssl
import subprocess
import time
import traceback
import urllib.error
import urllib.request

from sandbox import GATEWAY, Sandbox, run, start_thread, until

NAMESPACE = "trading"
SERVER = "https://127.0.0.1:6443"
TOKEN = "deployment-test"
CONTROLLERS = "statefulset,deployment,replicaset,job,garbagecollector,serviceaccount,endpoint,disruption,pvc-protection"


def request(url, method="GET", body=None, headers=None, context=None):
    """Returns the status code and the body of an HTTP request, or 0 if there is no answer."""
    data = None if body is None else json.dumps(body).encode()
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}),
                                         urllib.request.HTTPSHandler(context=context))
    try:
        with opener.open(urllib.request.Request(url, data, headers or {}, method=method), timeout=10) as answer:
            return answer.status, answer.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()
    except OSError as error:
        return 0, str(error)


class Cluster:
    def __init__(self, host):
        self.host, self.pods, self.failure = host, {}, None
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self.tls.check_hostname, self.tls.verify_mode = False, ssl.CERT_NONE
        work = host.work
        (work / "tokens").write_text(f"{TOKEN},admin,1,system:masters\n")
        run("openssl", "genrsa", "-out", work / "accounts.key", 2048)
        os.environ["KUBECONFIG"] = str(work / "kubeconfig")
        (work / "kubeconfig").write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": {"server": SERVER, "insecure-skip-tls-verify": True}}],
            "users": [{"name": "test", "user": {"token": TOKEN}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test", "namespace": NAMESPACE}}]}))
        self.daemon("etcd", f"--data-dir={work}/etcd.data")
        self.daemon("kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", f"--cert-dir={work}/certs",
                     f"--advertise-address={GATEWAY}", f"--token-auth-file={work}/tokens",
                     f"--service-account-key-file={work}/accounts.key", "--service-account-issuer=test",
                     f"--service-account-signing-key-file={work}/accounts.key",
                     "--service-cluster-ip-range=10.78.0.0/24")
        until("the API server is ready", lambda: self._call("/readyz")[0] == 200)
        self.daemon("kube-controller-manager", f"--kubeconfig={work}/kubeconfig", "--leader-elect=false",
                     "--secure-port=0", f"--controllers={CONTROLLERS}")
        run("kubectl", "create", "namespace", NAMESPACE)
        run("kubectl", "label", "namespace", NAMESPACE, "pod-security.kubernetes.io/enforce=restricted")
        until("the controllers run", lambda: self.api("serviceaccounts/default"))
        start_thread(self._guarded, self._watch)

    def daemon(self, *command):
        with open(self.host.work / f"{command[0]}.log", "w") as log:
            subprocess.Popen(command, stdout=log, stderr=log)

    def _call(self, path, method="GET", body=None):
        kind = "application/strategic-merge-patch+json" if method == "PATCH" else "application/json"
        return request(SERVER + path, method, body, {"Authorization": f"Bearer {TOKEN}", "Content-Type": kind}, self.tls)

    def api(self, path, method="GET", body=None):
        """Calls the core API in the namespace. Returns None if there is no such object."""
        status, text = self._call(f"/api/v1/namespaces/{NAMESPACE}/{path}", method, body)
        assert 200 <= status < 300 or status == 404, f"{method} {path}: {status} {text}"
        return None if status == 404 else json.loads(text)

    def _guarded(self, function):
        try:
            function()
        except Exception as error:
            traceback.print_exc()
            self.failure = error

    def _watch(self):
        started = set()
        while True:
            self.host.names = {
                f"{each['hostname']}.{service['metadata']['name']}.{NAMESPACE}.svc.cluster.local": each["ip"]
                for service in self.api("endpoints")["items"] for subset in service.get("subsets", [])
                for each in subset.get("addresses", []) if "hostname" in each}
            for pod in self.api("pods")["items"]:
                if pod["metadata"]["uid"] not in started:
                    started.add(pod["metadata"]["uid"])
                    self.pods[pod["metadata"]["name"]] = created = Pod(self, pod)
                    start_thread(self._guarded, created.supervise)
            time.sleep(0.3)


class Pod(Sandbox):
    def __init__(self, cluster, pod):
        super().__init__(cluster.host, pod["metadata"]["name"])
        self.cluster, self.spec, self.path = cluster, pod["spec"], f"pods/{self.name}"
        (self.container,) = self.spec["containers"]
        self.is_ready, self.restarts, self.exit_code = False, 0, None
        security = self.spec["securityContext"]
        self.user, self.group = f"{security['runAsUser']}:{security['runAsGroup']}", security["fsGroup"]
        cluster.api(f"{self.path}/binding", "POST", {"metadata": {"name": self.name}, "target": {"name": "host"}})
        self.volumes = {volume["name"]: self._volume(volume) for volume in self.spec["volumes"]}
        self.defaults = self.mounts, self.environment

    def _start(self, container):
        assert container["image"] == self.host.tag and "command" not in container
        assert container["securityContext"]["readOnlyRootFilesystem"]
        self.mounts, self.environment = map(dict, self.defaults)
        for mount in container["volumeMounts"]:
            self.mount(mount["mountPath"], self.volumes[mount["name"]], mount.get("readOnly", False))
        for source in container["envFrom"]:
            if "secretRef" in source:
                secret = self.cluster.api("secrets/" + source["secretRef"]["name"])["data"]
                self.environment.update({name: base64.b64decode(value).decode() for name, value in secret.items()})
            else:
                self.environment.update(self.cluster.api("configmaps/" + source["configMapRef"]["name"])["data"])
        for variable in container.get("env", []):
            if "valueFrom" in variable:
                assert variable["valueFrom"]["fieldRef"]["fieldPath"] == "metadata.name"
            value = self.name if "valueFrom" in variable else variable.get("value", "")
            self.environment[variable["name"]] = re.sub(r"\$\((\w+)\)", lambda name: self.environment[name[1]], value)
        self.start(container["args"])

    def _volume(self, volume):
        """Creates a volume with the owner and the modes that the kubelet gives it under fsGroup."""
        if "emptyDir" in volume:
            size = volume["emptyDir"].get("sizeLimit", "64Mi").rstrip("i")
            return self.tmpfs(volume["name"], f"size={size},mode=3777,gid={self.group}")
        if "persistentVolumeClaim" in volume:
            path = "persistentvolumeclaims/" + volume["persistentVolumeClaim"]["claimName"]
            claim = self.cluster.api(f"{path}/status", "PATCH", {"status": {"phase": "Bound"}})
            directory = self.host.work / claim["metadata"]["uid"]
            (directory / "lost+found").mkdir(parents=True, exist_ok=True)
            os.chown(directory, 0, self.group)
            directory.chmod(0o2775)
            return directory
        directory = self.directory / volume["name"]
        (directory / "..data").mkdir(parents=True)
        for name, value in self.cluster.api("secrets/" + volume["secret"]["secretName"])["data"].items():
            file = directory / "..data" / name
            file.write_bytes(base64.b64decode(value))
            os.chown(file, 0, self.group)
            file.chmod(volume["secret"]["defaultMode"] | 0o440)
            (directory / name).symlink_to(f"..data/{name}")
        return directory

    def probe(self, kind):
        """Returns the status code and the body of one of the container's probes."""
        target = self.container[kind]["httpGet"]
        port = next(each["containerPort"] for each in self.container["ports"] if each["name"] == target["port"])
        return request(f"{target['scheme'].lower()}://{self.address}:{port}{target['path']}")

    def _report(self, phase):
        ready = [{"type": kind, "status": str(self.is_ready)} for kind in ("ContainersReady", "Ready")]
        self.cluster.api(f"{self.path}/status", "PATCH", {"status": {
            "phase": phase, "podIP": self.address, "podIPs": [{"ip": self.address}], "conditions": ready}})

    def supervise(self):
        """Runs the init containers, and then the container until the pod is deleted or has finished."""
        containers = [*self.spec.get("initContainers", []), self.container]
        self._start(containers[0])
        self._report("Pending" if containers[1:] else "Running")
        while "deletionTimestamp" not in (self.cluster.api(self.path) or {"metadata": {"deletionTimestamp": 0}})["metadata"]:
            if self.process.poll() is not None and self.spec["restartPolicy"] == "Never":
                self.exit_code = self.process.returncode
                return self._report("Succeeded" if self.exit_code == 0 else "Failed")
            if self.process.poll() is not None:
                if containers[1:] and self.process.returncode == 0:
                    del containers[0]
                    self._report("Pending" if containers[1:] else "Running")
                else:
                    self.restarts += 1
                self._start(containers[0])
            if "readinessProbe" in self.container and self.is_ready != (self.probe("readinessProbe")[0] == 200):
                self.is_ready = not self.is_ready
                self._report("Running")
            time.sleep(0.5)
        self.is_ready = False
        self.signal(signal.SIGTERM)
        self.exit_code = self.process.wait(self.spec["terminationGracePeriodSeconds"])
        self.cluster.api(self.path, "DELETE", {"gracePeriodSeconds": 0})
