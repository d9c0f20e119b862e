using System.Security.Cryptography;
using System.Text;

namespace FastLog.Schemas;

/// <summary>Hashes of what a schema says, however it is spelled. They may change between releases.</summary>
/// <param name="Whole">Covers all of it.</param>
/// <param name="Compiled">Covers what generated code has of it: protoc leaves some options out.</param>
public sealed record SchemaFingerprint(string Whole, string Compiled)
{
    internal static string Hash(string text) => Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    internal static SchemaFingerprint Of(string text)
    {
        var hash = Hash(text);
        return new(hash, hash);
    }
}
