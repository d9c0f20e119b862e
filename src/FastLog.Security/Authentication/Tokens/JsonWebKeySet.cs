using System.Text.Json;
using Microsoft.IdentityModel.Tokens;

namespace FastLog.Security.Authentication.Tokens;

/// <summary>The public keys of whoever issues tokens (RFC 7517). Immutable. Keys that cannot check a signature, or are
/// too short to be trusted, are left out, and do not spoil the others.</summary>
public sealed class JsonWebKeySet
{
    private const int RsaBitsMin = 2048;

    private readonly List<JsonWebKey> _keys;

    private JsonWebKeySet(IEnumerable<JsonWebKey> keys) => _keys = [.. keys];

    /// <summary>No keys: no token is good.</summary>
    public static JsonWebKeySet Empty { get; } = new([]);

    /// <summary>How many keys there are.</summary>
    public int Count => _keys.Count;

    /// <summary>Reads <c>{"keys":[...]}</c>.</summary>
    /// <exception cref="FormatException">It is no such document.</exception>
    public static JsonWebKeySet Parse(ReadOnlyMemory<byte> json)
    {
        try
        {
            using var document = JsonDocument.Parse(json);
            return document.RootElement.ValueKind == JsonValueKind.Object
                && document.RootElement.TryGetProperty("keys", out var keys) && keys.ValueKind == JsonValueKind.Array
                ? new JsonWebKeySet(keys.EnumerateArray().Select(Read).OfType<JsonWebKey>())
                : throw new FormatException("there is no list of keys in it");
        }
        catch (JsonException e)
        {
            throw new FormatException("it is not JSON", e);
        }
    }

    /// <summary>Whether the key that a token names is here.</summary>
    internal bool Knows(string keyId) => _keys.Exists(key => key.Kid == keyId);

    /// <summary>The keys that may have signed a token. The key decides on the algorithm, not the token.</summary>
    public IEnumerable<SecurityKey> For(TokenClaims token) => _keys.Where(key =>
        (token.KeyId is null || key.Kid == token.KeyId) && AlgorithmsOf(key).Contains(token.Algorithm));

    private static JsonWebKey? Read(JsonElement json)
    {
        try
        {
            var key = new JsonWebKey(json.GetRawText());
            // The key's own numbers count, not a certificate beside them.
            key.X5c.Clear();
            var isForSignatures = key.Use is null or "sig"
                && (key.KeyOps.Count == 0 || key.KeyOps.Any(operation => operation is "verify" or "sign"));
            return isForSignatures && AlgorithmsOf(key).Any() ? key : null;
        }
        catch (Exception e) when (e is ArgumentException or FormatException)
        {
            return null;
        }
    }

    private static IEnumerable<string> AlgorithmsOf(JsonWebKey key)
    {
        string[] possible = key switch
        {
            { Kty: "RSA", E: not null, KeySize: >= RsaBitsMin } =>
                ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512"],
            { X: null } or { Y: null } => [],
            { Kty: "EC", Crv: "P-256" } => ["ES256"],
            { Kty: "EC", Crv: "P-384" } => ["ES384"],
            { Kty: "EC", Crv: "P-521" } => ["ES512"],
            _ => [],
        };
        return possible.Where(algorithm => key.Alg is null || key.Alg == algorithm);
    }
}
