using System.CommandLine;
using FastLog.Client;

namespace FastLog.LoadGen.Clients;

/// <summary><c>clients</c>: FastLog.Client and Confluent.Kafka take turns at the same work.</summary>
internal static class ClientsCommand
{
    private const int WindowsCount = 15;
    private const int WarmUpRounds = 2;
    private const int Rounds = 3;

    public static Command Create()
    {
        var servers = new Option<string>("--bootstrap-server", "-b")
        {
            Description = "The broker, which must run in another process.",
            DefaultValueFactory = _ => ClientOptions.BootstrapServersOfEnvironment,
        };
        var command = new Command("clients", "Compare the CPU cost of FastLog.Client and Confluent.Kafka.") { servers };
        command.SetAction((parsed, _) => RunAsync(parsed.GetValue(servers)!));
        return command;
    }

    private static async Task RunAsync(string servers)
    {
        await using var own = await MeasuredClient.StartAsync(MeasuredClient.Own, servers, WindowsCount);
        await using var other = await MeasuredClient.StartAsync(MeasuredClient.Other, servers, WindowsCount);
        Console.WriteLine($"librdkafka {Confluent.Kafka.Library.VersionString}");
        Console.WriteLine($"Records per CPU second (and bytes allocated per record), medians of {Rounds} rounds");
        Console.WriteLine($"{"",-14}{MeasuredClient.Own,24}{MeasuredClient.Other,24}{"ratio",8}");
        foreach (var work in Enum.GetValues<ClientWork>())
        {
            List<(ClientCost Own, ClientCost Other)> rounds = [];
            while (rounds.Count < WarmUpRounds + Rounds)
            {
                rounds.Add((await own.RunAsync(work), await other.RunAsync(work)));
            }

            var (ours, theirs) = (Median(rounds.Select(at => at.Own)), Median(rounds.Select(at => at.Other)));
            var ratio = ours.RecordsPerCpuSecond / theirs.RecordsPerCpuSecond;
            Console.WriteLine($"{work,-14}{Text(ours),24}{Text(theirs),24}{ratio,8:F1}");
        }
    }

    private static ClientCost Median(IEnumerable<ClientCost> costs) =>
        costs.Skip(WarmUpRounds).OrderBy(cost => cost.RecordsPerCpuSecond).ElementAt(Rounds / 2);

    private static string Text(ClientCost cost) => $"{cost.RecordsPerCpuSecond:N0} ({cost.AllocatedBytesPerRecord:F2})";
}
