using FastLog.Metadata.Images;
using FastLog.Records;
using FastLog.Storage;

namespace FastLog.Replication.Partitions;

/// <content>The start, which borrows the disks.</content>
public sealed partial class ReplicaRegistry
{
    // Each takes a few small reads. The node's maintenance goes on with the rest.
    private const int SegmentEndsAtStartMax = 200;

    /// <summary>
    /// Brings the disk in line with the metadata at start: opens what is there, makes what is missing, and puts away
    /// what belongs to no topic. A crash between a record and what it asks of the disk is made good here.
    /// </summary>
    /// <param name="current">The newest image, which may change meanwhile.</param>
    public async Task OpenAsync(Func<MetadataImage> current)
    {
        MetadataImage image;
        lock (_opening)
        {
            // What comes from here on is kept for later: whoever follows the metadata must not wait for the disks.
            image = _missed.Count > 0 ? _missed[^1].After : current();
            Volatile.Write(ref _image, image);
            _missed.Clear();
        }

        TakeStock(image);
        lock (_changes)
        {
            foreach (var topic in image.Topics)
            {
                Follow(image, null, topic);
            }
        }

        _store.OpenAll();
        lock (_changes)
        {
            CatchUp();
        }

        await WhenSettledAsync(isLeftOut: _ => false).ConfigureAwait(false);
        CheckSegmentEnds();
        GiveUpDamaged();
    }

    private void TakeStock(MetadataImage image)
    {
        foreach (var directory in _store.Directories)
        {
            using var access = directory.Disk.Borrow();
            if (directory.WasEmptied)
            {
                directory.ExpectStored(PartitionsIn(directory, image));
            }
        }

        _removedBeforeOpen.UnionWith(image.PurgedTopicIds);
        _store.Load(
            (partition, topicId) => FateOf(image, partition, topicId),
            partition => image.FindTopic(partition.Topic)?.FindPartition(partition.Partition)?.DirectoryOf(_nodeId)
                ?? DirectoryIds.Unassigned,
            topicId => image.FindTopic(topicId) is not null,
            (partition, topicId) => KeepingOf(image, partition, topicId, replica: null));
    }

    private void CheckSegmentEnds()
    {
        var checksLeft = SegmentEndsAtStartMax;
        foreach (var replica in Replicas)
        {
            using var access = replica.Log.Disk.Borrow();
            while (checksLeft > 0 && replica.Log.Scrub.CheckNextSegmentEnd())
            {
                checksLeft--;
            }
        }
    }

    private void CatchUp()
    {
        while (true)
        {
            List<MetadataDelta> missed;
            lock (_opening)
            {
                missed = [.. _missed];
                _missed.Clear();
                _isOpen = missed.Count == 0;
            }

            if (missed.Count == 0)
            {
                return;
            }

            missed.ForEach(Do);
        }
    }

    private IEnumerable<ExistingPartition> PartitionsIn(LogDirectory directory, MetadataImage image)
    {
        foreach (var (topic, index, partition) in image.AllPartitions())
        {
            if (partition.HasReplica(_nodeId) && partition.DirectoryOf(_nodeId) == directory.DirectoryId)
            {
                yield return new(new(topic.Name, index), topic.Id);
            }
        }
    }

    private StoredReplicaFate FateOf(MetadataImage image, TopicPartition partition, Guid? topicId)
    {
        // A directory without an id was made and not finished: it holds no record yet, and takes the topic's id.
        // So does one whose id is damaged.
        var topic = image.FindTopic(partition.Topic);
        if (topicId is { } id && (topic is null || !UuidText.IsMisspelling(id, topic.Id)))
        {
            topic = image.FindTopic(id);
        }

        if (topic is not null)
        {
            // Only a record that moved it away lets it go: metadata put back from a backup may never have heard of it.
            var isMovedAway = topicId is not null
                && _movedAwayBeforeOpen.Contains(new RemovedReplica(topic.Id, partition.Partition, _nodeId));
            return topic.Name == partition.Topic
                && topic.FindPartition(partition.Partition)?.HasReplica(_nodeId) == true
                ? StoredReplicaFate.Keep
                : isMovedAway ? StoredReplicaFate.Delete : StoredReplicaFate.Stray;
        }

        return topicId is { } known && _removedBeforeOpen.Contains(known)
            ? StoredReplicaFate.Delete
            : StoredReplicaFate.Stray;
    }
}
