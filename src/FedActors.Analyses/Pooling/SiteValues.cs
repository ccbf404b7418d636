namespace FedActors.Analyses.Pooling;

/// <summary>The numbers that a site has in one column, without missing ones, and the people behind them.</summary>
internal sealed record SiteValues(double[] Values, People People)
{
    // The square of a larger number does not fit an answer.
    private const double MagnitudeMax = 1e30;

    public static SiteValues Select(double[] column, People people) =>
        Select(column, people, [.. Enumerable.Range(0, column.Length)]);

    public static SiteValues Select(double[] column, People people, int[] rows)
    {
        bool HasValue(int row) => Math.Abs(column[row]) < MagnitudeMax;
        int[] filled = Array.TrueForAll(rows, HasValue) ? rows : Array.FindAll(rows, HasValue);
        return new SiteValues(Array.ConvertAll(filled, row => column[row]), people.Subset(filled));
    }

    /// <summary>Returns each person's least and greatest value, both in ascending order.</summary>
    public (double[] Least, double[] Greatest) SortExtremes()
    {
        double[] least = [.. Enumerable.Repeat(double.MaxValue, People.All)];
        double[] greatest = [.. Enumerable.Repeat(double.MinValue, People.All)];
        for (int row = 0; row < Values.Length; row++)
        {
            int person = People[row];
            (least[person], greatest[person]) = (Math.Min(least[person], Values[row]), Math.Max(greatest[person], Values[row]));
        }

        Array.Sort(least);
        Array.Sort(greatest);
        return (least, greatest);
    }
}
