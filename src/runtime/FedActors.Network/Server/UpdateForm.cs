namespace FedActors.Network.Server;

/// <summary>The required format of an update's file in the current run.</summary>
/// <param name="Compression">The compression of updates. Uncompressed float32 tensors are also accepted.</param>
/// <param name="IsMasked">
/// Whether updates are masked or encrypted. They then contain ring elements and a weight instead of the model's tensors.
/// </param>
/// <param name="IsEncrypted">
/// Whether updates are encrypted and can therefore be longer than the model. Their exact length is validated when they are
/// summed.
/// </param>
internal sealed record UpdateForm(ModelShape Shape, UpdateCompression Compression, int HeadBytesMax, bool IsMasked = false, bool IsEncrypted = false)
{
    private const int MetricElements = MetricDigits.SlotsMax * MetricDigits.SlotLength;

    private readonly CodePlan? _plan = Compression.IsPlain || IsMasked ? null : new CodePlan(Compression, SharedLayout.PartsOf(Shape));

    /// <summary>Whether a region's sum is accepted instead of a single update.</summary>
    public bool TakesSums { get; init; }

    /// <summary>The number of int64 values in an answer, if the round is a query.</summary>
    public int? AnswerLength { get; private init; }

    // Caches the last parsed header. All nodes of one release write the same header, so most headers need no parsing.
    private volatile Seen? _last;

    /// <summary>
    /// The maximum file size. An encrypted update is larger than its model, but only small models are encrypted.
    /// </summary>
    public long BytesMax => AnswerLength is { } values ? ((long)values * sizeof(long)) + HeadBytesMax :
        Math.Max(Math.Max((TakesSums ? RegionBody.LengthFor(Shape.Dimension) : Shape.Dimension) * sizeof(float), _plan?.Bytes ?? 0), IsEncrypted ? SecAggSetting.KeyCohortMax * SecAggSetting.SumLengthMax : 0) + HeadBytesMax
        + (IsMasked ? MetricElements * sizeof(float) : 0);

    public static UpdateForm OfAnswers(int length, int headBytesMax) =>
        new(ModelShape.Flat(2 * length), UpdateCompression.None, headBytesMax) { AnswerLength = length };

    /// <summary>Reads the header's length from the first eight bytes.</summary>
    public Problem? HeadLength(ReadOnlySpan<byte> prefix, long total, out int length)
    {
        try
        {
            length = UpdateLayout.HeadLength(prefix, total);
            return length <= HeadBytesMax ? null
                : new Problem(422, Reasons.BadTensors, $"The file's header claims {length} bytes; the limit is "
                    + $"{HeadBytesMax}.", Retryable: false);
        }
        catch (SafetensorsException flaw)
        {
            length = 0;
            return ProblemOf(flaw, total);
        }
    }

    /// <summary>Parses the header to find the layout of the values.</summary>
    public Problem? Read(ReadOnlySpan<byte> head, long total, out UpdateLayout? layout)
    {
        if (_last is { } last && last.Total == total && head.SequenceEqual(last.Head))
        {
            layout = last.Layout;
            return null;
        }

        try
        {
            layout = ReadLayout(head, total);
            _last = new Seen(head.ToArray(), total, layout);
            return null;
        }
        catch (SafetensorsException flaw)
        {
            layout = null;
            return ProblemOf(flaw, total);
        }
    }

    private UpdateLayout ReadLayout(ReadOnlySpan<byte> head, long total)
    {
        if (AnswerLength is not null)
        {
            return SafetensorsLayout.ReadRing(head, total, Shape.Dimension, Shape.Dimension);
        }

        SafetensorsException refused;
        try
        {
            // Allow room for metrics here. Whether this round permits metrics is checked later, when the update is summed.
            int ring = Shape.Dimension + 1, extra = total > ((long)ring + MetricElements) * sizeof(float) ? MetricElements : 0;
            return IsMasked ? SafetensorsLayout.ReadRing(head, total, ring, IsEncrypted ? int.MaxValue : ring + extra)
                : _plan is not null ? CodedLayout.Read(head, total, _plan)
                : SafetensorsLayout.Read(head, total, Shape, Compression.PlainValues);
        }
        catch (SafetensorsException flaw)
        {
            refused = flaw;
        }

        if (_plan is not null)
        {
            try
            {
                return SafetensorsLayout.Read(head, total, Shape, Compression.PlainValues);
            }
            catch (SafetensorsException)
            {
                // The file matches neither format, so report the error for the expected one.
            }
        }

        return TakesSums ? SafetensorsLayout.ReadSum(head, total, Shape.Dimension) : throw refused;
    }

    /// <summary>Converts a safetensors error to a problem response.</summary>
    public static Problem ProblemOf(SafetensorsException flaw, long total)
    {
        (int status, string reason) = flaw.Fault switch
        {
            SafetensorsFault.HeaderTooSmall or SafetensorsFault.InvalidHeaderLength => (400, Reasons.Truncated),
            SafetensorsFault.MetadataIncompleteBuffer => (400, flaw.Surplus > 0 ? Reasons.TrailingBytes : Reasons.Truncated),
            SafetensorsFault.InvalidHeader or SafetensorsFault.InvalidHeaderDeserialization => (400, Reasons.Malformed),
            _ => (422, Reasons.BadTensors),
        };
        return new Problem(status, reason, $"Invalid update file ({total} bytes): {flaw.ShortMessage}", Retryable: false);
    }

    private sealed record Seen(byte[] Head, long Total, UpdateLayout Layout);
}
