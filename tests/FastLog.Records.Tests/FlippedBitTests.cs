namespace FastLog.Records.Tests;

public sealed class FlippedBitTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(600)]
    public void Every_bit_of_the_bytes_and_of_the_checksum_is_found(int length)
    {
        var sound = Sealed(length);
        for (var bit = 0; bit < sound.Length * 8; bit++)
        {
            var bytes = Flipped(sound, bit);

            Assert.True(TryRepair(bytes));
            Assert.Equal(sound, bytes);
        }
    }

    [Fact]
    public void Sound_bytes_and_any_two_flipped_bits_are_left_alone()
    {
        var sound = Sealed(20);
        for (var first = 0; first < sound.Length * 8; first++)
        {
            for (var second = 0; second <= first; second++)
            {
                var bytes = Flipped(Flipped(sound, first), second);

                Assert.False(TryRepair(bytes));
                Assert.Equal(Flipped(Flipped(sound, first), second), bytes);
            }
        }
    }

    private static byte[] Sealed(int length)
    {
        var bytes = new byte[length];
        new Random(length).NextBytes(bytes);
        return [.. BitConverter.GetBytes(Crc32C.Compute(bytes)), .. bytes];
    }

    private static byte[] Flipped(byte[] sound, int bit)
    {
        byte[] bytes = [.. sound];
        bytes[bit / 8] ^= (byte)(1 << (bit % 8));
        return bytes;
    }

    private static bool TryRepair(byte[] bytes)
    {
        var crc = BitConverter.ToUInt32(bytes);
        var isRepaired = FlippedBit.TryRepair(bytes.AsSpan(sizeof(uint)), ref crc);
        BitConverter.GetBytes(crc).CopyTo(bytes, 0);
        return isRepaired;
    }
}
