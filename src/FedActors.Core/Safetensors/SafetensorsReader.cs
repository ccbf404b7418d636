namespace FedActors.Core.Safetensors;

/// <summary>
/// Reads models from safetensors files: F32 unchanged, F16 and BF16 widened, F64 rounded to nearest. Any input yields either a
/// model or a <see cref="MalformedInputException"/> whose text starts with the <see cref="SafetensorsFault"/>. Allocations are
/// bounded by the file's actual length.
/// </summary>
/// <remarks>
/// For the format, see Hugging Face, safetensors, README and safetensors/src/tensor.rs. Values are not validated: NaN stays
/// NaN.
/// </remarks>
internal static class SafetensorsReader
{
    /// <summary>
    /// Returns the reason why the bytes are not a valid safetensors file, or <see cref="SafetensorsFault.None"/>.
    /// </summary>
    public static SafetensorsFault Check(byte[] file)
    {
        try
        {
            ReadHeader(new MemoryStream(file, writable: false));
            return SafetensorsFault.None;
        }
        catch (SafetensorsException flaw)
        {
            return flaw.Fault;
        }
    }

    /// <summary>Reads a model, taking its shape from the file's tensors, ordered by byte offset.</summary>
    public static ModelVector ReadModel(byte[] file, string sourceName)
    {
        using var stream = new MemoryStream(file, writable: false);
        return ReadModel(stream, sourceName);
    }

    /// <summary>Reads a model of the expected shape; tensors are found by name, whatever their order in the file.</summary>
    public static ModelVector ReadModel(byte[] file, ModelShape expected, string sourceName)
    {
        using var stream = new MemoryStream(file, writable: false);
        return ReadModel(stream, expected, sourceName);
    }

    /// <summary>Reads a model, taking its shape from the file's tensors, ordered by byte offset.</summary>
    /// <param name="file">
    /// A seekable stream, which is read from its start. Lengths are checked before anything is allocated.
    /// </param>
    public static ModelVector ReadModel(Stream file, string sourceName) => In(sourceName, () =>
    {
        SafetensorsHeader header = ReadHeader(file);
        return Filled(new ModelVector(SafetensorsModelShape.Of(header)), header, file);
    });

    /// <summary>Reads a model of the expected shape; tensors are found by name, whatever their order in the file.</summary>
    public static ModelVector ReadModel(Stream file, ModelShape expected, string sourceName) => In(sourceName, () =>
    {
        SafetensorsHeader header = ReadHeader(file);
        SafetensorsModelShape.Require(header, expected);
        return Filled(new ModelVector(expected), header, file);
    });

    /// <summary>Returns the file's metadata; empty if it has none.</summary>
    /// <param name="file">A seekable stream. Only its header is read.</param>
    public static IReadOnlyDictionary<string, string> ReadNotes(Stream file, string sourceName) => ReadHeader(file, sourceName).Metadata;

    /// <summary>Summarises every tensor of a file, including those that cannot be parameters, such as integer counters.</summary>
    /// <param name="file">A seekable stream, which is read from its start.</param>
    public static IReadOnlyList<TensorSummary> Summarise(Stream file, string sourceName) => In(sourceName, () =>
    {
        SafetensorsHeader header = ReadHeader(file);
        var summaries = new List<TensorSummary>(header.Entries.Count);
        foreach (SafetensorsEntry entry in header.Entries)
        {
            file.Position = header.DataOffset + (long)entry.Begin;
            summaries.Add(TensorSummary.Read(entry, file, ReadExactly));
        }

        return summaries;
    });

    internal static SafetensorsHeader ReadHeader(Stream file, string sourceName)
    {
        try
        {
            return ReadHeader(file);
        }
        catch (SafetensorsException flaw)
        {
            throw OtherFormats.Explain(file) is { } found ? new MalformedInputException(sourceName, found) : flaw.In(sourceName);
        }
    }

    internal static T In<T>(string sourceName, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (SafetensorsException flaw)
        {
            throw flaw.In(sourceName);
        }
    }

    private static SafetensorsHeader ReadHeader(Stream file)
    {
        if (!file.CanSeek)
        {
            throw new ArgumentException("Reading a safetensors file requires a seekable stream; store the body before reading "
                + "it.", nameof(file));
        }

        file.Position = 0;
        Span<byte> prefix = stackalloc byte[SafetensorsHeader.PrefixLength];
        int length = SafetensorsHeader.ReadLength(prefix[..file.ReadAtLeast(prefix, prefix.Length, throwOnEndOfStream: false)], file.Length);

        // This allocation is safe, because the header's length has just been checked against the file's length.
        var json = new byte[length];
        ReadExactly(file, json);
        return SafetensorsHeader.Read(json, file.Length - SafetensorsHeader.PrefixLength - length);
    }

    private static ModelVector Filled(ModelVector model, SafetensorsHeader header, Stream file)
    {
        Fill(model.Values, 0, SafetensorsLayout.Of(header, model.Shape), file);
        return model;
    }

    internal static void Fill(Span<float> values, int offset, SafetensorsLayout layout, Stream file)
    {
        Invariant.Require(BitConverter.IsLittleEndian);
        layout.Read(offset, values, (position, bytes) =>
        {
            file.Position = position;
            ReadExactly(file, bytes);
        });
    }

    private static void ReadExactly(Stream file, Span<byte> destination) => SafetensorsFault.MetadataIncompleteBuffer.Require(
        file.ReadAtLeast(destination, destination.Length, throwOnEndOfStream: false) == destination.Length,
            $"the file was truncated while it was being read.");
}
