namespace FedActors.Data.Tables.Columns;

/// <summary>
/// How rows spread over a column's values. People have similar numbers of rows, whereas a few places or diagnoses have most.
/// The most frequent value is left out, because it may be a placeholder such as "walk-in".
/// </summary>
internal sealed class LevelSpread
{
    // A value is common if it has this many rows, and this share of all rows.
    private const double CommonRows = 20, CommonShare = 0.02;

    // Names are uneven too, but two people have the same one less often than this.
    private const double MatchMin = 0.005;

    public LevelSpread(IEnumerable<long> counts)
    {
        long[] rest = [.. counts.OrderDescending().Skip(1)];
        double rows = rest.Sum(), common = Math.Max(CommonRows, CommonShare * rows);
        Match = rows > 1 ? rest.Sum(count => count * (count - 1.0)) / (rows * (rows - 1)) : 0;
        Unevenness = Match * rest.Length;
        IsScattered = 3 * rest.Where(count => count < common).Sum() > rows;
    }

    /// <summary>The probability that two rows have the same value.</summary>
    public double Match { get; }

    /// <summary>
    /// <see cref="Match"/> as a multiple of what equally likely values would give. It is 2 for exponentially distributed rates.
    /// </summary>
    public double Unevenness { get; }

    /// <summary>Whether uncommon values have a third of the rows.</summary>
    public bool IsScattered { get; }

    public static LevelSpread Measure(IEnumerable<CategoryCount> levels) => new(levels.Select(level => level.Count));

    public bool IsConcentrated(double unevennessMin) => Unevenness >= unevennessMin && Match >= MatchMin;
}
