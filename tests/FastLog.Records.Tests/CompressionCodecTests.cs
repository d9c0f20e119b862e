using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;

namespace FastLog.Records.Tests;

public class CompressionCodecTests
{
    public CompressionCodecTests() => TestCodecs.NeedLibraries();

    public static TheoryData<string> Names => new(TestCodecs.Names);

    public static TheoryData<string> PackingNames => new(TestCodecs.Names.Where(name => name != "none"));

    private static byte[] Pack(CompressionType type, ReadOnlySpan<byte> plain) => CompressionCodecs.For(type).Pack(plain);

    private static byte[] Unpack(CompressionType type, ReadOnlySpan<byte> packed) => CompressionCodecs.For(type).Unpack(packed);

    [Theory]
    [MemberData(nameof(Names))]
    public void Bytes_of_every_kind_and_size_come_back(string name)
    {
        ICompressionCodec codec = TestCodecs.Named(name);
        Seeded.Run(60, random =>
        {
            int length = random.Next(4) switch { 0 => random.Next(20), 1 => random.Next(300_000), _ => random.Next(5000) };
            byte[] plain = random.Next(3) switch { 0 => random.Bytes(length), 1 => new byte[length], _ => random.PackableBytes(length) };
            byte[] packed = codec.Pack(plain);
            Assert.True(plain.AsSpan().SequenceEqual(codec.Unpack(packed)));
            using PooledBufferWriter fromSegments = new();
            codec.Decompress(Segments.CutAtRandom(packed, random, 20), fromSegments, plain.Length);
            Assert.True(plain.AsSpan().SequenceEqual(fromSegments.WrittenSpan));
        });
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Segments_of_one_byte_are_unpacked(string name)
    {
        ICompressionCodec codec = TestCodecs.Named(name);
        byte[] plain = new Random(3).PackableBytes(3000);
        using PooledBufferWriter output = new();
        codec.Decompress(Segments.CutEverywhere(codec.Pack(plain)), output, plain.Length);
        Assert.Equal(plain, output.WrittenSpan.ToArray());
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Output_up_to_the_bound_is_given_and_beyond_it_refused(string name)
    {
        ICompressionCodec codec = TestCodecs.Named(name);
        foreach (int length in (int[])[1, 100, 4096, 65536, 200_000])
        {
            byte[] packed = codec.Pack(new byte[length]);
            Assert.Equal(length, codec.Unpack(packed, length).Length);
            RecordFormatException e = Assert.Throws<RecordFormatException>(() => codec.Unpack(packed, length - 1));
            Assert.True(e.IsSizeExceeded);
        }
    }

    [Theory]
    [MemberData(nameof(PackingNames))]
    public void Input_cut_off_anywhere_is_refused(string name)
    {
        ICompressionCodec codec = TestCodecs.Named(name);
        byte[] packed = codec.Pack(new Random(7).PackableBytes(1500));
        for (int length = 0; length < packed.Length; length++)
        {
            // An xerial stream cut before its first block is a sound stream of nothing.
            if (codec.Type != CompressionType.Snappy || length != 16)
            {
                Assert.Throws<RecordFormatException>(() => codec.Unpack(packed.AsSpan(0, length)));
            }
        }
    }

    [Theory]
    [InlineData("gzip")]
    [InlineData("native lz4")]
    [InlineData("managed lz4")]
    [InlineData("zstd")]
    public void Streams_in_a_row_are_read_as_one(string name)
    {
        ICompressionCodec codec = TestCodecs.Named(name);
        byte[] first = new Random(1).PackableBytes(40_000);
        byte[] second = new Random(2).PackableBytes(10);
        byte[] packed = [.. codec.Pack(first), .. codec.Pack([]), .. codec.Pack(second)];
        Assert.Equal([.. first, .. second], codec.Unpack(packed));
    }

    [Theory]
    [MemberData(nameof(PackingNames))]
    public void Bytes_after_the_end_are_refused(string name) =>
        Assert.Throws<RecordFormatException>(
            () => TestCodecs.Named(name).Unpack([.. TestCodecs.Named(name).Pack(new byte[100]), 1, 2, 3]));

    [Fact]
    public void A_small_input_with_large_promises_costs_no_memory()
    {
        // A zstd frame that declares 2^40 bytes in a window of 128 MiB, and holds one raw block of three.
        byte[] zstd = [0x28, 0xb5, 0x2f, 0xfd, 0xc0, 0x88, 0, 0, 0, 0, 0, 1, 0, 0, 0x19, 0, 0, 1, 2, 3];
        byte[] snappy = [0xff, 0xff, 0xff, 0xff, 0x07, 0x08, 1, 2, 3];
        long before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Throws<RecordFormatException>(() => TestCodecs.Named("zstd").Unpack(zstd, int.MaxValue));
        Assert.Throws<RecordFormatException>(() => TestCodecs.Named("snappy").Unpack(snappy, int.MaxValue));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1 << 20);
    }

    [Fact]
    public void Zstd_keeps_to_each_level_that_a_topic_may_have()
    {
        var (codec, plain) = (TestCodecs.Named("zstd"), new Random(1).PackableBytes(100_000));

        var packed = Array.ConvertAll([-131_072, 0, 3, 22, 3], level => codec.Pack(plain, level));

        Assert.All(packed, one => Assert.Equal(plain, codec.Unpack(one)));
        Assert.True(packed[0].Length > packed[2].Length && packed[2].Length > packed[3].Length);
        Assert.Equal(packed[2], packed[1]);
        Assert.Equal(packed[2], packed[4]);
    }

    [Fact]
    public void Zstd_windows_beyond_128_MiB_are_refused()
    {
        const string name = "zstd";
        // One raw block of three bytes, and a window of 128 MiB, then one of the next size.
        byte[] frame = [0x28, 0xb5, 0x2f, 0xfd, 0, 0x88, 0x19, 0, 0, 1, 2, 3];
        Assert.Equal([1, 2, 3], TestCodecs.Named(name).Unpack(frame));
        frame[5]++;
        Assert.Throws<RecordFormatException>(() => TestCodecs.Named(name).Unpack(frame));
    }

    [Theory]
    [InlineData("native lz4", "managed lz4")]
    [InlineData("managed lz4", "native lz4")]
    [Trait("Speed", "Slow")]
    public void Native_and_managed_codecs_read_what_the_other_wrote(string writer, string reader) =>
        Seeded.Run(60, random =>
        {
            byte[] plain = random.Next(4) == 0 ? random.Bytes(random.Next(70_000)) : random.PackableBytes(random.Next(300_000));
            int? level = random.Next(3) == 0 ? random.Next(1, 13) : null;
            byte[] packed = TestCodecs.Named(writer).Pack(plain, level);
            Assert.True(plain.AsSpan().SequenceEqual(TestCodecs.Named(reader).Unpack(packed, plain.Length)));
        });

    [Theory]
    [InlineData("native lz4")]
    [InlineData("managed lz4")]
    public void Lz4_frames_agree_with_the_librarys_own(string name) =>
        Seeded.Run(100, random =>
        {
            byte[] plain = random.Next(4) == 0 ? random.Bytes(random.Next(70_000)) : random.PackableBytes(random.Next(300_000));
            byte[] theirs = Lz4Frames.Pack(plain, Lz4Frames.Options.Random(random, plain.Length));
            Assert.True(plain.AsSpan().SequenceEqual(TestCodecs.Named(name).Unpack(theirs, plain.Length)));
            Assert.True(plain.AsSpan().SequenceEqual(Lz4Frames.Unpack(TestCodecs.Named(name).Pack(plain), plain.Length)));
        });

    [Fact]
    public void Damage_that_an_lz4_frames_checksums_show_is_refused()
    {
        byte[] plain = new Random(1).PackableBytes(700);
        foreach (Lz4Frames.Options options in (Lz4Frames.Options[])[new(HasBlockChecksums: true), new(HasContentChecksum: true)])
        {
            byte[] packed = Lz4Frames.Pack(plain, options);
            for (int i = 0; i < packed.Length; i++)
            {
                byte[] damaged = [.. packed];
                damaged[i] ^= 0x10;
                Assert.Throws<RecordFormatException>(() => Unpack(CompressionType.Lz4, damaged));
            }
        }
    }

    [Fact]
    public void An_lz4_frame_of_another_size_than_it_says_is_refused()
    {
        byte[] packed = Lz4Frames.Pack(new byte[100], new Lz4Frames.Options(ContentSize: 100));
        byte[] longer = Lz4Frames.Pack(new byte[101], new Lz4Frames.Options(ContentSize: 101));
        int headerBytes = 15;
        Assert.Equal(100, Unpack(CompressionType.Lz4, packed).Length);
        Assert.Throws<RecordFormatException>(
            () => Unpack(CompressionType.Lz4, [.. packed[..headerBytes], .. longer[headerBytes..]]));
    }

    [Theory]
    [InlineData("native lz4")]
    [InlineData("managed lz4")]
    public void Lz4_is_written_as_Java_clients_write_it(string name)
    {
        byte[] packed = TestCodecs.Named(name).Pack(new byte[200_000]);
        Assert.Equal("04224d18604082", Convert.ToHexStringLower(packed.AsSpan(0, 7)));
        Assert.Equal("00000000", Convert.ToHexStringLower(packed.AsSpan(packed.Length - 4)));
    }

    [Fact]
    public void Lz4_blocks_that_depend_on_each_other_are_refused()
    {
        // As `lz4 -BD` would start: the independence bit is off, the header checksum right.
        byte[] linked = [0x04, 0x22, 0x4d, 0x18, 0x40, 0x40, 0xc0, 1, 0, 0, 0x80, 7, 0, 0, 0, 0];
        Assert.Throws<RecordFormatException>(() => Unpack(CompressionType.Lz4, linked));
    }

    [Fact]
    public void Snappy_is_written_in_xerial_framing_of_32_KiB()
    {
        byte[] packed = Pack(CompressionType.Snappy, new Random(1).Bytes(40_000));
        Assert.Equal("82534e41505059000000000100000001", Convert.ToHexStringLower(packed.AsSpan(0, 16)));
        int firstLength = BinaryPrimitives.ReadInt32BigEndian(packed.AsSpan(16));
        Assert.Equal(32 * 1024, IronSnappy.Snappy.Decode(packed.AsSpan(20, firstLength)).Length);
    }

    [Fact]
    public void Snappy_blocks_agree_with_anothers_implementation() =>
        Seeded.Run(200, random =>
        {
            byte[] plain = random.Next(5) == 0 ? random.Bytes(random.Next(3000)) : random.PackableBytes(random.Next(60_000));
            byte[] theirs = IronSnappy.Snappy.Encode(plain);
            Assert.True(plain.AsSpan().SequenceEqual(Unpack(CompressionType.Snappy, theirs)));
            var block = plain.AsSpan(0, Math.Min(plain.Length, 32 * 1024));
            var ours = Pack(CompressionType.Snappy, block.ToArray());
            Assert.True(block.IsEmpty || block.SequenceEqual(IronSnappy.Snappy.Decode(ours.AsSpan(20))));
        });

    [Theory]
    [InlineData("")] // No length.
    [InlineData("05")] // No data.
    [InlineData("0500aa")] // Short.
    [InlineData("0108aabbcc")] // Long.
    [InlineData("040100")] // Copy from before the start.
    [InlineData("0500aa0100")] // Copy at distance 0.
    [InlineData("0500aa0102")] // Copy from further back than there is.
    [InlineData("0500aa0f00000080")] // Copy at a negative distance.
    [InlineData("02fcffffffff")] // Literal of 4 GiB.
    [InlineData("02f4ff")] // Literal whose length is cut off.
    [InlineData("0100aa01")] // A cut-off tag behind all of the output.
    [InlineData("0104aa")] // Literal that is cut off where the output ends.
    [InlineData("00ffffff")] // Bytes behind an empty output.
    [InlineData("0500aa0e01")] // Copy whose distance is cut off.
    public void Corrupt_snappy_blocks_are_refused(string hex) =>
        Assert.Throws<RecordFormatException>(() => Unpack(CompressionType.Snappy, Convert.FromHexString(hex)));

    [Fact]
    public void Gzip_is_readable_to_others_even_when_empty()
    {
        foreach (byte[] plain in (byte[][])[[], [1, 2, 3]])
        {
            using GZipStream gzip = new(new MemoryStream(Pack(CompressionType.Gzip, plain)), CompressionMode.Decompress);
            using MemoryStream read = new();
            gzip.CopyTo(read);
            Assert.Equal(plain, read.ToArray());
        }
    }

    [Fact]
    public void Gzip_takes_only_the_room_that_the_packed_bytes_need()
    {
        var packed = new ArrayBufferWriter<byte>();

        CompressionCodecs.For(CompressionType.Gzip).Compress(new byte[1 << 20], packed);

        Assert.InRange(packed.Capacity, packed.WrittenCount, 16 << 10);
    }

    [Fact]
    public void Gzip_refuses_a_stream_of_zlib_as_Kafka_does()
    {
        var packed = new byte[100];
        Assert.True(ZLibEncoder.TryCompress("records"u8, packed, out var length));

        Assert.Throws<RecordFormatException>(() => Unpack(CompressionType.Gzip, packed[..length]));
    }

    [Fact]
    public void A_library_that_is_absent_or_too_old_is_not_used()
    {
        Assert.True(NativeCodecLibrary.IsFound("liblz4.so.1", "LZ4_decompress_safe"));
        Assert.False(NativeCodecLibrary.IsFound("liblz4.so.1", "LZ4_of_the_far_future"));
        Assert.False(NativeCodecLibrary.IsFound("libno-such-library.so.9", "no_symbol"));
    }

    [Fact]
    public void Types_that_are_not_assigned_have_no_codec()
    {
        Assert.False(CompressionCodecs.TryGet((CompressionType)5, out _));
        Assert.Throws<ArgumentOutOfRangeException>(() => CompressionCodecs.For((CompressionType)7));
        Assert.Equal(TestBatch.Codecs, CompressionCodecs.All.Select(c => c.Type));
    }
}
