"""Floods the broker that tools/faults/memory-limit.sh has started, in one way after the other.

Meanwhile a bystander writes small records, and now and then one of 1 MB. Each has to be acknowledged at the next
offset, within five seconds. FLOODS in the environment, a regular expression, picks floods by their names. CGROUP names
the broker's cgroup, which tells what its sockets hold.

    flood.py HOST PORT TLS_PORT CERTIFICATE SECONDS BROKER_PID FOLLOWER_PID LIMIT_MIB
"""
import asyncio
import asyncio.sslproto
import collections
import gzip
import itertools
import os
import re
import resource
import signal
import socket
import ssl
import struct
import sys
import threading
import time

if len(sys.argv) != 9 or not all(sys.argv):
    sys.exit(__doc__)
HOST, CERTIFICATE = sys.argv[1], sys.argv[4]
PORT, TLS_PORT, SECONDS, PID, FOLLOWER_PID, LIMIT_MIB = map(int, sys.argv[2:4] + sys.argv[5:])
KIB, MIB = 1 << 10, 1 << 20
ANSWER_SECONDS_MAX, BYSTANDER_SECONDS_MAX = 60, 5
# Nearly the largest stored batch that the broker takes, and a request of about that size.
LARGE_MIB = 5 if LIMIT_MIB < 448 else 7
GZIP, ZSTD = 1, 4
COORDINATOR_LOAD_IN_PROGRESS = 14
CODECS = ("gzip", "snappy", "lz4", "zstd", "uncompressed")
TLS = ssl.create_default_context(cafile=CERTIFICATE)
# By default each TLS connection of this script would take 256 KiB.
asyncio.sslproto.SSLProtocol.max_size = 16 * KIB

# What its clients do, how many they are, which of them use TLS in turn, what happens beside them, what must have
# happened for the flood to have tested anything, and what is done before it.
Flood = collections.namedtuple(
    "Flood", "runs count tls beside proof prepare", defaults=(400, (False,), None, None, None))


def crc_of_byte(crc):
    for _ in range(8):
        crc = (crc >> 1) ^ (0x82F63B78 if crc & 1 else 0)
    return crc


CRCS = [crc_of_byte(byte) for byte in range(256)]


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc = CRCS[(crc ^ byte) & 255] ^ (crc >> 8)
    return crc ^ 0xFFFFFFFF


def varint(number):
    number, digits = number << 1, b""
    while number > 127:
        number, digits = number >> 7, digits + bytes([number & 127 | 128])
    return digits + bytes([number])


def record_start(value_bytes):
    """What stands before the value of a record without a key. One zero follows the value."""
    start = b"\0\0\0\1" + varint(value_bytes)
    return varint(len(start) + value_bytes + 1) + start


def batch(records, codec=0):
    now_ms = int(time.time() * 1000)
    checked = struct.pack(">hiqqqhii", codec, 0, now_ms, now_ms, -1, -1, -1, 1) + records
    return struct.pack(">qiibI", 0, len(checked) + 9, -1, 2, crc32c(checked)) + checked


def plain(value_bytes):
    return batch(record_start(value_bytes) + os.urandom(value_bytes) + b"\0")


