using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Replication.Hosting;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Partitions;

/// <content>Following the metadata: what its records say is done here to the replicas.</content>
public sealed partial class ReplicaRegistry
{
    /// <summary>Does what a change of the metadata asks for, in memory. The disks follow.</summary>
    public void Apply(MetadataDelta delta)
    {
        lock (_opening)
        {
            if (!_isOpen)
            {
                if (_image is null)
                {
                    // Removals of earlier runs tell a leftover directory from one that is none of ours.
                    _removedBeforeOpen.UnionWith(
                        delta.TouchedTopicIds.Where(id => delta.After.FindTopic(id) is null));
                    _movedAwayBeforeOpen.UnionWith(delta.RemovedReplicas.Where(one => one.BrokerId == _nodeId));
                    _missed.Clear();
                }

                _missed.Add(delta);
                return;
            }
        }

        lock (_changes)
        {
            Do(delta);
        }
    }

    /// <summary>Tries again to make the logs that a full disk had no space for.</summary>
    public void RetryIncomplete()
    {
        foreach (var id in _incomplete.Keys)
        {
            lock (_changes)
            {
                if (_incomplete.TryRemove(id, out _) && _image?.FindTopic(id) is { } topic)
                {
                    Follow(_image, null, topic);
                    _store.StartChanges();
                }
            }
        }
    }

    /// <summary>Changes something in memory that no change of the metadata may cross.</summary>
    /// <returns>False when the replica is given up; then nothing was done.</returns>
    internal bool TryChange(Replica replica, Action change)
    {
        using var access = DiskAccess.None();
        lock (_changes)
        {
            if (!IsHosted(replica))
            {
                return false;
            }

            change();
            return true;
        }
    }

    /// <summary>Ends all partitions: those who wait are told to look for another leader.</summary>
    public void Close()
    {
        lock (_changes)
        {
            foreach (var replica in Replicas)
            {
                Release(replica, ErrorCode.NotLeaderOrFollower);
            }

            _byName.Clear();
            _byId.Clear();
            _list.NoteChange();
        }
    }

    private void Do(MetadataDelta delta)
    {
        _underWay = delta;
        Volatile.Write(ref _image, delta.After);
        foreach (var topic in delta.RemovedTopics)
        {
            Remove(delta.After, topic);
        }

        foreach (var id in delta.TouchedTopicIds)
        {
            if (delta.After.FindTopic(id) is { } topic)
            {
                Follow(delta.After, delta.Before.FindTopic(id), topic);
            }
        }

        _store.StartChanges();
        _underWay = null;
        if (delta.BrokerConfigsChanged)
        {
            // What topics do not set themselves comes from the broker.
            foreach (var topic in delta.After.Topics)
            {
                Reconfigure(delta.After, topic);
            }
        }

        if (delta.TouchedTopicIds.Count > 0 || delta.BrokerConfigsChanged || AclImage.ChangesIn(delta).Any()
            || !delta.Before.Brokers.SequenceEqual(delta.After.Brokers, ReferenceEqualityComparer.Instance))
        {
            CountChange();
        }
    }

    private void Remove(MetadataImage cluster, TopicImage topic)
    {
        if (_byId.TryRemove(topic.Id, out var replicas))
        {
            _byName.TryRemove(new KeyValuePair<string, TopicReplicas>(topic.Name, replicas));
            _list.NoteChange();
        }

        _incomplete.TryRemove(topic.Id, out _);
        for (var index = 0; index < topic.PartitionsCount; index++)
        {
            NoteStep();
            var (partition, replica) = (new TopicPartition(topic.Name, index), replicas?.Find(index));
            if (replica is not null)
            {
                Release(replica, ErrorCode.UnknownTopicOrPartition);
            }

            Delete(partition, isReassigned: false, KeepingOf(cluster, partition, topic.Id, replica));
        }
    }

    private void Delete(TopicPartition partition, bool isReassigned, LogKeeping? keeping = null)
    {
        _lost.TryRemove(partition, out _);
        _store.Delete(partition, isReassigned, keeping);
    }

    private void NoteStep()
    {
        if (_underWay is not null)
        {
            OnStep?.Invoke();
        }
    }

    private void Follow(MetadataImage cluster, TopicImage? before, TopicImage topic)
    {
        if (!_byId.TryGetValue(topic.Id, out var replicas))
        {
            replicas = new TopicReplicas(_list);
            _byId[topic.Id] = replicas;
            _byName[topic.Name] = replicas;
        }

        replicas.EnsureRoom(topic.PartitionsCount);
        if (SettingsOf(cluster, topic) is not { } settings)
        {
            return;
        }

        var config = LogConfigs.From(settings, isTiered: topic.Remote is not null, hasStore: Tiering is not null);
        var isReconfigured = before?.Overrides != topic.Overrides || before.Remote?.Folder != topic.Remote?.Folder;
        var followed = replicas.Newest.Topic;
        replicas.Newest = (topic, settings, config);
        for (var index = 0; index < topic.PartitionsCount; index++)
        {
            NoteStep();
            var image = topic.FindPartition(index)!;
            var existing = replicas.Find(index);
            existing?.Update(topic.Remote?.LogOf(index));
            existing?.Mirror = topic.Mirror;
            if (!image.HasReplica(_nodeId))
            {
                replicas.Set(index, null);
                replicas.SetOpening(index, null);
                if (existing is not null)
                {
                    Release(existing, ErrorCode.NotLeaderOrFollower);
                }

                if (followed?.FindPartition(index)?.HasReplica(_nodeId) == true)
                {
                    // The others have all of it.
                    Delete(new TopicPartition(topic.Name, index), isReassigned: true);
                }
            }
            else if (existing is null)
            {
                if (replicas.FindOpening(index) is null)
                {
                    PlanOpening(replicas, index);
                }
            }
            else if (isReconfigured || !ReferenceEquals(existing.Image, image))
            {
                // A change of one partition is no news for the thousands beside it.
                if (isReconfigured)
                {
                    existing.Update(settings, config);
                }

                existing.Update(image);
                LeadOrFollow(existing);
            }
        }
    }

    private void Reconfigure(MetadataImage cluster, TopicImage topic)
    {
        if (SettingsOf(cluster, topic) is { } settings && _byId.TryGetValue(topic.Id, out var replicas))
        {
            var config = LogConfigs.From(settings, isTiered: topic.Remote is not null, hasStore: Tiering is not null);
            replicas.Newest = (replicas.Newest.Topic, settings, config);
            foreach (var replica in replicas.All)
            {
                replica.Update(settings, config);
            }
        }
    }

    internal TopicSettings? SettingsOf(MetadataImage cluster, TopicImage topic)
    {
        try
        {
            return _settingsOf(cluster, topic.Overrides);
        }
        catch (ConfigException exception)
        {
            _logger.LogError(exception, "Topic {Topic} has an invalid configuration", topic.Name);
            return null;
        }
    }
}
