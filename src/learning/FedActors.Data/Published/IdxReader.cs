using System.Buffers.Binary;
using System.Numerics.Tensors;

namespace FedActors.Data.Published;

/// <summary>Reads IDX files, the format of the MNIST family, plain or compressed with gzip.</summary>
/// <remarks>
/// A file consists of two zero bytes, the element type, the number of dimensions, each dimension as a big-endian int32, and
/// then the big-endian values in row-major order (Y. LeCun, C. Cortes, C. Burges, "The MNIST database", file formats).
/// </remarks>
internal sealed class IdxReader
{
    /// <summary>The maximum number of values in one file. A float32 array of this length is at the 2 GiB array limit.</summary>
    public const int ValuesMax = 1 << 29;

    private const int DimensionsMax = 8;

    // The maximum compression ratio of Deflate, which needs at least 2 bits to encode 258 bytes. A declared size that implies a
    // higher ratio is rejected before memory is allocated.
    private const long InflationMax = 1032;
    private const string Fix =
        "Download the file again: \"fedactors data fashion-mnist --to DIR\" keeps valid files and replaces damaged ones.";

    private readonly string _path;
    private readonly byte[] _buffer = new byte[1 << 16];
    private Stream _stream = Stream.Null;
    private long _offset;

    private IdxReader(string path) => _path = path;

    /// <exception cref="MalformedInputException">
    /// The file is missing or damaged. The message gives the offset, the problem and the fix.
    /// </exception>
    public static IdxArray Read(string path)
    {
        try
        {
            using FileStream file = File.OpenRead(path);
            return new IdxReader(path).Read(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException(path, $"the file cannot be read: {e.Message}");
        }
    }

    private IdxArray Read(FileStream file)
    {
        using (_stream = CheckedGzip.Open(file, _path))
        {
            return ReadContents(_stream is CheckedGzip ? file.Length * InflationMax : file.Length);
        }
    }

    private IdxArray ReadContents(long lengthMax)
    {
        Fill(4, "the magic number");
        if (_buffer[0] != 0 || _buffer[1] != 0)
        {
            throw Damaged($"at offset 0: an IDX file begins with the bytes 00 00; found {_buffer[0]:X2} {_buffer[1]:X2}");
        }

        (byte type, int rank) = (_buffer[2], _buffer[3]);
        int width = type switch
        {
            0x08 or 0x09 => 1,
            0x0B => 2,
            0x0C or 0x0D => 4,
            0x0E => 8,
            _ => throw Damaged($"at offset 2: the type must be 08, 09, 0B, 0C, 0D or 0E; found {type:X2}"),
        };
        if (rank is 0 or > DimensionsMax)
        {
            throw Damaged($"at offset 3: the number of dimensions must be 1 to {DimensionsMax}; found {rank}");
        }

        int[] dimensions = ReadDimensions(rank, out long count);
        long expected = _offset + (count * width);
        if (expected > lengthMax)
        {
            throw Damaged(
                $"at offset 4: {InvariantText.Join(" x ", dimensions)} values of {width} bytes need {expected} bytes; the "
                + $"file can hold at most {lengthMax}");
        }

        var values = new float[count];
        ReadValues(values, type, width);
        if (_stream.ReadAtLeast(_buffer.AsSpan(0, 1), 1, throwOnEndOfStream: false) != 0)
        {
            throw Damaged(
                $"at offset {_offset}: the file is longer than its declared dimensions "
                + $"({InvariantText.Join(" x ", dimensions)}) allow");
        }

        return new IdxArray(dimensions, values);
    }

    private int[] ReadDimensions(int rank, out long count)
    {
        var dimensions = new int[rank];
        count = 1;
        for (int i = 0; i < rank; i++)
        {
            long offset = _offset;
            Fill(4, $"dimension {i + 1} of {rank}");
            dimensions[i] = BinaryPrimitives.ReadInt32BigEndian(_buffer);
            if (dimensions[i] <= 0 || (count *= dimensions[i]) > ValuesMax)
            {
                throw Damaged(
                    $"at offset {offset}: dimension {i + 1} of {rank} is {dimensions[i]}; dimensions must be positive, with a "
                    + $"product of at most {ValuesMax}");
            }
        }

        return dimensions;
    }

    private void ReadValues(float[] values, byte type, int width)
    {
        int perChunk = _buffer.Length / width;
        for (int start = 0; start < values.Length; start += perChunk)
        {
            long offset = _offset;
            Span<float> chunk = values.AsSpan(start, Math.Min(perChunk, values.Length - start));
            Fill(chunk.Length * width, "the values");
            Decode(_buffer.AsSpan(0, chunk.Length * width), type, chunk);
            int bad = chunk.IndexOfAnyExceptInRange(float.MinValue, float.MaxValue);
            if (bad >= 0)
            {
                throw Damaged(
                    $"at offset {offset + ((long)bad * width)}: values must be finite float32 numbers; found {chunk[bad]}");
            }
        }
    }

    private static void Decode(ReadOnlySpan<byte> bytes, byte type, Span<float> values)
    {
        switch (type)
        {
            case 0x08:
                TensorPrimitives.ConvertTruncating(bytes, values);
                break;
            case 0x09:
                for (int i = 0; i < values.Length; i++) { values[i] = (sbyte)bytes[i]; }
                break;
            case 0x0B:
                for (int i = 0; i < values.Length; i++) { values[i] = BinaryPrimitives.ReadInt16BigEndian(bytes[(2 * i)..]); }
                break;
            case 0x0C:
                for (int i = 0; i < values.Length; i++) { values[i] = BinaryPrimitives.ReadInt32BigEndian(bytes[(4 * i)..]); }
                break;
            case 0x0D:
                for (int i = 0; i < values.Length; i++) { values[i] = BinaryPrimitives.ReadSingleBigEndian(bytes[(4 * i)..]); }
                break;
            default:
                for (int i = 0; i < values.Length; i++) { values[i] = (float)BinaryPrimitives.ReadDoubleBigEndian(bytes[(8 * i)..]); }
                break;
        }
    }

    private void Fill(int length, string what)
    {
        int read = _stream.ReadAtLeast(_buffer.AsSpan(0, length), length, throwOnEndOfStream: false);
        if (read < length)
        {
            throw Damaged($"at offset {_offset + read}: the file ends before the end of {what} (bytes missing: {length - read})");
        }

        _offset += length;
    }

    private MalformedInputException Damaged(string finding) => new(_path, $"{finding}. {Fix}");
}

/// <summary>The contents of one IDX file.</summary>
/// <param name="Dimensions">The dimensions in row-major order, each at least 1. The first is the number of examples.</param>
/// <param name="Values">The values in row-major order, all finite and unscaled: pixels range from 0 to 255.</param>
internal sealed record IdxArray(IReadOnlyList<int> Dimensions, float[] Values);