def zeros(value_bytes, codec):
    """A small batch that unpacks to so many zeros."""
    start = record_start(value_bytes)
    if codec == GZIP:
        return batch(gzip.compress(start + bytes(value_bytes + 1)), GZIP)

    def block(size, kind, is_last=0):
        return (size << 3 | kind << 1 | is_last).to_bytes(3, "little")

    # A frame with a window of 128 MiB: the start as it is, then runs of zeros.
    runs = (block(128 * KIB, 1) + b"\0") * (value_bytes // (128 * KIB)) + block(1, 1, 1) + b"\0"
    return batch(b"\x28\xb5\x2f\xfd\0\x88" + block(len(start), 0) + start + runs, ZSTD)


def text(name):
    return struct.pack(">h", len(name)) + name.encode()


def request(key, version, body, client_id="flood"):
    payload = struct.pack(">hhi", key, version, 1) + text(client_id) + body
    return struct.pack(">i", len(payload)) + payload


def create_topic(name, replicas, partitions_count=4, **configs):
    one = struct.pack(f">i{len(replicas)}i", len(replicas), *replicas)
    assignments = b"".join(struct.pack(">i", at) + one for at in range(partitions_count))
    values = b"".join(text(key.replace("_", ".")) + text(value) for key, value in configs.items())
    topic = text(name) + struct.pack(">ihi", -1, -1, partitions_count) + assignments
    return request(19, 2, struct.pack(">i", 1) + topic + struct.pack(">i", len(configs)) + values + b"\0\0\x75\x30\0")


def fetch(topic):
    """Asks for 50 MiB from the start of four partitions."""
    parts = b"".join(struct.pack(">iqi", at, 0, 50 * MIB) for at in range(4))
    start = struct.pack(">iiiibi", -1, 500, 1, 50 * MIB, 0, 1) + text(topic) + struct.pack(">i", 4)
    return request(1, 4, start + parts)


def produce(topic, batches):
    parts = [struct.pack(">ii", at % 4, len(one)) + one for at, one in enumerate(batches)]
    start = struct.pack(">hhii", -1, -1, 60_000, 1) + text(topic) + struct.pack(">i", len(parts))
    return request(0, 7, start + b"".join(parts))


def metadata(topics_count, name_length):
    names = b"".join(text(f"{at:0{name_length}x}") for at in range(topics_count))
    return request(3, 4, struct.pack(">i", topics_count) + names + b"\0")


async def send(writer, frame):
    for at in range(0, len(frame), 256 * KIB):
        writer.write(memoryview(frame)[at:at + 256 * KIB])
        await writer.drain()


def outcome(answer):
    """The error code and the offset of the first partition in the answer to a produce."""
    return struct.unpack_from(">hq", answer, 18 + int.from_bytes(answer[8:10], "big"))


async def receive(reader):
    return await reader.readexactly(int.from_bytes(await reader.readexactly(4), "big"))


def asking(frame):
    async def run(reader, writer, counts):
        while True:
            await send(writer, frame)
            error, _ = outcome(await receive(reader))
            counts["acknowledged" if error == 0 else f"error {error}"] += 1
    return run


def never_finishing(frame):
    async def run(reader, writer, _):
        await send(writer, memoryview(frame)[:-SECONDS - 2])
        while not reader.at_eof():
            await send(writer, b"\0")
            await asyncio.sleep(1)
        raise ConnectionResetError
    return run


def never_reading(frame):
    async def run(_, writer, __):
        writer.transport.pause_reading()
        while True:
            await send(writer, frame)
            await asyncio.sleep(0)
    return run


def sending_slowly(frame):
    async def run(reader, writer, counts):
        while True:
            for at in range(0, len(frame), 50 * KIB):
                await send(writer, memoryview(frame)[at:at + 50 * KIB])
                await asyncio.sleep(0.5)
            await receive(reader)
            counts["answered"] += 1
    return run


def reading_slowly(frame):
    async def run(reader, writer, counts):
        await send(writer, frame * 5)
        while part := await reader.read(16 * KIB):
            counts["bytes read"] += len(part)
            await asyncio.sleep(0.5)
        raise ConnectionResetError
    return run


class Caller:
    """One connection that waits for each answer, apart from the event loop that the flood keeps busy."""

    def __init__(self):
        self.socket = socket.create_connection((HOST, PORT), ANSWER_SECONDS_MAX)
        self.answers = self.socket.makefile("rb")

    def ask(self, frame):
        self.socket.sendall(frame)
        if not (answer := self.answers.read(int.from_bytes(self.answers.read(4), "big"))):
            raise ConnectionResetError("the broker has closed the connection")
        return answer

    def close(self):
        self.answers.close()
        self.socket.close()


class Bystander(threading.Thread):
    """Writes until it is told to stop, and notes the longest waits and the broker's most memory."""

    def __init__(self, caller, frames, offsets):
        super().__init__(daemon=True)
        self.caller, self.frames, self.offsets, self.stop = caller, frames, offsets, threading.Event()
        self.longest, self.most_mib, self.failure = dict.fromkeys(frames, 0), (0, 0), None

    def run(self):
        try:
            for size in itertools.cycle(("small", "small", "small", "large")):
                asked_at, offset = time.monotonic(), next(self.offsets)
                if (answered := outcome(self.caller.ask(self.frames[size]))) != (0, offset):
                    self.failure = f"the record at {offset} got the error and offset {answered}"
                self.longest[size] = max(self.longest[size], time.monotonic() - asked_at)
                self.most_mib = max(self.most_mib, (own_memory_mib(), sockets_mib()), key=sum)
                if self.failure or self.stop.wait(0.1):
                    return
        except OSError as error:
            self.failure = repr(error)


async def connect(uses_tls, counts):
    """A connection that the broker has answered on, so that it is not still in the listener's backlog; or None."""
    writer = None
    try:
        reader, writer = await asyncio.open_connection(
            HOST, TLS_PORT if uses_tls else PORT, ssl=TLS if uses_tls else None, limit=16 * KIB)
        await send(writer, request(18, 0, b""))
        await receive(reader)
        return reader, writer
    except (OSError, asyncio.IncompleteReadError):
        counts["refused"] += 1
        if writer:
            writer.transport.abort()
        return None


async def client(run, counts, reader, writer):
    try:
        await run(reader, writer, counts)
    except (OSError, asyncio.IncompleteReadError):
        counts["closed"] += 1
    finally:
        writer.transport.abort()


async def get_in():
    """An operator lists the groups, and a node asks what the broker can do. Both try again, as real ones do."""
    def ask(frame):
        caller = Caller()
        try:
            caller.ask(frame)
        finally:
            caller.close()

    for frame in (request(16, 0, b"", "operator"), request(18, 0, b"", "broker-2-fetcher")):
        for tries_left in reversed(range(10 * BYSTANDER_SECONDS_MAX)):
            try:
                await asyncio.to_thread(ask, frame)
                break
            except OSError:
                if not tries_left:
                    raise
                await asyncio.sleep(0.1)


async def slow_down_follower():
    """The follower runs for a twentieth of the time, which keeps it among the in-sync replicas."""
    try:
        while True:
            os.kill(FOLLOWER_PID, signal.SIGSTOP)
            await asyncio.sleep(0.95)
            os.kill(FOLLOWER_PID, signal.SIGCONT)
            await asyncio.sleep(0.05)
    finally:
        os.kill(FOLLOWER_PID, signal.SIGCONT)


def own_memory_mib():
    """With its compiled code, which is shared memory, and without what it has offered back to the kernel."""
    with open(f"/proc/{PID}/smaps_rollup", encoding="ascii") as lines:
        kib = {line.split(":")[0]: int(line.split()[1]) for line in lines if line.endswith("kB\n")}
    return (kib.get("Anonymous", 0) + kib.get("Pss_Shmem", 0) - kib.get("LazyFree", 0)) // KIB


def sockets_mib():
    """What the kernel holds for the broker's sockets; 0 without a cgroup."""
    if not (group := os.environ.get("CGROUP")):
        return 0
    if os.path.exists(first_version := f"{group}/memory.kmem.tcp.usage_in_bytes"):
        with open(first_version, encoding="ascii") as usage:
            return int(usage.read()) // MIB
    with open(f"{group}/memory.stat", encoding="ascii") as stat:
        return next(int(line.split()[1]) // MIB for line in stat if line.startswith("sock "))


async def run_flood(flood):
    counts, connections, tls = collections.Counter(), [], itertools.cycle(flood.tls)
    for at in range(0, flood.count, 500):
        connecting = [connect(next(tls), counts) for _ in range(min(500, flood.count - at))]
        connections += filter(None, await asyncio.gather(*connecting))
    runs = itertools.cycle(flood.runs)
    clients = [asyncio.create_task(client(next(runs), counts, *one)) for one in connections]
    beside = asyncio.create_task(flood.beside() if flood.beside else asyncio.sleep(0))
    await asyncio.sleep(SECONDS)
    if flood.beside is get_in or beside.done():
        await beside
    for task in (beside, *clients):
        task.cancel()
    await asyncio.gather(beside, *clients, return_exceptions=True)
    return counts


def create_topics(caller):
    topics = {"probe": ([1], {}), "flood": ([1], {}), "stored": ([1], {})}
    # A batch may be larger in the topic's codec than it was sent.
    largest = str(LARGE_MIB * MIB + KIB)
    topics |= {codec: ([1], {"compression_type": codec, "max_message_bytes": largest}) for codec in CODECS}
    for name, (replicas, configs) in topics.items():
        create(caller, name, replicas, **configs)


def create(caller, name, replicas, **configs):
    answer = caller.ask(create_topic(name, replicas, **configs))
    if error := struct.unpack_from(">h", answer, 14 + len(name))[0]:
        sys.exit(f"creating the topic {name} failed with the error {error}")


def create_followed_topic(caller):
    """Only now, because the follower takes over while a flood saturates the broker's CPUs."""
    create(caller, "followed", [1, 2])
    for _ in range(10 * ANSWER_SECONDS_MAX):
        if outcome(caller.ask(produce("followed", [plain(10)])))[0] == 0:
            return
        time.sleep(0.1)
    sys.exit("the broker does not lead the topic of the slow follower")


def fill_stored_topic(caller):
    """Without records to fetch, the slow consumers would get small answers and test nothing."""
    frame = produce("stored", [plain(250_000)] * 4)
    for _ in range(32):
        if error := outcome(caller.ask(frame))[0]:
            sys.exit(f"a write for the slow consumers failed with the error {error}")
    if len(caller.ask(fetch("stored"))) < MIB:
        sys.exit("the slow consumers would find too few records")


def fill_client_state(caller):
    """Commits offsets with long remarks for ever new groups, until the broker has no room for another."""
    offsets = b"".join(struct.pack(">iq", at, 0) + text("x" * 4000) for at in range(4))
    topics = struct.pack(">i", len(CODECS)) + b"".join(text(name) + struct.pack(">i", 4) + offsets for name in CODECS)
    caller.ask(request(10, 0, text("any")))
    groups_count, refusals_count = 0, 0
    for number in itertools.count():
        # One program alone would be stopped sooner.
        program = "f" * (1 + number % 64)
        group = text(f"{program}-{number}") + struct.pack(">ihq", -1, 0, -1)
        answer = caller.ask(request(8, 2, group + topics, program))
        error = struct.unpack_from(">h", answer, len(answer) - 2)[0]
        groups_count += error == 0
        refusals_count += groups_count > 0 and error == COORDINATOR_LOAD_IN_PROGRESS
        if refusals_count > 2000:
            print(f"the broker took {groups_count} groups, of about {groups_count * 20 * 8000 // MIB} MiB", flush=True)
            return


def list_floods(megabyte):
    large, huge = produce("flood", [megabyte]), produce("flood", [megabyte] * (LARGE_MIB + 1))
    fitting = [zeros(7 * MIB, GZIP), zeros(7 * MIB, ZSTD), zeros(768 * KIB, ZSTD), plain(500_000)]
    packed = [asking(produce("flood", [one])) for one in fitting[:3] + [zeros(96 * MIB, GZIP), zeros(96 * MIB, ZSTD)]]
    floods = {
        "requests of 1 MB": Flood([asking(large)]),
        f"requests of {LARGE_MIB + 1} MB": Flood([asking(huge)]),
        "requests of 100 MB": Flood([asking(produce("flood", [megabyte] * 100))]),
        "slow senders": Flood([sending_slowly(large), sending_slowly(huge)]),
        "compressed batches": Flood(packed + [asking(produce("lz4", [one])) for one in fitting[:3]]),
        "requests that never end": Flood([never_finishing(huge), never_finishing(produce("flood", [plain(60_000)]))]),
        "answers that nobody reads": Flood([never_reading(metadata(2000, 100))]),
        "requests with many entries":
            Flood([never_reading(metadata(2_000 * (LARGE_MIB + 1), 240)), never_reading(metadata(2_000_000, 1))]),
    }
    floods["all at once"] = Flood([run for flood in floods.values() for run in flood.runs])
    for codec in CODECS:
        floods[f"repacking to {codec}"] = Flood(
            [asking(produce(codec, [one])) for one in fitting], 40, proof="acknowledged")
    writing = [asking(produce("flood", [plain(100_000)]))]
    floods["10,000 connections"] = Flood(writing, 10_000, (False,), get_in, proof="acknowledged")
    floods["10,000 connections with TLS"] = Flood(writing, 10_000, (True,), get_in, proof="acknowledged")
    floods["1,000 slow consumers"] = Flood(
        [reading_slowly(fetch("stored"))], 1000, (False, True), proof="bytes read", prepare=fill_stored_topic)
    followed = produce("followed", [megabyte])
    waiting = [asking(followed), never_reading(followed), never_reading(produce("followed", [plain(10)]) * 1000)]
    floods["a slow follower"] = Flood(
        waiting, beside=slow_down_follower, proof="acknowledged", prepare=create_followed_topic)
    floods["full client state, and all at once"] = floods["all at once"]._replace(prepare=fill_client_state)
    floods["full client state, and 10,000 connections with TLS"] = floods["10,000 connections with TLS"]
    return {name: flood for name, flood in floods.items() if re.search(os.environ.get("FLOODS", ""), name)}


def main():
    files_max = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    caller, megabyte, offsets, late = Caller(), plain(1_000_000), itertools.count(), []
    create_topics(caller)
    frames = {"small": produce("probe", [plain(100)]), "large": produce("probe", [megabyte])}
    for name, flood in list_floods(megabyte).items():
        if flood.prepare:
            flood.prepare(caller)
        bystander = Bystander(caller, frames, offsets)
        bystander.start()
        counts = asyncio.run(run_flood(flood))
        bystander.stop.set()
        bystander.join()
        waits = " and ".join(f"a {size} write up to {seconds:.1f} s" for size, seconds in bystander.longest.items())
        own, sockets = bystander.most_mib
        print(f"{name}: {own} MiB of its own and {sockets} in sockets; {waits}; {dict(counts)}", flush=True)
        if own + sockets > LIMIT_MIB:
            sys.exit(f"{name}: together that is more than the limit")
        if flood.proof and not counts[flood.proof]:
            sys.exit(f"{name}: the flood has tested nothing")
        if bystander.failure:
            sys.exit(f"{name}: {bystander.failure}")
        if max(bystander.longest.values()) > BYSTANDER_SECONDS_MAX:
            late.append(name)

        # All memory is free again when the flood is over.
        if outcome(caller.ask(produce("flood", [megabyte] * (LARGE_MIB + 1))))[0] != 0:
            sys.exit(f"{name}: a large request failed afterwards")
    if late:
        sys.exit(f"a write waited too long beside: {'; '.join(late)}")


main()
