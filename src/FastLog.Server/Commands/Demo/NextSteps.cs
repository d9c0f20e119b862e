using FastLog.Client;
using FastLog.Server.Commands.Schemas;

namespace FastLog.Server.Commands.Demo;

/// <summary>What a demo suggests once it is ready.</summary>
internal static class NextSteps
{
    private static readonly (string Command, string Why)[] WithoutSample =
    [
        ("fastlog topic create greetings --partitions 3", "or start the demo with --sample"),
        ("echo hello | fastlog produce greetings", ""),
        ("fastlog consume greetings", ""),
    ];

    private static readonly (string Command, string Why)[] WithSample =
    [
        ($"fastlog consume {SampleTraffic.Orders} --decode", "add --follow to see them arrive"),
        ($"fastlog group describe {SampleTraffic.LaggingGroup}", "a group that lags"),
        ($"fastlog share describe {SampleTraffic.Workers}", "the workers of a queue"),
        ("fastlog cluster zones", "the traffic between racks"),
        ("fastlog cluster capacity", $"the sample pretends to have disks of {SampleTraffic.DiskMBPerSecond} MB/s"),
        ($"fastlog table create {SampleTraffic.Orders} --values schema --commit-interval-ms 5000", ""),
    ];

    private static readonly (string Command, string Why)[] WithTiers =
    [
        ($"fastlog topic describe {TieredTour.Topic}", "local and remote bytes, and the upload's lag"),
        ($"fastlog consume {TieredTour.Topic} --count 3", "read records from the object store"),
        ("fastlog log-dirs --details", "the disk space used on each broker"),
    ];

    /// <summary>The console's address, and commands that can be pasted into a shell.</summary>
    public static string Of(DemoCluster cluster, bool hasSample, bool isTiered)
    {
        List<(string Command, string Why)> steps =
            [.. isTiered ? WithTiers : [], .. hasSample ? WithSample : isTiered ? [] : WithoutSample];
        if (cluster.Nodes is [_, _, .., var last])
        {
            steps.Add(($"kill -9 {last.ProcessId}", $"node {last.Id} dies, and the others take over"));
        }

        steps.Add(("fastlog cluster health", ""));
        var width = steps.Where(step => step.Why.Length > 0).Max(step => step.Command.Length);
        string[] address = cluster.HasUsualPort
            ? []
            : [$"  export {ClientOptions.BootstrapServersVariable}={cluster.BootstrapServers}"];
        string[] registry = cluster.HasUsualRegistryPort || !hasSample
            ? []
            : [$"  export {RegistryOption.Variable}={cluster.RegistryAddress}"];
        return string.Join(
            Environment.NewLine,
            [
                $"Console: {cluster.ConsoleAddress}",
                $"Schema registry: {cluster.RegistryAddress}",
                $"Iceberg catalog: {cluster.ConsoleAddress}/iceberg",
                "Try in another terminal:",
                .. address,
                .. registry,
                .. steps.Select(step => step.Why.Length == 0
                    ? $"  {step.Command}"
                    : $"  {step.Command.PadRight(width)}  # {step.Why}"),
            ]);
    }
}
