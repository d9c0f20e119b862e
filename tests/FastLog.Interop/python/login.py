"""python3 login.py HOST:PORT AUTHORITY MECHANISM USER PASSWORD

Logs in with confluent-kafka, stores ten records over some seconds, and prints how many a consumer finds; or the code of
the error that a failed login ends in. With OAUTHBEARER the password is the token, or empty for an unsigned one.
"""
import sys
import time

from confluent_kafka import Consumer, KafkaError, Producer

address, authority, mechanism, user, password = sys.argv[1:]
topic = f"python-{mechanism}"
errors = []
options = {
    "bootstrap.servers": address,
    "security.protocol": "SASL_SSL",
    "ssl.ca.location": authority,
    "sasl.mechanisms": mechanism,
    "error_cb": lambda error: errors.append(error),
}
if mechanism == "OAUTHBEARER" and password:
    options["oauth_cb"] = lambda _: (password, time.time() + 3600)
elif mechanism == "OAUTHBEARER":
    options.update({"enable.sasl.oauthbearer.unsecure.jwt": True, "sasl.oauthbearer.config": f"principal={user}"})
else:
    options.update({"sasl.username": user, "sasl.password": password})


def failed():
    return any(error.code() == KafkaError._AUTHENTICATION for error in errors)


producer = Producer(options)
for number in range(10):
    producer.produce(topic, str(number))
    producer.poll(0.5)
    if failed():
        print("_AUTHENTICATION")
        sys.exit(0)

assert producer.flush(30) == 0, errors
consumer = Consumer({**options, "group.id": topic, "auto.offset.reset": "earliest"})
consumer.subscribe([topic])
found = 0
deadline = time.monotonic() + 60
while found < 10 and time.monotonic() < deadline:
    message = consumer.poll(1)
    found += message is not None and message.error() is None
consumer.close()
print(f"{found} records")
