using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Quorum;

/// <summary>
/// Copies of all voters' disks, which are put back at the end of a history. An observer that knows later records as
/// committed must keep them and refuse the leader, and must follow it again once its folder is removed.
/// </summary>
internal sealed class OlderCopies
{
    private const int AwayMsMax = 10_000;
    private const int PatienceMs = 60_000;

    private readonly SimulatedWorld _world;
    private readonly SimulatedNetwork _network;
    private readonly List<(QuorumNode Voter, Dictionary<string, byte[]> Files)> _copies;
    private readonly long _endOffset;

    /// <summary>Takes the copies, of voters that are up, which may then go on in later epochs.</summary>
    public OlderCopies(SimulatedWorld world, SimulatedNetwork network, IReadOnlyList<QuorumNode> voters)
    {
        _world = world;
        _network = network;
        _copies = [.. voters.Select(voter => (voter, Copy(voter)))];
        _endOffset = voters.Max(voter => voter.Log!.LogEndOffset);
        for (var i = world.Random.Next(3); i > 0; i--)
        {
            _copies.ForEach(copy => copy.Voter.Kill());
            _copies.ForEach(copy => copy.Voter.Start());
        }
    }

    /// <summary>Whether the observer has something to lose, and a batch to compare.</summary>
    public bool AreOlderThan(QuorumNode observer) =>
        observer.Rules!.HighWatermark > _endOffset && observer.Log!.LogEndOffset > observer.Log.LogStartOffset;

    public void PutBack(QuorumNode observer)
    {
        var committedOffset = observer.Rules!.HighWatermark;
        if (_world.Happens(0.6))
        {
            _world.Pick<Action>([observer.Stop, observer.Kill])();
        }

        foreach (var (voter, files) in _copies)
        {
            _network.Cut(observer.Id, voter.Id);
            voter.Kill();
            voter.ReplaceDisk();
            voter.Disk.CreateDirectory(QuorumNode.Folder);
            files.ToList().ForEach(file => voter.Disk.WriteAll(file.Key, file.Value));
            voter.Disk.SyncAll("/");
        }

        _copies.ForEach(copy => copy.Voter.Start());
        _world.RunUntil(_world.NowMs + _world.Random.Next(AwayMsMax), static () => false);
        _network.Heal();
        observer.Start();
        var log = observer.Log!;
        _world.RunUntil(_world.NowMs + PatienceMs, () => !observer.IsUp);
        if (observer.IsUp || log.LogEndOffset < committedOffset)
        {
            throw new SimulationFailure(
                $"node {observer.Id} had committed {committedOffset}, and goes on under a leader that lacks it");
        }

        observer.Disk.DeleteDirectory(QuorumNode.Folder);
        observer.Start();
        _world.RunUntil(_world.NowMs + PatienceMs, () => observer.Rules is not { IsCaughtUp: false });
        if (observer.Rules is not { IsCaughtUp: true })
        {
            throw new SimulationFailure($"node {observer.Id} does not catch up without its folder");
        }
    }

    private static Dictionary<string, byte[]> Copy(QuorumNode voter) => new[] { QuorumNode.Root, QuorumNode.Folder }
        .SelectMany(folder => voter.Disk.ListFiles(folder).Select(name => $"{folder}/{name}"))
        .Order(StringComparer.Ordinal)
        .ToDictionary(path => path, voter.Disk.ReadAll);
}
