// These tests pack and build projects.
[assembly: Trait("Speed", "Slow")]
