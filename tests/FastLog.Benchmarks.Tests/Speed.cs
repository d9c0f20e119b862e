// These tests run every benchmark.
[assembly: Trait("Speed", "Slow")]
