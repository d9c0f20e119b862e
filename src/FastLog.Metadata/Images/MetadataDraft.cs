using System.Collections.Immutable;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Metadata.Images;

/// <summary>
/// Applies metadata records to an image and gives the next image. Copies only the tables that the records touch, each
/// at most once: a replay of the whole log costs one copy, not one for each record.
/// </summary>
public sealed class MetadataDraft
{
    private readonly MetadataImage _before;
    private readonly Dictionary<Guid, TopicDraft?> _topics = [];
    private readonly Dictionary<string, TopicDraft> _topicsByName = new(StringComparer.Ordinal);
    private readonly HashSet<ConfigResource> _changedConfigs = [];
    private readonly List<RemovedReplica> _removedReplicas = [];
    private readonly Dictionary<string, IMetadataRecord> _keptChanges = new(StringComparer.Ordinal);
    private readonly HashSet<string> _keptKeys = new(StringComparer.Ordinal);
    private KeptRecords _kept;
    private SortedDictionary<int, BrokerImage>? _brokers;
    private Dictionary<string, short>? _features;
    private Dictionary<ConfigResource, IReadOnlyDictionary<string, string>>? _configs;
    private SortedDictionary<int, ControllerImage>? _controllers;
    private RemoteFolder? _clusterFolder;
    private ImmutableList<RemoteFolder> _retiredFolders;
    private ImmutableSortedDictionary<Guid, MirrorImage> _mirrors;
    private ImmutableHashSet<ConfigResource> _chosenMinimums;
    private ImmutableDictionary<(ConfigResource, string Key), string> _configAuthors;
    private Deletions _deletions;
    private MetadataDraft? _ofDeletedTopic;
    private ChangeHistory _changes;
    private long _nextProducerId;
    private long _lastOffset;
    private int _lastEpoch;

    /// <summary>Starts from an image, which stays as it is.</summary>
    /// <param name="before">The image that the records follow.</param>
    public MetadataDraft(MetadataImage before)
    {
        ArgumentNullException.ThrowIfNull(before);
        _before = before;
        (_clusterFolder, _retiredFolders) = (before.ClusterFolder, before.RetiredFolders);
        _kept = before.Kept;
        _mirrors = before.Mirrors;
        _deletions = before.Deletions;
        _chosenMinimums = before.ChosenMinimums;
        _configAuthors = before.ConfigAuthors;
        _changes = before.Changes;
        _nextProducerId = before.NextProducerId;
        _lastOffset = before.LastOffset;
        _lastEpoch = before.LastEpoch;
    }

    /// <summary>Applies the next record. A kind of record that says nothing to the image moves only the
    /// offset.</summary>
    /// <param name="record">The record.</param>
    /// <param name="offset">Its offset, higher than every one before.</param>
    /// <param name="epoch">The epoch of its batch.</param>
    public void Apply(IMetadataRecord record, long offset, int epoch)
    {
        Invariant.Check(offset > _lastOffset, "metadata records are applied in order, each once");
        _lastOffset = offset;
        _lastEpoch = epoch;
        Apply(record);
    }

    /// <summary>Applies a snapshot, which stands for all records below an offset.</summary>
    /// <param name="records">The snapshot's records.</param>
    /// <param name="endOffset">The first offset that it does not stand for.</param>
    /// <param name="epoch">Epoch of the last record that it stands for.</param>
    public void ApplySnapshot(IReadOnlyList<IMetadataRecord> records, long endOffset, int epoch)
    {
        ArgumentNullException.ThrowIfNull(records);
        Invariant.Check(endOffset > _lastOffset, "a snapshot comes before the records behind it");
        foreach (var record in records)
        {
            Apply(record);
        }
        _lastOffset = endOffset - 1;
        _lastEpoch = epoch;
    }

