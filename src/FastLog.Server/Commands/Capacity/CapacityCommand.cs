using System.CommandLine;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Capacity;

/// <summary><c>fastlog cluster capacity</c>: what limits each broker under its present traffic, and how many machines
/// another traffic would need.</summary>
internal static class CapacityCommand
{
    private const int SecondsMax = 60;

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var brokers = new Option<int[]>("--broker")
        {
            Description = "Ask only this broker; may be repeated.",
            HelpName = "ID",
        };
        var seconds = new Option<int>("--seconds")
        {
            Description = $"Measure for this many seconds, from 1 to {SecondsMax}.",
            HelpName = "SECONDS",
            DefaultValueFactory = _ => 5,
        };
        seconds.Validators.Add(result =>
        {
            if (result.Tokens is [var word] && int.TryParse(word.Value, out var value) && value is < 1 or > SecondsMax)
            {
                result.AddError($"--seconds must be from 1 to {SecondsMax}");
            }
        });
        var json = ClientCommand.Json();
        var command = new Command(
            "capacity",
            "Show which resource limits each broker, how much more traffic it could take, "
            + "and which clients cause the most load; or how many machines a workload needs.");
        var workload = new WorkloadOptions();
        foreach (var option in (Option[])[brokers, seconds, .. workload.All, ClientCommand.BootstrapServer(), json])
        {
            command.Add(option);
        }

        command.SetRun(async (parsed, cancellationToken) =>
        {
            var planned = workload.Read(parsed);
            await using var admin = ClientCommand.Connect(parsed);
            var (ids, windowMs) = (parsed.GetValue(brokers)!, 1000 * parsed.GetValue(seconds));

            // The first question makes the brokers take the sample that the second one is compared with.
            await ClusterCapacity.ReadAsync(admin, ids, windowMs, cancellationToken).ConfigureAwait(false);
            await Task.Delay(windowMs, cancellationToken).ConfigureAwait(false);
            var found = await ClusterCapacity.ReadAsync(admin, ids, windowMs, cancellationToken).ConfigureAwait(false);
            if (planned is not null)
            {
                var estimate = await EstimateAsync(admin, planned, found, cancellationToken).ConfigureAwait(false);
                CommandOutput.Write(estimate, parsed.GetValue(json), CapacityOutput.WriteEstimate);
                return estimate.Machines is null ? CommandLine.FailedExitCode : 0;
            }

            CommandOutput.Write(found, parsed.GetValue(json), CapacityOutput.Write);
            return found.Brokers.All(broker => broker.Seconds > 0) ? 0 : CommandLine.FailedExitCode;
        });
        return command;
    }

    private static async Task<MachineEstimate> EstimateAsync(
        AdminClient admin, Workload planned, ClusterCapacity found, CancellationToken cancellationToken)
    {
        var asked = found.Brokers.Where(broker => broker.PeakBytesPerSecond > 0)
            .Select(broker => admin.DescribeLogDirsAsync(broker.BrokerId, [], cancellationToken));
        var directories = await Task.WhenAll(asked).ConfigureAwait(false);
        return MachineEstimate.Of(planned, found.Brokers, [.. directories.SelectMany(ofBroker => ofBroker)]);
    }
}
