using BenchmarkDotNet.Attributes;
using FastLog.Benchmarks.Inputs;
using FastLog.Records;

namespace FastLog.Benchmarks.Records;

/// <summary>
/// 64 KiB of JSON through each codec as this machine has it; and through the managed version of lz4, which it has
/// anyhow.
/// </summary>
public class CodecBenchmarks
{
    private const int PlainBytes = 64 * 1024;

    private static readonly Dictionary<string, ICompressionCodec> ByName = new(
        CompressionCodecs.All
            .Where(codec => codec.Type != CompressionType.None)
            .Select(codec => KeyValuePair.Create(codec.Type.ToString(), codec)))
    {
        ["ManagedLz4"] = new Lz4Codec<Lz4Managed>(),
    };

    private readonly PooledBufferWriter _output = new();
    private ICompressionCodec _codec = CompressionCodecs.For(CompressionType.None);
    private byte[] _plain = [];
    private byte[] _packed = [];

    public static IEnumerable<string> Names => ByName.Keys;

    [ParamsSource(nameof(Names))]
    public string Codec { get; set; } = "";

    [GlobalSetup]
    public void Setup()
    {
        _codec = ByName[Codec];
        _plain = JsonText.Make(PlainBytes);
        Compress();
        _packed = _output.WrittenSpan.ToArray();
    }

    [GlobalCleanup]
    public void Cleanup() => _output.Dispose();

    [Benchmark]
    public int Compress()
    {
        _output.Clear();
        _codec.Compress(_plain, _output);
        return _output.WrittenCount;
    }

    [Benchmark]
    public int Decompress()
    {
        _output.Clear();
        _codec.Decompress(_packed, _output, PlainBytes);
        return _output.WrittenCount;
    }
}
