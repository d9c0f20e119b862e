// These tests start brokers and other clients as processes.
[assembly: Trait("Speed", "Slow")]
