namespace FedActors.Network.Server;

/// <summary>What the file of an update must look like in the present run.</summary>
/// <param name="Compression">In how few bytes updates travel; all of the model's tensors as float32 are taken too.</param>
/// <param name="IsMasked">Whether updates are masked or encrypted: elements of a ring instead of the model's tensors, and a weight after them.</param>
/// <param name="IsEncrypted">Whether there may be more of them; how many exactly the sum judges.</param>
internal sealed record UpdateForm(ModelShape Shape, UpdateCompression Compression, int HeadBytesMax, bool IsMasked = false, bool IsEncrypted = false)
{
    private const int MetricElements = MetricDigits.SlotsMax * MetricDigits.SlotLength;

    private readonly CodePlan? _plan = Compression.IsPlain || IsMasked ? null : new CodePlan(Compression, SharedLayout.PartsOf(Shape));

    /// <summary>Whether the sum of a region's centres is taken in the place of one update.</summary>
    public bool TakesSums { get; init; }

    /// <summary>If the round asks a query: how many int64 values an answer has.</summary>
    public int? AnswerLength { get; private init; }

    // Nodes of one release write the same head each time: most are recognised without being read.
    private volatile Seen? _last;

    /// <summary>The longest file. What is encrypted is longer than a model, which is a short one then.</summary>
    public long BytesMax => AnswerLength is { } values ? ((long)values * sizeof(long)) + HeadBytesMax :
        Math.Max(Math.Max((TakesSums ? RegionBody.LengthFor(Shape.Dimension) : Shape.Dimension) * sizeof(float), _plan?.Bytes ?? 0), IsEncrypted ? SecAggSetting.KeyCohortMax * SecAggSetting.SumLengthMax : 0) + HeadBytesMax
        + (IsMasked ? MetricElements * sizeof(float) : 0);

    public static UpdateForm OfAnswers(int length, int headBytesMax) =>
        new(ModelShape.Flat(2 * length), UpdateCompression.None, headBytesMax) { AnswerLength = length };

    /// <summary>The head's length by the first eight bytes.</summary>
    public Problem? HeadLength(ReadOnlySpan<byte> prefix, long total, out int length)
    {
        try
        {
            length = UpdateLayout.HeadLength(prefix, total);
            return length <= HeadBytesMax ? null
                : new Problem(422, Reasons.BadTensors, $"The file's head claims {length} bytes; at most {HeadBytesMax} are taken.", Retryable: false);
        }
        catch (SafetensorsException flaw)
        {
            length = 0;
            return ProblemOf(flaw, total);
        }
    }

    /// <summary>Where the values lie, by the head.</summary>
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
            // Whether the round has room for metrics is for its sum to check.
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
                // Who sent neither hears what was wanted.
            }
        }

        return TakesSums ? SafetensorsLayout.ReadSum(head, total, Shape.Dimension) : throw refused;
    }

    /// <summary>The refusal that says what is wrong with a file.</summary>
    public static Problem ProblemOf(SafetensorsException flaw, long total)
    {
        (int status, string reason) = flaw.Fault switch
        {
            SafetensorsFault.HeaderTooSmall or SafetensorsFault.InvalidHeaderLength => (400, Reasons.Truncated),
            SafetensorsFault.MetadataIncompleteBuffer => (400, flaw.Surplus > 0 ? Reasons.TrailingBytes : Reasons.Truncated),
            SafetensorsFault.InvalidHeader or SafetensorsFault.InvalidHeaderDeserialization => (400, Reasons.Malformed),
            _ => (422, Reasons.BadTensors),
        };
        return new Problem(status, reason, $"The update's file of {total} bytes: {flaw.ShortMessage}", Retryable: false);
    }

    private sealed record Seen(byte[] Head, long Total, UpdateLayout Layout);
}
