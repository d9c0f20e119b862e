namespace FastLog.Protocol;

public ref partial struct MessageReader
{
    /// <summary>Fewest bytes of a tagged field: its tag and its size.</summary>
    private const int TagBytesMin = 2;

    /// <summary>So many integers of a response take about as much heap as one of its structs.</summary>
    private const int IntegersPerElement = 16;

    /// <summary>Reads an array's element count, which the remaining bytes have to be able to hold.</summary>
    public int ReadArrayCount(bool compact, int minElementBytes)
    {
        int count = ReadLength(compact);
        if (count < 0)
        {
            ProtocolException.ThrowNull("an array");
        }

        RequireElements(count, minElementBytes);
        return count;
    }

    /// <summary>Reads an array's element count, or -1 for null; throws for null unless it is <paramref name="allowed"/>.</summary>
    public int ReadNullableArrayCount(bool compact, int minElementBytes, bool allowed = true)
    {
        int count = ReadLength(compact);
        if (!IsNull(count, "an array", allowed))
        {
            RequireElements(count, minElementBytes);
        }

        return count;
    }

    /// <summary>From here on all arrays together may have so many elements.</summary>
    public void LimitElements(long countMax) => _elementsLeft = countMax;

    /// <summary>From here on all strings together may have so many bytes.</summary>
    public void LimitText(long bytesMax) => _textBytesLeft = bytesMax;

    /// <summary>Reads the count of an array of 32-bit integers in a response, such as a partition's replicas. Those of
    /// a request count in full, because each may become a struct of its response.</summary>
    internal int ReadIntegersCount(bool compact)
    {
        var count = ReadLength(compact);
        if (count < 0)
        {
            ProtocolException.ThrowNull("an array");
        }

        RequireRemaining((long)count * sizeof(int));
        RequireElements(count / IntegersPerElement, minElementBytes: 0);
        return count;
    }

    private void RequireElements(int count, int minElementBytes)
    {
        RequireRemaining((long)count * minElementBytes);
        _elementsLeft -= count;
        if (_elementsLeft < 0)
        {
            throw new ProtocolException("the message has more entries than the memory limit allows");
        }
    }

    /// <summary>Reads the mark before a nullable struct; throws for null unless it is <paramref name="allowed"/>.</summary>
    public bool ReadIsPresent(bool allowed = true) => !IsNull(ReadInt8(), "a struct", allowed);

    /// <summary>Reads the mark before a nullable struct in a tagged field, where null is 0 and not -1.</summary>
    public bool ReadIsPresentInTag() => ReadUnsignedVarint() > 0;

    /// <summary>Reads how many tagged fields follow.</summary>
    public int ReadTagCount()
    {
        uint count = ReadUnsignedVarint();
        RequireRemaining((long)count * TagBytesMin);
        return (int)count;
    }

    /// <summary>Reads a tag and where its field ends, for <see cref="EndTag"/>.</summary>
    public int ReadTag(out long end)
    {
        uint tag = ReadUnsignedVarint();
        uint size = ReadUnsignedVarint();
        RequireRemaining(size);
        end = Consumed + size;
        return tag <= int.MaxValue ? (int)tag : -1;
    }

    /// <summary>
    /// Ends a tagged field, passing over one that nobody read. Throws when more or less of a field was read than its
    /// size says, because what follows would be read from the wrong place.
    /// </summary>
    public void EndTag(long end, bool isKnown)
    {
        if (!isKnown)
        {
            Skip(end - Consumed);
        }
        else if (Consumed != end)
        {
            ProtocolException.ThrowTagEnd();
        }
    }

    /// <summary>Passes over all tagged fields: none of them is known.</summary>
    public void SkipTags()
    {
        for (int tags = ReadTagCount(); tags > 0; tags--)
        {
            ReadTag(out long end);
            EndTag(end, isKnown: false);
        }
    }
}
