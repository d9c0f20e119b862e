using FastLog.Load.Measuring;
using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Targets;

namespace FastLog.LoadGen.Running;

/// <summary>What all scenarios of a command share. Its folders go away with it.</summary>
internal sealed class Workbench : IDisposable
{
    public Workbench(Plan plan, CancellationToken cancellation)
    {
        (Plan, Cancellation) = (plan, cancellation);

        // A folder that cannot be made is found before any fresh one would be left behind.
        var parents = plan.DataFolders.Select(Directory.CreateDirectory).ToList();
        Folders = parents.ConvertAll(parent => new FreshFolder(parent.FullName));
        RawFolder = Directory.CreateDirectory(Folders[0].Below("raw")).FullName;
        Disk = new(10 * plan.Extent.ProbeTime, [.. Folders.Select(folder => folder.FolderPath)]);
        var isLong = plan.Extent.ReplayTime.TotalSeconds >= Extent.ThoroughSeconds;
        Deleted = new(Progress, isLong ? DeletedTopics.TimeMaxOfLongRuns : DeletedTopics.TimeMaxDefault);
    }

    public Plan Plan { get; }

    public CancellationToken Cancellation { get; }

    public Commentary Progress { get; } = new();

    /// <summary>One on each disk.</summary>
    public List<FreshFolder> Folders { get; }

    /// <summary>Holds what brokers and load programs printed.</summary>
    public string RawFolder { get; }

    public QuietDisk Disk { get; }

    /// <summary>The disk's sustained rate, once it is measured.</summary>
    public double? DiskMegabytesPerSecond { get; set; }

    public DeletedTopics Deleted { get; }

    /// <summary>Nodes with folders of this name, which are not started yet.</summary>
    public ServerNodes NewNodes(string name, string server, int count) =>
        new(server, count, Folders[0].Below(name), Path.Combine(RawFolder, name), Cancellation)
        {
            OtherLogFolders = [.. Folders.Skip(1).Select(folder => folder.Below(name))],
        };

    public void KeepOutput(LoadOrder order, string extension, string text) => File.WriteAllText(
        $"{RawFolder}/{order.Scenario.Name}-{order.Driver.Name()}-{order.Target.Name}-{order.Run}.{extension}", text);

    /// <summary>Takes this machine's paths out of what is kept, the inner ones first.</summary>
    public string Scrub(string text) =>
        Folders.Select(folder => folder.FolderPath).Concat(Plan.DataFolders).Select(path => (Path: path, Name: "DIR"))
            .Concat(new[] { Plan.Server, Plan.EarlierServer, Plan.RdkafkaProgram, Plan.Minio }
                .OfType<string>().Select(path => (Path: path, Name: Path.GetFileName(path))))
            .Append((Path: Directory.GetCurrentDirectory(), Name: "."))
            .Where(known => known.Path != "/")
            .OrderByDescending(known => known.Path.Length)
            .Aggregate(text, (clean, known) => clean.Replace(known.Path, known.Name, StringComparison.Ordinal));

    public void Dispose() => Folders.ForEach(folder => folder.Dispose());
}
