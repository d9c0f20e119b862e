using System.Globalization;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Metadata.Control;

/// <summary>Changes that are written as one batch, so that the next controller finds all of them or none.</summary>
/// <param name="Configs">Configs to change.</param>
/// <param name="Reassignments">Reassignments to begin or cancel.</param>
/// <param name="Elections">Other partitions, whose preferred leader is to be elected.</param>
/// <param name="IsAllOrNothing">Whether a part that is refused stops the others.</param>
public sealed record ReplicaChanges(
    IReadOnlyList<ConfigAlteration> Configs,
    IReadOnlyList<PartitionReassignment> Reassignments,
    IReadOnlyList<TopicPartition> Elections,
    bool IsAllOrNothing);

/// <content>What automatic balancing changes, and cordons.</content>
public sealed partial class Controller
{
    /// <summary>Makes changes that are chosen on the newest image, with no other request in between.</summary>
    /// <param name="choose">Chooses them; null when they are no longer wanted. It must be quick, and is asked
    /// again while leaders get ready to hand over.</param>
    /// <param name="cancellation">Gives up waiting for the turn; what has begun is completed.</param>
    /// <returns>Null when they were made, else why not.</returns>
    public async ValueTask<string?> ChangeReplicasAsync(
        Func<MetadataImage, ReplicaChanges?> choose, CancellationToken cancellation)
    {
        Author.Current = Author.OfNode("automatic balancing");
        var outcome = await HandOverAsync(image => Decide(image, choose(image)), cancellation).ConfigureAwait(false);
        return outcome.Error == ErrorCode.None ? outcome.Result : outcome.Message ?? outcome.Error.Message();
    }

    private void TellCordon(MetadataImage before, ConfigResource changed)
    {
        if (changed.Type != ConfigResourceType.Broker
            || !int.TryParse(changed.Name, CultureInfo.InvariantCulture, out var id)
            || before.IsCordonedByConfig(id) == Current.IsCordonedByConfig(id))
        {
            return;
        }

        var what = before.IsCordonedByConfig(id) ? "uncordoned" : "cordoned";
        _logger.LogInformation(ClusterEvents.Of($"broker-{what}"), "Broker {BrokerId} {What}", id, what);
    }

    private Decision<string?> Decide(MetadataImage image, ReplicaChanges? changes)
    {
        if (changes is null)
        {
            return new([], "the cluster has changed in the meantime");
        }

        var configs = _state.AlterConfigs(image, changes.Configs, validateOnly: false);
        var moves = _state.AlterReassignments(image, changes.Reassignments);
        var elections = _state.ElectLeaders(image, ElectionType.Preferred, changes.Elections, Sessions);
        var refusal = configs.Result.Select(result => (result.Error, result.Message))
            .Concat(moves.Result.Select(result => (result.Error, result.Message)))
            .FirstOrDefault(result => result.Error != ErrorCode.None);
        return changes.IsAllOrNothing && refusal.Error != ErrorCode.None
            ? new([], refusal.Message ?? refusal.Error.Message())
            : new([.. configs.Records, .. moves.Records, .. elections.Records], null);
    }
}
