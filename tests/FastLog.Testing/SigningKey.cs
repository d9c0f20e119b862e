using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace FastLog.Testing;

/// <summary>A key with which an issuer signs OAuth tokens.</summary>
/// <param name="id">Its <c>kid</c>; null for none.</param>
public sealed class SigningKey(string? id)
{
    private static readonly JsonSerializerOptions Json =
        new() { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    private readonly ECParameters _parameters = Generate();

    /// <summary>The key set that publishes only this key.</summary>
    public string KeySet
    {
        get
        {
            var (x, y) = (Base64Url.EncodeToString(_parameters.Q.X), Base64Url.EncodeToString(_parameters.Q.Y));
            var key = new { kty = "EC", crv = "P-256", kid = id, x, y };
            return JsonSerializer.Serialize(new { keys = new[] { key } }, Json);
        }
    }

    /// <summary>A token with the properties of an object as its claims.</summary>
    public string Sign(object claims)
    {
        using var key = ECDsa.Create(_parameters);
        var signed = $"{Encode(new { alg = "ES256", kid = id })}.{Encode(claims)}";
        var signature = key.SignData(Encoding.ASCII.GetBytes(signed), HashAlgorithmName.SHA256);
        return $"{signed}.{Base64Url.EncodeToString(signature)}";
    }

    private static string Encode(object part) =>
        Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(part, Json));

    private static ECParameters Generate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return key.ExportParameters(includePrivateParameters: true);
    }
}
