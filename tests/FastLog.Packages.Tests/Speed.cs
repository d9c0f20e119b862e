// These tests pack and build projects.
[assembly: AssemblyTrait("Speed", "Slow")]
