using FastLog.Raft.Log;
using FastLog.Raft.Quorum;
using FastLog.Simulation.Machines;
using FastLog.Storage.Inspection;

namespace FastLog.Simulation.Quorum;

/// <summary>
/// One node's disk, which gives back less or other than was synced, again and again: each time while the node is down,
/// and often after an outage of all. It leaves out only what RAFT.md names as beyond knowing.
/// </summary>
internal sealed class LyingDisk(SimulatedWorld world, IReadOnlyList<QuorumNode> nodes, QuorumNode victim, bool isStatic)
{
    private int _plannedBoot;
    private bool _hasEnded;

    public QuorumNode Victim => victim;

    public void End() => _hasEnded = true;

    public void Strike()
    {
        if (victim is not { Log: not null, HasCommitted: true } || _plannedBoot == victim.BootsCount)
        {
            return;
        }

        _plannedBoot = victim.BootsCount;
        if (world.Happens(0.6))
        {
            Hit(world.Happens(0.5) ? victim.Kill : victim.Stop, () => long.MaxValue);
            return;
        }

        // A power cut may take the promises of the last second with it.
        victim.DurableEndLow = victim.Log.DurableEndOffset;
        victim.After(
            PromisesFile.SyncDelayMs + 1,
            () => world.After(0, () => Hit(victim.LosePower, () => victim.DurableEndLow)));
    }

    private void Hit(Action end, Func<long> belowOffset)
    {
        if (_hasEnded || victim.Rules is not { } rules || victim.BootsCount != _plannedBoot)
        {
            return;
        }

        victim.Disk.StepsToCrash = -1;
        var wasWhole = rules.Standing == Standing.Whole;
        end();
        if (world.Happens(0.6))
        {
            nodes.ToList().ForEach(node => node.LosePower());
        }

        victim.Disk.SyncAll("/");
        if (victim.Disk.DirectoryExists(QuorumNode.Folder))
        {
            Damage(wasWhole, belowOffset());
        }

        victim.Disk.SyncAll("/");
        if (world.Happens(0.5))
        {
            // Two that could elect a leader between them.
            victim.Start();
            world.Pick(nodes).Start();
        }
    }

    private void Damage(bool wasWhole, long belowOffset)
    {
        var disk = victim.Disk;
        List<string> names = [.. disk.ListFiles(QuorumNode.Folder).Order(StringComparer.Ordinal)];
        switch (world.Random.Next(10))
        {
            case 0:
                world.History.Note($"the disk of {victim.Id} loses the metadata log's folder");
                disk.DeleteDirectory(QuorumNode.Folder);
                break;
            case 1 or 2 when isStatic && nodes.All(node => node.HasCommitted):
                victim.EmptyDirectory();
                break;
            case 3 when wasWhole:
                Flip(PromisesFile.PathIn(QuorumNode.Root), PromisesFormat.SizeInBytes);
                Flip(PromisesFile.PathIn(QuorumNode.Root), PromisesFormat.SizeInBytes);
                break;
            case < 7:
                var suffix = world.Pick([".log", ".log", ".checkpoint", QuorumStateFile.FileName]);
                DamageOne(names.FindAll(name => name.EndsWith(suffix, StringComparison.Ordinal)), belowOffset);
                break;
            default:
                DamageOne(names, belowOffset);
                break;
        }
    }

    private void DamageOne(List<string> names, long belowOffset)
    {
        var path = names.Count == 0 ? null : $"{QuorumNode.Folder}/{world.Pick(names)}";
        if (path is null || CountOpenToDamage(path, belowOffset) is not (> 0 and var bytesCount))
        {
            return;
        }

        switch (world.Random.Next(5))
        {
            case 0:
                world.History.Note($"the disk of {victim.Id} loses {path}");
                victim.Disk.DeleteFile(path);
                break;
            case 1 or 2:
                var length = world.Random.Next(bytesCount);
                world.History.Note($"the disk of {victim.Id} keeps {length} bytes of {path}");
                victim.Disk.WriteAll(path, victim.Disk.ReadAll(path).AsSpan(0, length));
                break;
            default:
                Flip(path, bytesCount);
                break;
        }
    }

    private int CountOpenToDamage(string path, long belowOffset)
    {
        if (!path.EndsWith(".log", StringComparison.Ordinal))
        {
            // Another digit at the end of quorum-state is the version of a later release, which stops the start.
            var versionBytes = path.EndsWith(QuorumStateFile.FileName, StringComparison.Ordinal) ? 2 : 0;
            return (int)victim.Disk.FileLength(path) - versionBytes;
        }

        var bytesCount = 0;
        using var batches = new BatchFileReader(victim.Disk, path);
        while (batches.MoveNext() && batches.IsCrcValid && batches.Header.NextOffset <= belowOffset)
        {
            bytesCount = (int)batches.NextPosition;
        }

        return bytesCount;
    }

    private void Flip(string path, int bytesCount)
    {
        var (position, bit) = (world.Random.Next(bytesCount), world.Random.Next(8));
        world.History.Note($"the disk of {victim.Id} flips bit {bit} of byte {position} in {path}");
        victim.Disk.FlipBit(path, position, bit);
    }
}
