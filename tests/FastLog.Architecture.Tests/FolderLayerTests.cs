using System.Text.RegularExpressions;

namespace FastLog.Architecture.Tests;

/// <summary>
/// Inside of storage and replication the arrows lead one way too: a folder uses the types of its own layer and of
/// those before it. Most of these folders share a namespace, so the test goes by the names of the types.
/// </summary>
public sealed class FolderLayerTests
{
    // The forwarders for released programs may use everything, and nothing else counts as using them.
    private const string ReleasedSuffix = ".Released.cs";

    private const string Storage = "Values Disk Disk/Portable < Epochs Producers Transactions"
        + " < Checkpoints Gathering Resources Segments < Compaction < Recovery < Parts"
        + " < Repair Uploads Flushing Flushing/Planning < Logs < Inspection < Cleaning Directories";

    private const string Replication = "Rules < . Partitions Mirroring StoreAccess < Tiering < Repair < Wiring";

    // A file lies in the folder of its namespace. These files count as a group of their own, or with another folder.
    private static readonly (string Name, string Files)[] Groups =
    [
        ("Values", "PlannerScale SegmentRange"),
        ("Resources", "Writeback"),
        ("Repair", "LogScrub PartitionRepair PatchedSegment SegmentPatch"),
        ("Repair", "InterruptedTransaction LostMarker MarkerSearch"),
        ("Uploads", "SegmentCopy SegmentRanges"),
        ("Rules", "FetchLane FetchWindow FollowerFetch FollowerProgress FollowerState FollowerStep"),
        ("Rules", "IsrChange IsrState LeaderLease LeaderState ReplicaRules ReplicaState Rivals"),
        ("Partitions", "BackgroundLoop DamageReport"),
        ("StoreAccess", "Chore ChorePool StoreOwnership StoreProbe StoreTrouble TieringContext"),
        ("Wiring", "BrokerReplication"),
    ];

    private static readonly Regex NotCode = new(
        @"""(\\.|[^""\\\n])*""|//.*|^(using|namespace) [\w.]+;", RegexOptions.Multiline);

    private static readonly Regex DeclaredType = new(
        @"^(?:public|internal)[\w ]*? (?:class|struct|record|enum|interface)(?: struct| class)? (\w+)",
        RegexOptions.Multiline);

    // A method or a constant may have the name of a type.
    private static readonly Regex DeclaredMember = new(@"\b(?:void|const \w+) (\w+)");

    private static readonly Regex Name = new(@"(?<![\w.])[A-Z]\w+");

    [Theory]
    [InlineData("FastLog.Storage", Storage)]
    [InlineData("FastLog.Replication", Replication)]
    public void A_folder_uses_none_above_it(string project, string layers)
    {
        var layerOf = layers.Split(" < ")
            .SelectMany((layer, index) => layer.Split(' ').Select(folder => (folder, index)))
            .ToDictionary();
        var files = Read(project);
        Assert.Equal(layerOf.Keys.Order(), files.Select(file => file.Folder).Distinct().Order());

        var upward =
            from user in files
            from declaring in files
            where layerOf[declaring.Folder] > layerOf[user.Folder]
            from type in declaring.Types.Where(user.Names.Contains)
            where !files.Exists(twin => twin.Types.Contains(type) && layerOf[twin.Folder] <= layerOf[user.Folder])
            select $"{user.Path} uses {type} of {declaring.Folder}";

        Assert.False(upward.Any(), string.Join('\n', upward));
    }

    private static List<SourceFile> Read(string project)
    {
        var top = Path.Combine(Repository.Root, "src", project);
        return
        [
            .. from path in Repository.Files($"src/{project}", "*.cs")
               where !path.EndsWith(ReleasedSuffix, StringComparison.Ordinal)
               let name = Path.GetFileNameWithoutExtension(path)
               let folder = Array.Find(Groups, one => one.Files.Split(' ').Contains(name)).Name
                   ?? Path.GetRelativePath(top, Path.GetDirectoryName(path)!).Replace('\\', '/')
               let code = NotCode.Replace(File.ReadAllText(path), "")
               select new SourceFile(
                   Repository.Relative(path),
                   folder,
                   [.. DeclaredType.Matches(code).Select(match => match.Groups[1].Value)],
                   [
                       .. Name.Matches(code).Select(match => match.Value)
                           .Except(DeclaredMember.Matches(code).Select(match => match.Groups[1].Value)),
                   ]),
        ];
    }

    private sealed record SourceFile(string Path, string Folder, string[] Types, HashSet<string> Names);
}
