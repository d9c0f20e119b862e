using System.Text.RegularExpressions;
using FastLog.Platform;

namespace FastLog.Architecture.Tests;

/// <summary>A node gets from its environment whatever differs between runs, or no seed repeats its history.</summary>
public sealed class EnvironmentTests
{
    // Arguments, with parentheses up to three deep.
    private const string Arguments = @"([^()]|\(([^()]|\(([^()]|\([^()]*\))*\))*\))*";
    private const string WithoutClock = $@"(?!{Arguments}\b_?[tT]ime(Provider)?[,)])";

    private static readonly string[] NodeFolders =
    [
        "Network", "Security/Connecting", "Storage", "Raft", "Metadata", "Tiering", "Replication", "Cluster",
        "Coordination", "Broker",
    ];

    private static readonly string[] Outside =
    [
        // The real disk, network and object stores, which a simulation replaces.
        "Storage/Disk/Posix", "Storage/Disk/Portable/", "Tiering/Stores/DirectoryStore", "Tiering/Stores/RetryingStore",
        "Network/Transport/TcpNetwork", "Network/Serving/BoundSockets", "Network/Serving/ReservedPorts",
        "Tiering/Stores/PoolSocketStream", "Storage/Disk/ClosedDirectory",

        // Only the restore command runs it.
        "Tiering/Restore/StoreSurvey",
    ];

    private static readonly Regex WayAround = new(string.Join(
        '|',
        @"\bTask\.(Run|Factory|Yield)\b|\b(ThreadPool|Parallel)\.|\.AsParallel\b|\bLongRunning\b|\bChannel\.Create",
        @"\bnew (Thread|Timer|Socket|TcpClient)\(|\b(Thread|Timer|Socket) \w+ = new\(",
        @"\bThread\.Sleep|\.WaitOne\(|\bIsThreadPoolThread\b",
        @"\bStopwatch\b|\bTickCount|\bTimeProvider\.System|\bDateTime(Offset)?\.(Utc)?Now",
        $@"(\bTask\.Delay|\bnew (PeriodicTimer|CancellationTokenSource))\((?!\)){WithoutClock}",
        $@"\.WaitAsync\((?=TimeSpan){WithoutClock}",
        @"\bRandom\.Shared|\bnew Random\(\)|\bGuid\.(NewGuid|CreateVersion7)|\bRandomNumberGenerator\b",
        @"(?<![\w.])(File|Directory)\.(Exists|ReadAll|ReadLines|WriteAll|Open|Create|Delete|Move)\w*\((?!\))",
        @"\bnew FileStream\("));

    [Fact]
    public void No_node_goes_around_its_environment()
    {
        var findings =
            from folder in NodeFolders
            from file in Repository.Files($"src/FastLog.{folder}", "*.cs")
            let path = Repository.Relative(file)
            where !Outside.Any(start => path.StartsWith($"src/FastLog.{start}", StringComparison.Ordinal))
            from found in WayAround.Matches(Regex.Replace(File.ReadAllText(file), @"(?m)^ *//.*", ""))
            select $"{path} uses {found.Value}: see src/FastLog.Platform/PLATFORM.md\n";
        var text = string.Concat(findings);

        Assert.True(text.Length == 0, text);
        Assert.All(NodeFolders, folder => Assert.NotEmpty(Repository.Files($"src/FastLog.{folder}", "*.cs")));
    }

    [Theory]
    [InlineData("_ = Task.Run(RunAsync);", true)]
    [InlineData("Thread thread = new(work);", true)]
    [InlineData("NewId = Guid.NewGuid;", true)]
    [InlineData("await Task.WhenAny(Task.Delay(Of(5), token), Other(time));", true)]
    [InlineData("await Task.Delay(Of(5),\n context.Time, token);", false)]
    [InlineData("new CancellationTokenSource(timeout)", true)]
    [InlineData("new CancellationTokenSource()", false)]
    [InlineData("NodeEnvironment.Current.Run(RunAsync)", false)]
    public void A_way_around_is_told_from_a_way_through(string code, bool isAround) =>
        Assert.Equal(isAround, WayAround.IsMatch(code));
}
