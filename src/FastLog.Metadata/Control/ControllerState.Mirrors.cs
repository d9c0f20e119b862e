using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Control;

/// <content>AlterMirror: what operators do to a mirror as a whole.</content>
public sealed partial class ControllerState
{
    // Every node holds the notes in memory. A controller of 0.9.0 refuses every change of a mirror that has more.
    private const int MirrorNotesMax = 100_000;

    /// <summary>The mirror as a request to create or update it would leave it.</summary>
    public static MirrorImage Updated(MirrorImage mirror, AlterMirrorRequest request) => mirror with
    {
        BootstrapServers = request.BootstrapServers ?? mirror.BootstrapServers,
        BytesPerSecond = request.BytesPerSecond < 0 ? mirror.BytesPerSecond : request.BytesPerSecond,
        Properties = request.Properties is null
            ? mirror.Properties
            : MirrorImage.NoValues.SetItems(request.Properties
                .Where(one => one.Value is not null)
                .Select(one => KeyValuePair.Create(one.Name, one.Value!))),
    };

    /// <summary>Null unless a request would have stored secrets sent to an address that they were not given for.
    /// </summary>
    public static Refusal? CheckSecretsStay(MirrorImage mirror, AlterMirrorRequest request)
    {
        var known = HostAndPort.TryParseList(mirror.BootstrapServers) ?? [];
        var hasSecrets = mirror.Properties.Keys.Any(
            key => !MirrorImage.MayShow(key) || key.StartsWith("sasl.", StringComparison.Ordinal));
        return hasSecrets && request is { Properties: null, BootstrapServers: { } servers }
            && (HostAndPort.TryParseList(servers) ?? []).Except(known).Any()
                ? new(
                    ErrorCode.InvalidRequest,
                    $"The saved credentials of mirror '{mirror.Name}' are sent only to the addresses that they were "
                    + "configured for. To change the address, give the source's client properties again "
                    + "(--source-config FILE).")
                : null;
    }

    /// <summary>Null when all nodes can read the records of mirrors.</summary>
    public static Refusal? CheckMirrorsAreKnown(MetadataImage image)
    {
        const string Feature = FeatureLevels.MirrorVersion;
        var fault = image.Features.ContainsKey(Feature) ? null
            : Array.Find(image.Brokers.ToArray(), one => Lacks(one.Features)) is { } broker
                ? $"Broker {broker.Id} lacks mirroring. Upgrade it; if it is gone, unregister it."
            : image.Controllers.FirstOrDefault(one => Lacks(one.Features)) is { } controller
                ? $"Controller {controller.Id} lacks mirroring. Upgrade it; if it is gone, "
                    + $"raise the feature {Feature} to 1."
            : null;
        return fault is null ? null : new(ErrorCode.InvalidUpdateVersion, fault);

        static bool Lacks(IEnumerable<SupportedFeature> features) => features.All(known => known.Name != Feature);
    }

    /// <summary>Creates, changes or deletes a mirror.</summary>
    internal Decision<AlterMirrorResponse> AlterMirror(MetadataImage image, AlterMirrorRequest request, long unixMs)
    {
        var (action, mirror) = ((MirrorAction)request.Action, image.FindMirror(request.Name));
        if (CheckMirror(image, mirror, request) is { } refusal)
        {
            return new([], new() { ErrorCode = refusal.Error, ErrorMessage = refusal.Message });
        }

        mirror ??= new MirrorImage(_newId(), request.Name, "", request.SourceClusterId);
        var response = new AlterMirrorResponse();
        var changes = action switch
        {
            // The level comes first: a node that does not know it stops there.
            MirrorAction.Create =>
            [
                new FeatureLevelRecord { Name = FeatureLevels.MirrorVersion, FeatureLevel = 1 },
                MirrorRecords.Of(Updated(mirror, request)),
            ],
            MirrorAction.Update => Change(Updated(mirror, request)),
            MirrorAction.AddTopics => AddMirroredTopics(image, mirror, request, response),
            MirrorAction.Pause => Change(mirror with { IsPaused = true }),
            MirrorAction.Resume => Change(mirror with { IsPaused = false }).Concat(ClearFaults(image, mirror)),
            MirrorAction.Switch => BeginSwitch(image, mirror, request, response, unixMs),
            _ => [new RemoveMirrorRecord { MirrorId = mirror.Id }],
        };
        var notes = request.Notes
            .Where(note => action != MirrorAction.Delete && mirror.Notes.GetValueOrDefault(note.Name) != note.Value)
            .Select(note => new MirrorNoteRecord { MirrorId = mirror.Id, Name = note.Name, Value = note.Value });
        return new(request.ValidateOnly ? [] : [.. changes.Concat(notes).Select(RecordVersions.Versioned)], response);

        IMetadataRecord[] Change(MirrorImage changed) => changed == mirror ? [] : [MirrorRecords.Of(changed)];
    }

    private static Refusal? CheckMirror(MetadataImage image, MirrorImage? mirror, AlterMirrorRequest request)
    {
        var action = (MirrorAction)request.Action;
        if (mirror is null != (action == MirrorAction.Create))
        {
            return mirror is null
                ? new(ErrorCode.ResourceNotFound, $"There is no mirror '{request.Name}'.")
                : new(ErrorCode.DuplicateResource, $"Mirror '{request.Name}' already exists.");
        }

        var notes = mirror?.Notes ?? MirrorImage.NoValues;
        var addedCount = request.Notes.Count(note => note.Value is not null && !notes.ContainsKey(note.Name));
        var fault = !Enum.IsDefined(action) ? $"The mirror request has the unknown action {request.Action}."
            : TopicNames.Check(request.Name) is not null
                ? $"A mirror's name must consist of 1 to {TopicNames.LengthCharsMax} letters, digits, '.', '_' and '-'."
            : HostAndPort.TryParseList(request.BootstrapServers ?? mirror?.BootstrapServers ?? "") is null
                ? "The source's address must be HOST:PORT, or several of them with commas between."
            : mirror is null && request.SourceClusterId.Length == 0 ? "The source's cluster id is not known."
            : request.SourceClusterId == image.ClusterId
                ? $"The source has this cluster's id, {image.ClusterId}. A cluster cannot mirror itself."
            : notes.Count + addedCount > MirrorNotesMax
                ? $"A mirror can store at most {MirrorNotesMax} entries of sync state (notes) in the cluster metadata."
            : FindDuplicates(request.Topics.Select(topic => topic.Name)).Count > 0
                ? "The request names the same topic twice."
            : action == MirrorAction.Delete && CopiedBy(image, mirror!).FirstOrDefault() is { } copied
                ? $"Mirror '{request.Name}' still copies '{copied.Name}'. Promote, fail over or delete its topics."
            : null;
        return fault is not null ? new(ErrorCode.InvalidRequest, fault)
            : (action == MirrorAction.Update ? CheckSecretsStay(mirror!, request) : null)
                ?? CheckMirrorsAreKnown(image);
    }

    private static IEnumerable<TopicImage> CopiedBy(MetadataImage image, MirrorImage mirror) =>
        image.Topics.Where(topic => topic.Mirror is { IsCopying: true } copy && copy.MirrorId == mirror.Id);

    private static IEnumerable<IMetadataRecord> ClearFaults(MetadataImage image, MirrorImage mirror) =>
        from topic in CopiedBy(image, mirror)
        from partition in topic.Mirror!.Recorded
        where partition.Value.Fault is not null
        select MirrorRecords.Of(topic.Id, partition.Key, partition.Value with { Fault = null });
}
