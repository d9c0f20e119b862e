using System.Security.Cryptography;

namespace FastLog.Security.Authentication.Scram;

/// <summary>Draws the salts of passwords. They are letters and digits, as Kafka's are, because some clients keep a salt
/// in a string and cannot log in with other bytes.</summary>
public static class ScramSalt
{
    // More than 128 bits.
    private const int Length = 26;

    /// <summary>A salt that nobody can guess.</summary>
    public static byte[] Draw() => RandomNumberGenerator.GetItems("0123456789abcdefghijklmnopqrstuvwxyz"u8, Length);
}
