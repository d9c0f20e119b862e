using System.Security.Cryptography;
using System.Text;

namespace FastLog.Security.Authentication;

/// <summary>Names and passwords that the configuration gives. Only hashes of the passwords stay in memory.</summary>
public sealed class PlainUsers
{
    // The hash of no password: a name that is not there costs what a wrong password does.
    private static readonly byte[] Nobody = new byte[SHA256.HashSizeInBytes];

    private readonly Dictionary<string, byte[]> _hashes;

    /// <summary>Takes names and their passwords.</summary>
    public PlainUsers(IEnumerable<KeyValuePair<string, string>> passwords) =>
        _hashes = passwords.ToDictionary(user => user.Key, user => Hash(user.Value), StringComparer.Ordinal);

    /// <summary>Whether the user exists and has this password; takes as long when not.</summary>
    public bool Has(string name, string password)
    {
        var isKnown = _hashes.TryGetValue(name, out var hash);
        return CryptographicOperations.FixedTimeEquals(Hash(password), hash ?? Nobody) & isKnown;
    }

    /// <summary>What is kept of a user's password; null for an unknown name.</summary>
    public byte[]? HashOf(string name) => _hashes.GetValueOrDefault(name);

    private static byte[] Hash(string password) => SHA256.HashData(Encoding.UTF8.GetBytes(password));
}
