// Most of their time these tests wait for nodes, so two at a time would leave two cores idle.
[assembly: CollectionBehavior(MaxParallelThreads = 4)]
