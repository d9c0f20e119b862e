using System.Text;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Debian;

/// <summary>A program in <c>go/</c>, which is built from Debian's sources before its first use.</summary>
/// <param name="name">Its folder.</param>
/// <param name="library">A file of its library, as <see cref="DebianFile.PathOf"/> takes it.</param>
internal sealed class GoClient(string name, string library)
{
    private readonly Lazy<Task<string>> _program = new(() => BuildAsync(
        name, library, Path.Combine(TestRunPaths.Repository, "tests", "FastLog.Interop", "go", name, "main.go"), name));

    /// <summary>The one that uses Sarama.</summary>
    public static GoClient Sarama { get; } =
        new("sarama", "golang-github-shopify-sarama-dev:usr/share/gocode/src/*/Shopify/sarama");

    /// <summary>The one that uses kafka-go 0.4, which <c>tools/test-programs/unpack-kafka-go.sh</c> gets.</summary>
    public static GoClient KafkaGo { get; } =
        new("kafka-go", "kafka-go:usr/share/gocode/src/*/segmentio/kafka-go/transport.go");

    /// <summary>Starts it with its input open.</summary>
    public async Task<RunningProgram> StartAsync(Action<string> onLine, params string[] arguments) =>
        RunningProgram.Start(await _program.Value, arguments, onLine, isWrittenTo: true);

    /// <summary>Gives it lines to read, and fails unless it ends well.</summary>
    public async Task<ProgramResult> SucceedAsync(IEnumerable<string> lines, params string[] arguments) =>
        await ExternalProgram.SucceedAsync(
            await _program.Value, arguments, Encoding.UTF8.GetBytes(string.Join('\n', lines)));

    /// <summary>Builds another program with the same library, beside its source, and returns its path.</summary>
    public Task<string> BuildAsync(string source) =>
        BuildAsync(name, library, source, Path.ChangeExtension(source, null));

    private static async Task<string> BuildAsync(string name, string library, string source, string target)
    {
        _ = DebianFile.PathOf(library);
        var output = Path.Combine(TestRunPaths.Repository, "artifacts", "go");
        var program = Path.Combine(output, target);
        await ExternalProgram.SucceedAsync(
            DebianFile.PathOf("golang-go:usr/bin/go"),
            ["build", "-p", "1", "-ldflags=-s -w", "-o", program, source],
            environment: new Dictionary<string, string>
            {
                ["GO111MODULE"] = "off",
                ["GOPATH"] = $"{TestRunPaths.Repository}/artifacts/{name}/usr/share/gocode:/usr/share/gocode",
                ["GOCACHE"] = $"{output}/cache",
                // The compiler lives for a second or two, so collecting its garbage is mostly wasted work.
                ["GOGC"] = "800",
            });
        return program;
    }
}
