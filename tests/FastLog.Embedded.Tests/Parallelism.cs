// A port that a test has given back for a moment must not go to the broker of another.
[assembly: CollectionBehavior(DisableTestParallelization = true)]
