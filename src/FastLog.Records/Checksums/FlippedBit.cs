using System.Numerics;

namespace FastLog.Records;

/// <summary>Finds one flipped bit by the way in which it changed a CRC-32C, and flips it back.</summary>
/// <remarks>
/// A CRC is linear, so the difference between the stored and the computed checksum depends only on the position of the
/// bit. Two flipped bits are never taken for one. Arbitrary damage to n bytes is, with a chance of n in 2^29.
/// </remarks>
public static class FlippedBit
{
    /// <summary>Longer spans are not repaired: arbitrary damage would pass for one bit too often.</summary>
    public const int CoveredBytesMax = 16 * 1024 * 1024;

    private const uint ReflectedPolynomial = 0x82f63b78;

    /// <summary>Repairs the bytes or their checksum if exactly one bit of them is wrong.</summary>
    /// <param name="covered">The bytes that the checksum covers.</param>
    /// <param name="storedCrc">The checksum that was stored with them.</param>
    /// <returns>False if nothing was changed: they agree already, or differ by more than one bit.</returns>
    public static bool TryRepair(Span<byte> covered, ref uint storedCrc)
    {
        var difference = Crc32C.Compute(covered) ^ storedCrc;
        if (difference == 0 || covered.Length > CoveredBytesMax)
        {
            return false;
        }

        if (BitOperations.IsPow2(difference))
        {
            storedCrc ^= difference;
            return true;
        }

        var effect = 1u;
        for (var bit = covered.Length * 8 - 1; bit >= 0; bit--)
        {
            effect = (effect >> 1) ^ ((effect & 1) * ReflectedPolynomial);
            if (effect == difference)
            {
                covered[bit / 8] ^= (byte)(1 << (bit % 8));
                return true;
            }
        }

        return false;
    }
}
