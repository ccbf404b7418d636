namespace FedActors.Core.Compression;

/// <summary>
/// Decodes a compressed update to float32. The result depends only on the file's bytes and is identical on every machine.
/// Several threads may read different ranges concurrently.
/// </summary>
internal sealed class CodedSource(CodePlan plan, CodedLayout layout, UpdateLayout.FileReader file, ulong seed, int[]? starts) : IUpdateSource
{
    /// <summary>
    /// The number of values decoded at a time from a sparse update. It divides the chunk size used to sum updates.
    /// </summary>
    public const int PieceValues = 2048;

    private const int KeptAtOnce = 1024;

    private readonly LevelCode? _levels = plan.Compression.HasLevels ? LevelCode.Of(plan.Compression) : null;

    public int Length => plan.Parts.Length;

    public void Read(int offset, Span<float> destination)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(destination.Length, Length - offset);
        Span<float> values = destination[..Math.Clamp(plan.Parts.Values - offset, 0, destination.Length)];
        if (starts is null)
        {
            ReadKept(offset, values);
        }
        else
        {
            ReadScattered(offset, values);
        }

        ReadExact(offset, values);
        Span<float> numbers = destination[values.Length..];
        if (!numbers.IsEmpty)
        {
            file(layout.PlaceOf(CodePlan.NumbersTensor) + ((long)(offset + values.Length - plan.Parts.Values) * sizeof(float)), MemoryMarshal.AsBytes(numbers));
        }
    }

    private void ReadExact(int offset, Span<float> destination)
    {
        long place = 0;
        for (int index = 0; index < plan.Parts.Exact?.Count; index++)
        {
            ValueRange range = plan.Parts.Exact[index];
            int from = Math.Max(offset, range.Offset), to = Math.Min(offset + destination.Length, range.Offset + range.Length);
            if (from < to)
            {
                file(layout.PlaceOf(CodePlan.BuffersTensor) + ((place + from - range.Offset) * sizeof(float)),
                    MemoryMarshal.AsBytes(destination[(from - offset)..(to - offset)]));
            }

            place += range.Length;
        }
    }

    /// <summary>Fills the range with zeros, then writes each selected value at its index.</summary>
    private void ReadScattered(int offset, Span<float> destination)
    {
        destination.Clear();
        Span<int> indices = stackalloc int[KeptAtOnce];
        Span<float> values = stackalloc float[KeptAtOnce];
        int end = destination.IsEmpty ? 0 : starts![((offset + destination.Length - 1) / PieceValues) + 1];
        for (int at = destination.IsEmpty ? 0 : starts![offset / PieceValues]; at < end; at += KeptAtOnce)
        {
            int count = Math.Min(KeptAtOnce, end - at);
            file(layout.PlaceOf(CodePlan.IndicesTensor) + ((long)at * sizeof(int)), MemoryMarshal.AsBytes(indices[..count]));
            ReadKept(at, values[..count]);
            for (int i = 0; i < count; i++)
            {
                int place = indices[i] - offset;
                if ((uint)place < (uint)destination.Length)
                {
                    destination[place] = values[i];
                }
            }
        }
    }

    /// <summary>Decodes the transmitted values, addressed by their position in the file.</summary>
    private void ReadKept(int from, Span<float> destination)
    {
        if (_levels is not null)
        {
            ReadBlocks(_levels, from, destination);
            return;
        }

        SafetensorsDtype dtype = plan.Compression.Values.Dtype();
        int size = dtype.Bits() / 8;
        Span<byte> bytes = stackalloc byte[KeptAtOnce * sizeof(float)];
        for (int at = 0; at < destination.Length; at += KeptAtOnce)
        {
            Span<float> piece = destination[at..Math.Min(at + KeptAtOnce, destination.Length)];
            file(layout.PlaceOf(CodePlan.ValuesTensor) + ((from + (long)at) * size), bytes[..(piece.Length * size)]);
            SafetensorsFloats.Read(bytes[..(piece.Length * size)], dtype, piece);
        }
    }

    private void ReadBlocks(LevelCode levels, int from, Span<float> destination)
    {
        int size = plan.Compression.BlockSize, atOnce = UpdateCompression.BlockMax / size;
        Span<byte> codes = stackalloc byte[UpdateCompression.BlockMax * levels.Bits / 8];
        Span<float> scales = stackalloc float[atOnce];
        Span<float> whole = stackalloc float[size];
        while (!destination.IsEmpty)
        {
            int first = from / size, count = Math.Min(atOnce, ((from + destination.Length - 1) / size) + 1 - first);
            int coded = (((count - 1) * size) + plan.LevelsOf(first + count - 1)) * levels.Bits / 8;
            file(layout.PlaceOf(CodePlan.CodesTensor) + ((long)first * size * levels.Bits / 8), codes[..coded]);
            file(layout.PlaceOf(CodePlan.ScalesTensor) + ((long)first * sizeof(float)), MemoryMarshal.AsBytes(scales[..count]));
            for (int i = 0; i < count; i++)
            {
                int block = first + i, skipped = from - (block * size), taken = Math.Min(plan.ValuesOf(block) - skipped, destination.Length);
                int length = plan.LevelsOf(block);
                Span<float> values = taken == length ? destination[..taken] : whole[..length];
                Decode(levels, codes.Slice(i * size * levels.Bits / 8, length * levels.Bits / 8), scales[i], block, values);
                if (taken != length)
                {
                    values.Slice(skipped, taken).CopyTo(destination);
                }

                from += taken;
                destination = destination[taken..];
            }
        }
    }

    private void Decode(LevelCode levels, ReadOnlySpan<byte> codes, float scale, int block, Span<float> values)
    {
        levels.Decode(codes, scale, values);
        if (plan.Compression.Rotation)
        {
            Hadamard.TurnBack(values, new CounterBits(seed, block));
        }
    }
}
