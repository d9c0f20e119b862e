"""Hosts on one bridge, their names, and containers of the image that tools/release/package-check.sh has unpacked."""
import contextlib
import itertools
import json
import os
import shlex
import shutil
import signal
import socket
import subprocess
import threading
from pathlib import Path

from steps import attempt, in_background, run

IMAGE = Path("artifacts/image").resolve()
LOGS = Path("artifacts/deploy-check").resolve()
SCRATCH = Path("/run/check")
GATEWAY = "10.77.0.1"

_numbers = itertools.count(2)
_names = {"localhost": "127.0.0.1"}
_names_lock = threading.Lock()
_layers_lock = threading.Lock()


def prepare(part):
    run("mount", "-t", "tmpfs", "tmpfs", "/run")
    SCRATCH.mkdir()
    shutil.rmtree(LOGS / part, ignore_errors=True)
    (LOGS / part).mkdir(parents=True)
    (SCRATCH / "logs").symlink_to(LOGS / part)
    (SCRATCH / "nsswitch.conf").write_text("passwd: files\ngroup: files\nhosts: files\n")
    (SCRATCH / "hosts").touch()
    publish({})
    for file in ("hosts", "nsswitch.conf"):
        run("mount", "--bind", SCRATCH / file, f"/etc/{file}")
    run("ip", "-batch", "-", stdin=(
        f"link set lo up\nlink add name br0 address 02:00:00:00:00:01 type bridge\n"
        f"addr add {GATEWAY}/16 dev br0\nlink set br0 up\n"))
    for variable in [name for name in os.environ if name.lower().endswith("_proxy")]:
        del os.environ[variable]


def image_of(executable):
    """The layers and settings of the unpacked image, or of one that puts an executable over this machine's files."""
    if not executable:
        return f"{IMAGE}/root", json.loads((IMAGE / "config.json").read_text())
    program = Path(executable).resolve().parent
    layer = SCRATCH / "layers" / str(program.stat().st_ino)
    with _layers_lock:
        if not layer.exists():
            shutil.copytree(program, layer / "opt/fastlog")
            (layer / "var/lib/fastlog").mkdir(parents=True)
    runtime = Path(shutil.which("dotnet") or "/").resolve().parent
    return f"{layer}:/", {
        "User": "9092:9092", "WorkingDir": "/var/lib/fastlog",
        "Env": ["PATH=/opt/fastlog:/usr/bin:/bin", "FASTLOG_FROM_ENVIRONMENT=true", f"DOTNET_ROOT={runtime}"],
        "Healthcheck": {"Test": ["CMD", "curl", "-fsS", "--noproxy", "*", "http://127.0.0.1:9644/ready"]}}


def publish(addresses):
    """Gives names their addresses; None takes a name away."""
    with _names_lock, open(SCRATCH / "hosts", "r+") as hosts:
        _names.update(addresses)
        # One write of a fixed length, so that no reader finds the file empty.
        hosts.write("".join(f"{address} {name}\n" for name, address in _names.items() if address).ljust(4095) + "\n")


def open_log(name):
    return open(SCRATCH / "logs" / f"{name}.log", "a")


def make_volume(name, owner=9092, group=9092):
    folder = SCRATCH / "volumes" / name
    folder.mkdir(mode=0o770, parents=True, exist_ok=True)
    folder.chmod(0o770)
    os.chown(folder, owner, group)
    return folder


def forward(address, port, find_target):
    """Passes connections on to the address and port that `find_target` returns, or closes them if it returns None."""
    listener = socket.create_server((address, port))

    def copy(source, target):
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                target.sendall(data)
        with contextlib.suppress(OSError):
            target.shutdown(socket.SHUT_RDWR)

    def serve(client):
        with client, contextlib.suppress(OSError):
            if target := find_target():
                with socket.create_connection(target, timeout=2) as server:
                    server.settimeout(None)
                    back = in_background(copy, server, client)
                    copy(client, server)
                    back.join()

    def accept():
        with contextlib.suppress(OSError):
            while True:
                in_background(serve, listener.accept()[0])

    in_background(accept)
    return listener


