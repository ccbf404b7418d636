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
/// <param name="IsAdaptive">Whether each round chooses its compression, or the layout of its ring.</param>
internal sealed record UpdateForm(
    ModelShape Shape, UpdateCompression Compression, int HeadBytesMax, bool IsMasked = false, bool IsEncrypted = false,
    bool IsAdaptive = false)
{
    private const int MetricElements = MetricDigits.SlotsMax * MetricDigits.SlotLength;

    private readonly CodePlan[] _plans = IsMasked ? []
        : IsAdaptive && sizeof(float) * (long)Shape.Dimension >= LinkSpeed.BytesMin ? ModelStep.PlansFor(Shape)
        : Compression.IsPlain ? [] : ModelStep.PlansFor(Shape, [Compression]);

    private readonly long _wordsMax = IsMasked && IsAdaptive ? RingLayout.CountWordsMax(Shape) : Shape.Dimension;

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
        Math.Max(
            Math.Max(TakesSums ? RegionBody.LengthFor(Shape.Dimension) : 0, _wordsMax) * sizeof(float),
            IsEncrypted ? SecAggSetting.KeyCohortMax * SecAggSetting.SumLengthMax : _plans.Max(plan => (long?)plan.Bytes) ?? 0)
        + HeadBytesMax + (IsMasked ? MetricElements * sizeof(float) : 0);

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

        // If the file matches no format, report the error for the configured one.
        SafetensorsException? refused = null;
        foreach (CodePlan? plan in _plans.Append(null))
        {
            try
            {
                return plan is not null ? CodedLayout.Read(head, total, plan)
                    : IsMasked ? ReadRing(head, total) : SafetensorsLayout.Read(head, total, Shape, Compression.PlainValues);
            }
            catch (SafetensorsException flaw)
            {
                refused = IsAdaptive ? flaw : refused ?? flaw;
            }
        }

        return TakesSums ? SafetensorsLayout.ReadSum(head, total, Shape.Dimension) : throw refused!;
    }

    /// <summary>The exact length depends on the round, and is checked when the update is summed.</summary>
    private SafetensorsLayout ReadRing(ReadOnlySpan<byte> head, long total)
    {
        int ring = Shape.Dimension + 1, extra = total > ((long)ring + MetricElements) * sizeof(float) ? MetricElements : 0;
        return IsAdaptive
            ? SafetensorsLayout.ReadRing(head, total, 1 + (ring / 4), int.CreateSaturating(_wordsMax + 1 + MetricElements))
            : SafetensorsLayout.ReadRing(head, total, ring, IsEncrypted ? int.MaxValue : ring + extra);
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
