// Most of their time these tests wait: for a session to end, a broker to start, a disk. But each has several processes,
// and four tests at a time can starve one of those on two cores until its session ends.
[assembly: CollectionBehavior(MaxParallelThreads = 3)]
