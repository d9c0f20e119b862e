using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Disks;

/// <summary>The kinds of damage, and the older copies that directories are put back from.</summary>
internal sealed class DiskVandal(SimulatedWorld world, IReadOnlyList<PartitionCopies> partitions)
{
    public const string Identity = "meta.properties";

    private const string Root = NodeMachine.Root;
    private const string Journal = "commit-journal";
    private const string JournalPath = $"{Root}/{Journal}";
    private const int EpochPosition = 12;

    private readonly List<(NodeMachine Broker, SimulatedFileSystem Disk, string Taken)> _copies = [];

    public static Damage LoseFolder(NodeMachine broker, PartitionCopies partition)
    {
        broker.Disk.Lose(partition.Folder.Path);
        return new Damage(broker, "lost folder", partition.Folder.Path) { Hit = [partition] };
    }

    /// <summary>Takes a copy of a broker's directory, whatever the broker is doing.</summary>
    public void Copy(NodeMachine broker)
    {
        var state = broker.IsUp ? "while it ran"
            : broker.Disk.FileExists($"{Root}/.kafka_cleanshutdown") ? "after a clean stop"
            : "after a crash";
        world.History.Note($"the directory of broker {broker.Id} is copied {state}");
        var copy = broker.Disk.Copy(Root, isSyncedOnly: broker.IsUp && world.Happens(0.5));
        _copies.Add((broker, copy, $"taken at {world.Passed} {state}"));
    }

    /// <summary>Does some damage.</summary>
    /// <returns>Null when the disk has nothing to damage.</returns>
    public Damage? Strike(NodeMachine broker)
    {
        var own = partitions.Where(partition => partition.Image.HasReplica(broker.Id)).ToList();
        for (var attempt = 0; attempt < 20 && own.Count > 0 && broker.Disk.DirectoryExists(Root); attempt++)
        {
            if (TryStrike(broker, world.Pick(own)) is { } damage)
            {
                return damage;
            }
        }

        return null;
    }

    public Damage? PutDirectoryBack(NodeMachine broker) => PutBack(broker, "directory put back", Root, partitions);

    private Damage Empty(NodeMachine broker, bool keepsIdentity)
    {
        var disk = broker.Disk;
        foreach (var name in disk.ListFiles(Root).Concat(disk.ListDirectories(Root)))
        {
            if (!keepsIdentity || name != Identity)
            {
                disk.Lose($"{Root}/{name}");
            }
        }

        var kind = keepsIdentity ? $"directory emptied but for {Identity}" : "directory emptied";
        return new Damage(broker, kind, Root)
        {
            Hit = partitions,
            HasLostIdentity = !keepsIdentity,
            IsOlderDirectory = keepsIdentity,
        };
    }

    private static string KindOf(string path) => char.IsAsciiDigit(Path.GetFileName(path)[0])
        ? Path.GetExtension(path)
        : Path.GetFileName(path);

    private static List<int> BatchPositions(byte[] segment)
    {
        List<int> positions = [0];
        foreach (var batch in StoredBatch.Split(segment))
        {
            positions.Add(positions[^1] + batch.SizeBytes);
        }

        return positions.FindAll(position => position < segment.Length);
    }

    private Damage? TryStrike(NodeMachine broker, PartitionCopies partition)
    {
        var (disk, folder) = (broker.Disk, partition.Folder);
        var files = folder.Files(disk).Concat(disk.ListFiles(Root).Order(StringComparer.Ordinal)
            .Select(name => $"{Root}/{name}")).Where(path => disk.FileLength(path) > 0).ToList();
        var segments = files.FindAll(folder.IsSegment);
        var segment = segments.Count == 0 ? null : world.Happens(0.6) ? segments[^1] : world.Pick(segments);
        // By kind first, or the many indexes would crowd out the few checkpoints.
        var kinds = files.Except(segments).GroupBy(KindOf).ToList();
        var other = kinds.Count == 0 ? null : world.Pick(world.Pick(kinds).ToList());
        return world.Random.Next(23) switch
        {
            < 3 when segment is not null => FlipInSegment(broker, partition, segment),
            >= 3 and < 8 when other is not null => FlipInOther(broker, other),
            8 or 9 or 10 when segment is not null => ShortenSegment(broker, partition, segment),
            11 when other is not null => ShortenOther(broker, other),
            12 or 13 when segment is not null => LoseSegment(broker, partition, segment),
            14 when disk.DirectoryExists(folder.Path) => LoseFolder(broker, partition),
            15 or 16 => Empty(broker, keepsIdentity: world.Happens(0.5)),
            17 or 18 => PutDirectoryBack(broker),
            19 => PutBack(broker, "folder put back", folder.Path, [partition]),
            20 or 21 when files.Contains(JournalPath) => FlipInOther(broker, JournalPath),
            22 when files.Contains(JournalPath) => LoseJournal(broker),
            _ => null,
        };
    }