    private void Apply(IMetadataRecord record)
    {
        switch (record)
        {
            case TopicRecord topic:
                Apply(topic);
                break;
            case PartitionRecord partition:
                FindTopic(partition.TopicId).Apply(partition);
                break;
            case PartitionChangeRecord change:
                _removedReplicas.AddRange(FindTopic(change.TopicId).Apply(change, IsRegistered)
                    .Select(brokerId => new RemovedReplica(change.TopicId, change.PartitionId, brokerId)));
                break;
            case RemoveTopicRecord removed:
                Apply(removed);
                break;
            case ConfigRecord config:
                Apply(config);
                break;
            case FeatureLevelRecord feature:
                Apply(feature);
                break;
            case ProducerIdsRecord producerIds:
                _nextProducerId = producerIds.NextProducerId;
                break;
            case RegisterControllerRecord controller:
                ChangeControllers()[controller.ControllerId] = ControllerRecords.ToImage(controller);
                _deletions = _deletions.AfterRegistration(ChangeControllers()[controller.ControllerId].Features);
                break;
            case RegisterBrokerRecord broker:
                BrokerRecords.Apply(broker, this);
                _deletions = _deletions.AfterRegistration(ChangeBrokers()[broker.BrokerId].Features);
                break;
            case NoOpRecord tagged:
                Apply(tagged);
                break;
            case UnregisterControllerRecord gone:
                ChangeControllers().Remove(gone.ControllerId);
                break;
            case ClearElrRecord cleared:
                Apply(cleared);
                break;
            case RemoteFolderRecord folder:
                Apply(folder);
                break;
            case RemoteLogRecord log:
                var tiered = FindTopic(log.TopicId);
                tiered.Remote = RemoteRecords.Apply(tiered.Remote, log);
                break;
            case MirrorRecord mirror:
                Keep(MirrorRecords.Apply(_mirrors.GetValueOrDefault(mirror.MirrorId), mirror));
                break;
            case MirrorNoteRecord note:
                Keep(MirrorRecords.Apply(_mirrors.GetValueOrDefault(note.MirrorId), note));
                break;
            case RemoveMirrorRecord gone:
                _mirrors = _mirrors.Remove(gone.MirrorId);
                break;
            case MirrorTopicRecord topic:
                FindTopic(topic.TopicId).Mirror = MirrorRecords.Apply(FindTopic(topic.TopicId).Mirror, topic);
                break;
            case MirrorPartitionRecord part:
                FindTopic(part.TopicId).Mirror = MirrorRecords.Apply(FindTopic(part.TopicId).Mirror, part);
                break;
            case var kept when KeptRecords.KeyOf(kept) is { } key:
                _keptChanges[key] = kept;
                _keptKeys.Add(key);
                break;
            default:
                BrokerRecords.Apply(record, this);
                break;
        }
    }

    /// <summary>The next image and what differs in it.</summary>
    public MetadataDelta ToDelta()
    {
        var after = new MetadataImage(
            _before.ClusterId,
            _lastOffset,
            _lastEpoch,
            _before.TopicTable.With(_topics),
            _brokers is null ? [.. _before.Brokers] : [.. _brokers.Values],
            _features ?? _before.Features,
            _configs ?? _before.Configs,
            _nextProducerId)
        {
            Controllers = _controllers is null ? _before.Controllers : [.. _controllers.Values],
            Kept = KeptSoFar(),
            ClusterFolder = _clusterFolder,
            RetiredFolders = _retiredFolders,
            Mirrors = _mirrors,
            Changes = _changes,
            Deletions = _deletions,
            ChosenMinimums = _chosenMinimums,
            ConfigAuthors = _configAuthors,
        };
        return new MetadataDelta(
            _before,
            after,
            [.. _topics.Keys],
            _changedConfigs)
        {
            RemovedReplicas = _removedReplicas,
            TouchedKeptKeys = [.. _keptKeys],
        };
    }

    /// <summary>The brokers, to be changed by <see cref="BrokerRecords"/>.</summary>
    internal SortedDictionary<int, BrokerImage> ChangeBrokers()
    {
        if (_brokers is null)
        {
            _brokers = [];
            foreach (var broker in _before.Brokers)
            {
                _brokers.Add(broker.Id, broker);
            }
        }
        return _brokers;
    }

    private SortedDictionary<int, ControllerImage> ChangeControllers() =>
        _controllers ??= new(_before.Controllers.ToDictionary(known => known.Id));

    private bool IsRegistered(int brokerId) =>
        _brokers?.ContainsKey(brokerId) ?? _before.FindBroker(brokerId) is not null;

    private KeptRecords KeptSoFar()
    {
        _kept = _kept.With(_keptChanges);
        _keptChanges.Clear();
        return _kept;
    }

    private TopicDraft FindTopic(Guid id)
    {
        if (_topics.TryGetValue(id, out var draft))
        {
            Invariant.Check(draft is not null, "a removed topic is changed no more");
            return draft;
        }
        var image = _before.FindTopic(id);
        Invariant.Check(image is not null, "a changed topic exists");
        return Add(new TopicDraft(image));
    }

    private TopicDraft? FindTopic(string name)
    {
        if (_topicsByName.TryGetValue(name, out var draft))
        {
            return draft;
        }
        var image = _before.FindTopic(name);
        // An id that is drafted but not found by name is one that these records removed.
        return image is null || _topics.ContainsKey(image.Id) ? null : Add(new TopicDraft(image));
    }

