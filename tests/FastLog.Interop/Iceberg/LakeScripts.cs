using FastLog.Interop.Harness;
using FastLog.Testing.Programs;

namespace FastLog.Interop.Iceberg;

/// <summary>The Python programs in the folder <c>lake</c>, with the packages of an engine.</summary>
internal sealed class LakeScripts
{
    private static readonly string Artifacts = Path.Combine(TestRunPaths.Repository, "artifacts");

    private static readonly string Python = Environment.GetEnvironmentVariable("FASTLOG_TEST_PYTHON")
        ?? Path.Combine(Artifacts, "python", "bin", "python");

    private readonly string _engine;
    private readonly Dictionary<string, string> _environment;

    /// <summary>Skips the test if the engine is missing.</summary>
    /// <param name="engine">A class of engines.py.</param>
    public LakeScripts(string engine)
    {
        var packages = Path.Combine(Artifacts, engine.ToLowerInvariant());
        Needs.That(
            File.Exists(Python) && Directory.Exists(packages),
            $"{engine} is missing. Install micromamba and run tools/test.sh, "
                + "for ClickHouse with FASTLOG_TEST_CLICKHOUSE=1.");
        _engine = engine;
        _environment = new()
        {
            ["PYTHONPATH"] = packages,
            ["PYTHONPYCACHEPREFIX"] = Path.Combine(Artifacts, "python-cache"),
            ["AWS_EC2_METADATA_DISABLED"] = "true",
            ["no_proxy"] = "127.0.0.1",
        };
    }

    public RunningProgram StartProducer(string servers, string registry, Action<string> onLine) =>
        RunningProgram.Start(Python, [Script("produce"), servers, registry], onLine, _environment, isWrittenTo: true);

    public Task<ProgramResult> CheckAsync(string servers, string registry, string catalog) => ExternalProgram
        .SucceedAsync(Python, [Script("check"), _engine, servers, registry, catalog], environment: _environment);

    private static string Script(string name) =>
        Path.Combine(TestRunPaths.Repository, "tests", "FastLog.Interop", "lake", $"{name}.py");
}
