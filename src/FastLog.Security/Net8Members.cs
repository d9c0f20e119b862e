#if !NET9_0_OR_GREATER
using System.Security.Cryptography;

namespace FastLog.Security;

/// <summary>What later runtimes have and .NET 8 lacks.</summary>
internal static class Net8Members
{
    extension(Convert)
    {
        public static string ToHexStringLower(ReadOnlySpan<byte> bytes) =>
            Convert.ToHexString(bytes).ToLowerInvariant();
    }

    extension(CryptographicOperations)
    {
        public static byte[] HashData(HashAlgorithmName algorithm, ReadOnlySpan<byte> data)
        {
            using var hash = IncrementalHash.CreateHash(algorithm);
            hash.AppendData(data);
            return hash.GetHashAndReset();
        }

        public static byte[] HmacData(HashAlgorithmName algorithm, ReadOnlySpan<byte> key, ReadOnlySpan<byte> data)
        {
            using var hmac = IncrementalHash.CreateHMAC(algorithm, key);
            hmac.AppendData(data);
            return hmac.GetHashAndReset();
        }
    }
}
#endif