    private TopicDraft Add(TopicDraft draft)
    {
        Invariant.Check(_topics.TryAdd(draft.Id, draft), "a topic id is used once");
        Invariant.Check(_topicsByName.TryAdd(draft.Name, draft), "two topics never have one name");
        return draft;
    }

    private void Keep(MirrorImage mirror) => _mirrors = _mirrors.SetItem(mirror.Id, mirror);

    private void Apply(TopicRecord record) => Add(new TopicDraft(record));

    private void Apply(RemoveTopicRecord record)
    {
        var draft = FindTopic(record.TopicId);
        _topics[record.TopicId] = null;
        _topicsByName.Remove(draft.Name);
        _chosenMinimums = _chosenMinimums.Remove(new(ConfigResourceType.Topic, draft.Name));
        _deletions = record.ExpiresMs == 0
            ? _deletions.Without(draft.Id)
            : _deletions.With(new(draft.Id, draft.Name, record.DeletedMs, record.ExpiresMs)
            {
                Topic = draft.ToImage(),
                Acls = KeptSoFar().Acls,
            });
    }

    private void Apply(NoOpRecord record)
    {
        if (Change.Decode(record.Change) is { } change)
        {
            _changes = _changes.With(change);
        }

        if (!record.OfDeletedTopic.IsEmpty)
        {
            _ofDeletedTopic ??= new(MetadataImage.Empty(_before.ClusterId));
            _ofDeletedTopic.Apply(MetadataCodec.Decode(record.OfDeletedTopic));
        }

        foreach (var data in record.Deletions)
        {
            var unwrapped = _ofDeletedTopic?.FindTopic(data.TopicId).ToImage();
            _deletions = DeletionRecords.Apply(_deletions, data, unwrapped, KeptSoFar().Acls);
            _ofDeletedTopic = null;
        }
    }

    private void Apply(RemoteFolderRecord record)
    {
        var (folder, state) = (new RemoteFolder(record.FolderId, record.Name), (RemoteFolderState)record.State);
        if (record.TopicId != Guid.Empty)
        {
            FindTopic(record.TopicId).Remote = state == RemoteFolderState.InUse ? new RemoteTopic(folder) : null;
        }
        else if (state == RemoteFolderState.InUse)
        {
            _clusterFolder = folder;
        }

        _retiredFolders = state == RemoteFolderState.Retired
            ? _retiredFolders.Add(folder)
            : _retiredFolders.RemoveAll(retired => retired.Id == folder.Id);
    }

    private void Apply(ClearElrRecord record)
    {
        if (record.TopicName.Length > 0)
        {
            FindTopic(record.TopicName)?.ClearEligibleLeaders();
            return;
        }

        foreach (var topic in _before.Topics)
        {
            FindTopic(topic.Name);
        }

        foreach (var topic in _topicsByName.Values)
        {
            topic.ClearEligibleLeaders();
        }
    }

    private void Apply(FeatureLevelRecord record)
    {
        _features ??= new Dictionary<string, short>(_before.Features, StringComparer.Ordinal);
        if (record.FeatureLevel == 0)
        {
            _features.Remove(record.Name);
        }
        else
        {
            _features[record.Name] = record.FeatureLevel;
        }
    }

    private void Apply(ConfigRecord record)
    {
        var resource = new ConfigResource((ConfigResourceType)record.ResourceType, record.ResourceName);
        if (record.Name == ReplicaKeys.Minimum)
        {
            _chosenMinimums = record.IsChosen ? _chosenMinimums.Add(resource) : _chosenMinimums.Remove(resource);
        }
        if (ConfigAuthor.IsKeptFor(resource.Type, record.Name))
        {
            var key = (resource, record.Name);
            _configAuthors = record.SetBy.Length > 0
                ? _configAuthors.SetItem(key, record.SetBy)
                : _configAuthors.Remove(key);
        }
        if (resource.Type == ConfigResourceType.Topic)
        {
            // A configuration outlives its topic by no record; one without a topic is nobody's.
            FindTopic(record.ResourceName)?.Apply(record);
            return;
        }
        _configs ??= new Dictionary<ConfigResource, IReadOnlyDictionary<string, string>>(_before.Configs);
        var values = _configs.TryGetValue(resource, out var old)
            ? new Dictionary<string, string>(old, StringComparer.Ordinal)
            : new Dictionary<string, string>(StringComparer.Ordinal);
        if (record.Value is { } value)
        {
            values[record.Name] = value;
        }
        else
        {
            values.Remove(record.Name);
        }
        _changedConfigs.Add(resource);
        if (values.Count == 0)
        {
            _configs.Remove(resource);
        }
        else
        {
            _configs[resource] = values;
        }
    }
}