    private Damage FlipInSegment(NodeMachine broker, PartitionCopies partition, string path)
    {
        var bytes = broker.Disk.ReadAll(path);
        // A busy log's file may end in the zeros of a direct write.
        var end = Math.Min(bytes.Length, bytes.AsSpan().LastIndexOfAnyExcept((byte)0) + 2);
        var position = world.Random.Next(world.Happens(0.3) ? Math.Max(0, end - 200) : 0, end);
        var inBatch = position - BatchPositions(bytes).FindLast(start => start <= position);
        if (inBatch is >= EpochPosition and < EpochPosition + sizeof(int))
        {
            partition.HasWrongEpoch = partition.Check.MayDiverge = true;
        }

        var damage = Flip(broker, path, bytes, position);
        return damage with { Hit = [partition], Detail = $"{damage.Detail}, byte {inBatch} of its batch" };
    }

    private Damage FlipInOther(NodeMachine broker, string path)
    {
        var bytes = broker.Disk.ReadAll(path);
        if (KindOf(path) != Journal)
        {
            return Flip(broker, path, bytes, world.Random.Next(bytes.Length));
        }

        // Most of the journal is zeros that nobody reads.
        var from = world.Random.Next(bytes.AsSpan().LastIndexOfAnyExcept((byte)0) + 1);
        var position = from + Math.Max(0, bytes.AsSpan(from).IndexOfAnyExcept((byte)0));
        return Flip(broker, path, bytes, position) with { Hit = partitions, IsInJournal = true, Flipped = null };
    }

    private Damage Flip(NodeMachine broker, string path, byte[] bytes, int position)
    {
        var bits = world.Happens(0.3) ? 0xFF : 1 << world.Random.Next(8);
        var flipped = new FlippedByte(path, position, bytes[position], (byte)(bytes[position] ^ bits));
        flipped.Flip(broker.Disk);
        var detail = $"{path}, byte {position} of {bytes.Length} from 0x{flipped.Before:x2} to 0x{flipped.After:x2}";
        return new Damage(broker, $"flipped byte in {KindOf(path)}", detail) { Flipped = flipped };
    }

    private Damage ShortenSegment(NodeMachine broker, PartitionCopies partition, string path)
    {
        var bytes = broker.Disk.ReadAll(path);
        var positions = BatchPositions(bytes);
        var border = world.Pick(world.Happens(0.5) ? positions : [.. positions.TakeLast(3)]);
        var length = world.Happens(0.5) ? border : Math.Min(bytes.Length - 1, border + world.Random.Next(1, 70));
        var kind = length == border ? "short .log, at a batch border" : "short .log";
        return Shorten(broker, kind, path, length) with { Hit = [partition] };
    }

    private Damage ShortenOther(NodeMachine broker, string path)
    {
        var length = world.Happens(0.3) ? 0 : world.Random.Next((int)broker.Disk.FileLength(path));
        var damage = Shorten(broker, $"short {KindOf(path)}", path, length);
        return KindOf(path) == Journal ? damage with { Hit = partitions, IsInJournal = true } : damage;
    }

    private static Damage Shorten(NodeMachine broker, string kind, string path, int length)
    {
        var detail = $"{path}, {length} of {broker.Disk.FileLength(path)} bytes left";
        broker.Disk.Shorten(path, length);
        return new Damage(broker, kind, detail);
    }

    private Damage LoseJournal(NodeMachine broker)
    {
        broker.Disk.Lose(JournalPath);
        return new Damage(broker, "lost journal", JournalPath) { Hit = partitions, IsInJournal = true };
    }

    private Damage LoseSegment(NodeMachine broker, PartitionCopies partition, string path)
    {
        var segments = partition.Folder.Files(broker.Disk).Where(partition.Folder.IsSegment).ToList();
        var detail = $"{path}, number {segments.IndexOf(path) + 1} of {segments.Count}";
        broker.Disk.Lose(path);
        if (world.Happens(0.5))
        {
            detail += ", with its indexes";
            broker.Disk.Lose(Path.ChangeExtension(path, ".index"));
            broker.Disk.Lose(Path.ChangeExtension(path, ".timeindex"));
        }

        return new Damage(broker, "lost segment", detail) { Hit = [partition] };
    }

    private Damage? PutBack(NodeMachine broker, string kind, string path, IReadOnlyList<PartitionCopies> hit)
    {
        var copies = _copies.FindAll(copy => copy.Broker == broker && copy.Disk.DirectoryExists(path));
        if (copies.Count == 0)
        {
            return null;
        }

        var (_, disk, taken) = world.Pick(copies);
        broker.Disk.PutBack(path, disk);
        return new Damage(broker, kind, $"{path}, from a copy {taken}")
        {
            Hit = hit,
            IsOlderDirectory = path == Root,
        };
    }
}
