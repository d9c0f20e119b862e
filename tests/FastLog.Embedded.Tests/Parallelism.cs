// A port that a test has given back for a moment must not go to the broker of another.
[assembly: Xunit.v3.Parallelization(Mode = Xunit.Sdk.ParallelMode.None)]
