"""Floods the broker that tools/faults/memory-limit.sh has started, in one way after the other.

Meanwhile one client writes a small record ten times a second; each has to be acknowledged, at the next offset.

    flood.py PORT SECONDS PID
"""
import asyncio
import collections
import gzip
import os
import struct
import sys
import time

PORT, SECONDS, PID = map(int, sys.argv[1:])
KIB, MIB = 1 << 10, 1 << 20
CONNECTIONS = 400
ANSWER_SECONDS_MAX = 60
GZIP, ZSTD = 1, 4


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


def request(key, version, body):
    return struct.pack(">ihhih", len(body) + 10, key, version, 1, -1) + body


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


async def outcome(reader):
    """The error code and the offset of the first partition in the answer to a produce."""
    answer = await reader.readexactly(int.from_bytes(await reader.readexactly(4), "big"))
    return struct.unpack_from(">hq", answer, 18 + int.from_bytes(answer[8:10], "big"))


def asking(frame):
    async def run(reader, writer, counts):
        while True:
            await send(writer, frame)
            error, _ = await outcome(reader)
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


async def connect():
    """A connection that the broker has answered on, so that it is not still in the listener's backlog."""
    for _ in range(ANSWER_SECONDS_MAX):
        reader, writer = await asyncio.open_connection("127.0.0.1", PORT)
        try:
            await send(writer, request(18, 0, b""))
            await reader.readexactly(int.from_bytes(await reader.readexactly(4), "big"))
            return reader, writer
        except (ConnectionError, asyncio.IncompleteReadError):
            # Those of the flood before count against max.connections until the broker sees that they have left.
            await asyncio.sleep(1)
    sys.exit("the broker takes no connection")


async def client(run, counts, reader, writer):
    try:
        await run(reader, writer, counts)
    except (ConnectionError, asyncio.IncompleteReadError):
        counts["closed"] += 1
    finally:
        writer.transport.abort()


def own_memory_mib():
    with open(f"/proc/{PID}/status", encoding="ascii") as status:
        return next((int(line.split()[1]) // KIB for line in status if line.startswith("RssAnon")), 0)


async def main():
    large, huge, small = produce("flood", [plain(1_000_000)]), produce("flood", [plain(1_000_000)] * 8), plain(100)
    fitting = [zeros(7 * MIB, GZIP), zeros(7 * MIB, ZSTD), zeros(768 * KIB, ZSTD)]
    packed = [asking(produce(topic, [one])) for one in fitting for topic in ("flood", "repacked")]
    packed += [asking(produce("flood", [zeros(96 * MIB, codec)])) for codec in (GZIP, ZSTD)]
    floods = {
        "requests of 1 MB": [asking(large)],
        "requests of 8 MB": [asking(huge)],
        "requests of 100 MB": [asking(produce("flood", [plain(1_000_000)] * 100))],
        "compressed batches": packed,
        "requests that never end": [never_finishing(huge), never_finishing(produce("flood", [plain(60_000)]))],
        "answers that nobody reads": [never_reading(metadata(2000, 100))],
        "requests with many entries": [never_reading(metadata(16_000, 240)), never_reading(metadata(2_000_000, 1))],
    }
    floods["all at once"] = [run for runs in floods.values() for run in runs]

    reader, writer = await connect()
    next_offset = 0
    for name, runs in floods.items():
        counts = collections.Counter()
        connections = [await connect() for _ in range(CONNECTIONS)]
        clients = [asyncio.create_task(client(runs[at % len(runs)], counts, *one)) for at, one in enumerate(connections)]
        longest, most_mib, end = 0, 0, time.monotonic() + SECONDS
        while (asked_at := time.monotonic()) < end:
            await send(writer, produce("probe", [small]))
            if (answered := await asyncio.wait_for(outcome(reader), ANSWER_SECONDS_MAX)) != (0, next_offset):
                sys.exit(f"{name}: the record at {next_offset} got the error and offset {answered}")
            next_offset += 1
            longest, most_mib = max(longest, time.monotonic() - asked_at), max(most_mib, own_memory_mib())
            await asyncio.sleep(0.1)
        for task in clients:
            task.cancel()
        await asyncio.gather(*clients, return_exceptions=True)
        print(f"{name}: {most_mib} MiB of its own, a small write waited up to {longest:.1f} s, {dict(counts)}", flush=True)

        # All memory is free again when the flood is over.
        await send(writer, huge)
        if (await asyncio.wait_for(outcome(reader), ANSWER_SECONDS_MAX))[0] != 0:
            sys.exit(f"{name}: a large request failed afterwards")


asyncio.run(main())