class Host:
    """A network namespace with an address that no host had before."""

    def __init__(self):
        number = next(_numbers)
        self.name = f"host{number}"
        self.address = f"10.77.0.{number}"
        run("ip", "netns", "add", self.name)
        run("ip", "link", "add", self.name, "type", "veth", "peer", "name", "eth0", "netns", self.name)
        run("ip", "link", "set", self.name, "master", "br0", "up")
        run("ip", "-n", self.name, "-batch", "-",
            stdin=f"link set lo up\naddr add {self.address}/16 dev eth0\nlink set eth0 up\n")

    def unplug(self):
        run("ip", "link", "set", self.name, "down")

    def is_connected_to(self, other, port):
        return bool(run("ip", "netns", "exec", self.name, "ss", "-Htn", "state", "established",
                        "dst", f"{other.address}:{port}"))


class Container:
    """Runs a command as process 1 in the image's files, without privileges."""

    def __init__(self, name, host, *, command=None, environment=None, mounts=None, user=None, is_read_only=False,
                 executable=None):
        layers, self.image = image_of(executable or os.environ.get("FASTLOG_SERVER"))
        self.name = name
        self.host = host
        folder = SCRATCH / "containers" / f"{name}-{os.urandom(4).hex()}"
        root, upper, work = folder / "root", folder / "upper", folder / "work"
        for path in (root, upper, work):
            path.mkdir(parents=True)
        uid, gid = user or self.image["User"].split(":")
        self.entering = [
            "chroot", root, "env", "-i", "-C", self.image["WorkingDir"], f"HOSTNAME={name}", *self.image["Env"],
            f"HOME={self.image['WorkingDir'] if int(uid) == 9092 else '/'}",
            *(f"{key}={value}" for key, value in (environment or {}).items()),
            "setpriv", f"--reuid={uid}", f"--regid={gid}", "--clear-groups", "--no-new-privs", "--bounding-set=-all"]
        steps = [
            ["hostname", name],
            ["mount", "-t", "overlay", "-o", f"lowerdir={layers},upperdir={upper},workdir={work}", "overlay", root],
            ["mount", "-t", "proc", "proc", root / "proc"],
            ["mount", "-t", "tmpfs", "tmpfs", root / "dev"],
            ["ln", "-s", "/proc/self/fd", root / "dev/fd"],
        ]
        files = {f"/etc/{file}": SCRATCH / file for file in ("hosts", "nsswitch.conf")}
        files |= {device: Path(device) for device in ("/dev/null", "/dev/urandom")}
        for target, source in (files | (mounts or {})).items():
            # In the image, /var/run is a link to /run.
            target = f"{root}{target.replace('/var/run/', '/run/')}"
            steps += [["mkdir", "-p", target] if source.is_dir() else ["touch", target]]
            steps += [["mount", "--bind", source, target]]
        if is_read_only:
            steps += [["mount", "-o", "remount,bind,ro", root]]
        steps += [["exec", *self.entering, *(command or self.image["Entrypoint"] + self.image["Cmd"])]]
        script = "\n".join(shlex.join(map(str, step)) for step in steps)
        with open_log(name) as log:
            self.log_start = log.tell()
            self.process = subprocess.Popen(
                ["nsenter", f"--net=/run/netns/{host.name}", "unshare", "--mount", "--uts", "--pid", "--fork",
                 "sh", "-ec", script], stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    @property
    def pid(self):
        return int(run("pgrep", "-P", self.process.pid))

    def log(self):
        return (SCRATCH / "logs" / f"{self.name}.log").read_bytes()[self.log_start:].decode()

    def inside(self, *command):
        return list(map(str, ["nsenter", "-t", self.pid, "-m", "-n", "-p", "-u", *self.entering, *command]))

    def is_running(self):
        return self.process.poll() is None

    def is_healthy(self):
        assert self.is_running(), f"{self.name} has exited:\n{self.log()[-2000:]}"
        return bool(self.log()) and attempt(*self.inside(*self.image["Healthcheck"]["Test"][1:])).returncode == 0

    def stop(self, how=signal.SIGTERM):
        if self.is_running():
            os.kill(self.pid, how)
        return self.process.wait(timeout=120)
