using System.Diagnostics;
using System.Reflection;
using System.Runtime.Versioning;
using FastLog.Hosting;
using FastLog.Storage;

namespace FastLog.Server.Tests.Advice;

/// <summary>A user or a node lacks a right, and the operator does what the message says.</summary>
[Trait("Speed", "Slow")]
[UnsupportedOSPlatform("windows")]
public sealed class MissingRightsTests
{
    [Fact]
    public async Task Health_names_all_rights_that_it_needs()
    {
        const string Allow = "acl add --allow-principal ANONYMOUS --execute --operation";
        await using var cluster = new OperatedCluster(
            1,
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found=true");
        await cluster.StartAsync(1);
        await cluster.WriteAsync(1);
        await cluster.RunAsync($"{Allow} Describe --topic t");
        await cluster.UntilAdvisedAsync("partitions", "Describe and DescribeConfigs on all topics");

        await cluster.RunAsync($"{Allow} DescribeConfigs --topic t");
        await cluster.RunAsync($"{Allow} Describe --cluster");

        await cluster.UntilHealthyAsync();
    }

    [Fact]
    public async Task The_owner_closes_a_file_with_passwords_that_the_node_cannot_close()
    {
        using var data = new ScratchDirectory();
        var path = $"{data.Path}/__cluster_metadata-0/{OperatedCluster.FirstSegment}";
        Assert.Empty(await StartAndStopAsync(data.Path));
        File.SetUnixFileMode(path, File.GetUnixFileMode(path) | UnixFileMode.OtherRead);
        Assert.Contains(path, Assert.Single(await StartAndStopAsync(data.Path)));

        using var chmod = Process.Start("chmod", ["o-rwx", path]);
        await chmod.WaitForExitAsync();

        Assert.Empty(await StartAndStopAsync(data.Path));
    }

    private static async Task<List<string>> StartAndStopAsync(string path)
    {
        var (log, files) = (new RecordingLogger(), DispatchProxy.Create<IFileSystem, OthersFiles>());
        await using var host = await NodeHost.StartAsync(path, [], new() { Files = files, Loggers = log });
        return [.. log.Lines.Where(line => line.Contains("run 'chmod o-rwx' on it"))];
    }

    /// <summary>Real files whose modes the node may not change, whoever runs the test.</summary>
    public class OthersFiles : DispatchProxy
    {
        private readonly PosixFileSystem _files = new();

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            targetMethod!.Name == nameof(IFileSystem.HideSecrets)
                ? Directory.GetFiles((string)args![0]!, "*.log", SearchOption.AllDirectories)
                    .Where(path => File.GetUnixFileMode(path).HasFlag(UnixFileMode.OtherRead))
                    .ToList()
                : targetMethod.Invoke(_files, BindingFlags.DoNotWrapExceptions, null, args, null);
    }
}
