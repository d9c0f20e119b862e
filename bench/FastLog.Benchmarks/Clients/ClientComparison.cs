using System.Globalization;
using BenchmarkDotNet.Attributes;
using BenchmarkDotNet.Columns;
using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Diagnosers;
using BenchmarkDotNet.Engines;
using BenchmarkDotNet.Jobs;
using BenchmarkDotNet.Reports;
using BenchmarkDotNet.Running;
using BenchmarkDotNet.Toolchains.InProcess.NoEmit;
using FastLog.Client;
using FastLog.LoadGen.Clients;

namespace FastLog.Benchmarks.Clients;

/// <summary>The two libraries that <c>--clients</c> compares, against the broker in FASTLOG_BOOTSTRAP_SERVER.
/// They stand apart, because the other ways to run benchmarks have no broker.</summary>
public static class ClientComparison
{
    private const int WindowsCount = 10;
    private const int RecordsCount = WindowsCount * MeasuredClient.WindowRecords;
    private const int Iterations = 5;

    private static readonly Dictionary<(object, object), List<double>> Rates = [];

    public static Summary Run() => BenchmarkRunner.Run<ClientBenchmarks>(ManualConfig.Create(DefaultConfig.Instance)
        .AddJob(Job.Default.WithToolchain(InProcessNoEmitToolchain.Instance).WithStrategy(RunStrategy.Monitoring)
            .WithWarmupCount(3).WithIterationCount(Iterations))
        .AddDiagnoser(MemoryDiagnoser.Default)
        .AddColumn(new CpuColumn())
        .WithArtifactsPath(Path.Combine("artifacts", "benchmarks")));

    public class ClientBenchmarks
    {
        private MeasuredClient _client = null!;

        [Params(ClientWork.ProduceBytes, ClientWork.ConsumeBytes)]
        public ClientWork Work { get; set; }

        [Params(MeasuredClient.Own, MeasuredClient.Other)]
        public string Library { get; set; } = "";

        [GlobalSetup]
        public void SetUp()
        {
            _client = MeasuredClient.StartAsync(Library, ClientOptions.BootstrapServersOfEnvironment, WindowsCount)
                .GetAwaiter().GetResult();
            Rates[(Work, Library)] = [];
        }

        [GlobalCleanup]
        public void CleanUp() => _client.DisposeAsync().AsTask().GetAwaiter().GetResult();

        [Benchmark(OperationsPerInvoke = RecordsCount)]
        public void Record() =>
            Rates[(Work, Library)].Add(_client.RunAsync(Work).GetAwaiter().GetResult().RecordsPerCpuSecond);
    }

    /// <summary>BenchmarkDotNet tells the time on the clock, most of which is the broker's.</summary>
    private sealed class CpuColumn : IColumn
    {
        public string Id => nameof(CpuColumn);

        public string ColumnName => "Records per CPU second";

        public string Legend => "Of the whole process, the median of the last iterations";

        public bool AlwaysShow => true;

        public ColumnCategory Category => ColumnCategory.Custom;

        public int PriorityInCategory => 0;

        public bool IsNumeric => true;

        public UnitType UnitType => UnitType.Dimensionless;

        public string GetValue(Summary summary, BenchmarkCase benchmarkCase) => Rates
            .GetValueOrDefault((benchmarkCase.Parameters["Work"], benchmarkCase.Parameters["Library"]), [])
            .TakeLast(Iterations).Order().ElementAtOrDefault(Iterations / 2)
            .ToString("N0", CultureInfo.InvariantCulture);

        public string GetValue(Summary summary, BenchmarkCase benchmarkCase, SummaryStyle style) =>
            GetValue(summary, benchmarkCase);

        public bool IsDefault(Summary summary, BenchmarkCase benchmarkCase) => false;

        public bool IsAvailable(Summary summary) => true;
    }
}
