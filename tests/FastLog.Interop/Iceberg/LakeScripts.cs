using FastLog.Interop.Harness;
using FastLog.Testing.Programs;

namespace FastLog.Interop.Iceberg;

/// <summary>The Python programs in the folder <c>lake</c>, for one engine.</summary>
internal sealed class LakeScripts
{
    private static readonly string Artifacts = Path.Combine(TestRunPaths.Repository, "artifacts");
    private static readonly string Python = Path.Combine(Artifacts, "pyiceberg", "bin", "python");
    private static readonly string NodeModules = Path.Combine(Artifacts, "clickhouse", "node_modules");

    private static readonly Dictionary<string, string> Variables = new()
    {
        ["NODE_PATH"] = NodeModules,
        ["PYTHONDONTWRITEBYTECODE"] = "", // Compiling the libraries takes seconds.
        ["PYTHONPYCACHEPREFIX"] = Path.Combine(Artifacts, "pyiceberg", "compiled"),
        ["no_proxy"] = "127.0.0.1",
    };

    private readonly string _engine;

    // For the S3 clients in all processes that the tests start.
    static LakeScripts() => Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");

    /// <summary>Skips the test if the engine is missing.</summary>
    /// <param name="engine">A class of engines.py.</param>
    public LakeScripts(string engine)
    {
        Needs.That(File.Exists(Python), "PyIceberg is missing. Install micromamba and run tools/test.sh.");
        Needs.That(
            engine != "ClickHouse" || Directory.Exists(Path.Combine(NodeModules, "chdb")),
            "ClickHouse is missing. Run tools/test.sh with FASTLOG_TEST_CLICKHOUSE=1.");
        _engine = engine;
    }

    public RunningProgram StartProducer(string servers, string registry, Action<string> onLine) =>
        RunningProgram.Start(Python, [Script("produce"), servers, registry], onLine, Variables, isWrittenTo: true);

    public Task<ProgramResult> CheckAsync(string servers, string registry, string catalog) => ExternalProgram
        .SucceedAsync(Python, [Script("check"), _engine, servers, registry, catalog], environment: Variables);

    private static string Script(string name) =>
        Path.Combine(TestRunPaths.Repository, "tests", "FastLog.Interop", "lake", $"{name}.py");
}
