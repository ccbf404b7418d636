namespace FedActors.Core.Metrics;

/// <summary>
/// The compact form of <see cref="ScoreCounts"/> for transfer and storage. Most counts are zero and take almost no space.
/// </summary>
/// <param name="Sums">
/// The sums in base64. Each is a zigzag-encoded varint (7 bits per byte, lowest first). A zero is followed by the number of
/// further zeros.
/// </param>
internal sealed record PackedScores(int Classes, int Outputs, string Sums)
{
    /// <summary>The maximum number of sums in a packed set of scores; enough for about a hundred classes.</summary>
    public const int SumsMax = 50_100;

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ScoreDetail Detail { get; init; }

    /// <summary>The sum of a regression's errors to the fourth power; null from nodes of earlier releases.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal double? FourthPowers { get; init; }

    public static PackedScores? Of(ScoreCounts counts)
    {
        ReadOnlySpan<long> sums = counts.Sums;
        if (sums.Length > SumsMax)
        {
            return null;
        }

        var bytes = new List<byte>();
        for (int i = 0; i < sums.Length; i++)
        {
            Write(bytes, (ulong)((sums[i] << 1) ^ (sums[i] >> 63)));
            if (sums[i] == 0)
            {
                int more = sums[(i + 1)..].IndexOfAnyExcept(0);
                more = more < 0 ? sums.Length - i - 1 : more;
                Write(bytes, (ulong)more);
                i += more;
            }
        }

        return new PackedScores(counts.Classes, counts.Outputs, Convert.ToBase64String([.. bytes]))
        {
            Detail = !counts.IsMerged ? ScoreDetail.Exact : counts.HasConfusion ? ScoreDetail.Merged : ScoreDetail.Histograms,
            FourthPowers = counts.FourthPowers is { } powers ? WideSum.Value(powers) : null,
        };
    }

    /// <summary>Unpacks the counts. Returns null if they are malformed or inconsistent.</summary>
    public ScoreCounts? Open()
    {
        // Bound the untrusted sizes before allocating: each class needs a row of the confusion matrix, and each output several
        // sums.
        bool isOfClasses = Classes is >= 2 and <= 223 && Outputs == 0, isOfValues = Classes == 0 && Outputs is >= 1 and <= 800;
        if (!(isOfClasses || isOfValues) || Sums.Length > SumsMax * 14)
        {
            return null;
        }

        ScoreCounts counts = isOfClasses ? ScoreCounts.ForClasses(Classes) : ScoreCounts.ForValues(Outputs);
        var bytes = new byte[Sums.Length];
        if (counts.Sums.Length > SumsMax || !Convert.TryFromBase64String(Sums, bytes, out int length))
        {
            return null;
        }

        var sums = new long[counts.Sums.Length];
        int read = 0, written = 0;
        while (written < sums.Length && Read(bytes.AsSpan(0, length), ref read) is { } value)
        {
            sums[written++] = (long)(value >> 1) ^ -(long)(value & 1);
            if (value == 0)
            {
                written += Read(bytes.AsSpan(0, length), ref read) is { } more && more <= (ulong)(sums.Length - written) ? (int)more : sums.Length + 1;
            }
        }

        // Classification counts must not be negative, whereas regression sums can be. There must be at least one example.
        if (written != sums.Length || read != length || sums[0] < 0 || (isOfClasses && sums.Any(sum => sum is < 0 or > 1L << 60)))
        {
            return null;
        }

        counts.Add(sums);
        if (isOfValues && FourthPowers is >= 0 and <= WideSum.ValueMax)
        {
            counts.FourthPowers = new long[WideSum.Length];
            WideSum.Add(counts.FourthPowers, FourthPowers.Value);
        }

        counts.IsMerged = Detail != ScoreDetail.Exact;
        return counts.Examples > 0 ? counts : null;
    }

    private static void Write(List<byte> bytes, ulong value)
    {
        for (; value > 0x7F; value >>= 7)
        {
            bytes.Add((byte)(value | 0x80));
        }

        bytes.Add((byte)value);
    }

    private static ulong? Read(ReadOnlySpan<byte> bytes, ref int at)
    {
        ulong value = 0;
        for (int shift = 0; at < bytes.Length && shift < 64; shift += 7)
        {
            byte next = bytes[at++];
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return value;
            }
        }

        return null;
    }
}

/// <summary>The level of detail that remains in a site's scores after disclosure control.</summary>
internal enum ScoreDetail
{
    Exact,

    /// <summary>
    /// The confusion matrix is exact; neighbouring histogram bins and neighbouring confidence levels are merged.
    /// </summary>
    Merged,

    /// <summary>Only the merged histograms remain.</summary>
    Histograms,
}

/// <summary>
/// A model's aggregated predictions, summed over several sites without disclosing any individual site's counts.
/// </summary>
/// <param name="WorstFrom">
/// A lower bound on the model's accuracy or R2 at the worst-performing site. The range 0 to 1 is divided into
/// <see cref="ScoreDigits.Steps"/> equal intervals, and this is the start of the interval that contains that site's value. Null
/// if no site discloses its interval.
/// </param>
internal sealed record SummedScores(ScoreCounts Counts, int Sites, double? WorstFrom);
