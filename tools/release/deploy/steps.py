"""What the parts share: commands, expectations, and kcat as the client."""
import json
import subprocess
import threading
import time


def attempt(*command, stdin="", **options):
    return subprocess.run(
        list(map(str, command)), input=stdin, text=True, stdout=subprocess.PIPE, stderr=subprocess.PIPE, **options)


def run(*command, **options):
    done = attempt(*command, **options)
    if done.returncode != 0:
        raise AssertionError(f"{' '.join(map(str, command))}\n{done.stdout}{done.stderr}")
    return done.stdout


def expect(what, actual, wanted=True):
    if actual != wanted:
        raise AssertionError(f"{what}: expected {str(wanted)[:400]}, got {str(actual)[:400]}")
    print(f"ok  {what}")


def until(what, condition, seconds=90):
    start = time.monotonic()
    while not condition():
        if time.monotonic() - start > seconds:
            raise AssertionError(f"not within {seconds} s: {what}")
        time.sleep(0.3)
    print(f"ok  {what} ({time.monotonic() - start:.0f} s)")


def throughout(what, condition, seconds):
    start = time.monotonic()
    while (passed := time.monotonic() - start) < seconds:
        if not condition():
            raise AssertionError(f"only for {passed:.0f} s: {what}")
        time.sleep(1)
    print(f"ok  {what} (for {seconds} s)")


def in_background(action, *arguments):
    thread = threading.Thread(target=action, args=arguments, daemon=True)
    thread.start()
    return thread


def numbers(count):
    return "".join(f"{number}\n" for number in range(count))


class Kcat:
    """A client of the topic `orders`."""

    def __init__(self, brokers, *properties):
        self.command = ["kcat", "-b", brokers, "-t", "orders", *(word for one in properties for word in ("-X", one))]

    def produce(self, count):
        run(*self.command, "-P", "-X", "message.timeout.ms=60000", stdin=numbers(count))

    def consume(self):
        return sorted(map(int, run(*self.command, "-C", "-e", "-q", timeout=60).split()))

    def describe(self):
        done = attempt(*self.command, "-L", "-J", "-m", "3")
        return json.loads(done.stdout) if done.returncode == 0 else None

    def addresses(self):
        return sorted(broker["name"] for broker in self.describe()["brokers"])

    def has_in_sync(self, count):
        partitions = (self.describe() or {"topics": [{"partitions": []}]})["topics"][0]["partitions"]
        return bool(partitions) and all(len(partition["isrs"]) == count for partition in partitions)

    def start_load(self):
        return Load(
            [*self.command, "-P", "-E", "-X", "enable.idempotence=true", "-X", "sticky.partitioning.linger.ms=0"],
            self.consume() if self.has_in_sync(3) else [])


class Load:
    """Feeds a producer the numbers from 0 on."""

    def __init__(self, command, earlier):
        self.earlier = earlier
        self.count = 0
        self.is_over = False
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
        self.thread = in_background(self.feed)

    def feed(self):
        while not self.is_over:
            # Wide, because kcat reads its input in blocks.
            print(f"{self.count:0500}", file=self.process.stdin, flush=True)
            self.count += 1
            time.sleep(0.02)

    def finish(self, client):
        self.is_over = True
        self.thread.join()
        self.process.stdin.close()
        expect("the producer delivered everything", self.process.wait(timeout=90), 0)
        expect(f"all {self.count} records are there, once each", client.consume(),
               sorted([*self.earlier, *range(self.count)]))
