namespace FedActors.Data.Sources;

/// <summary>Recognises rows that follow each other in time, so that random test rows have near twins in training.</summary>
internal static class TimeSeries
{
    private const int RowsMin = 30, TimesMin = 10;

    // The share of steps that must fit a pattern. The rest allows for gaps, and for several series in one table.
    private const double Most = 0.85;

    private static readonly string[] PartsOfDates = ["hour", "day", "week", "month"];

    private static readonly string[] Names =
        ["time", "timestamp", "time stamp", "datetime", "date", "epoch", "step", "cycle", "year", .. PartsOfDates];

    public static string Ask(string column) =>
        $"the rows of all sites are a series by \"{column}\", so scores on random test rows can be far too optimistic. To test on "
        + $"the latest rows, start the run again with --set 'data.time-column=\"{column}\"'. If the order of the rows means "
        + "nothing, use --set data.time-column=null. A program states either with Job.With.";

    public static string Warning(string column) =>
        $"the rows look like a time series by \"{column}\", so scores on randomly chosen test rows can be far too optimistic "
        + $"for later rows. To test on the latest rows, set data.time-column = \"{column}\""
        + (PartsOfDates.Contains(Wording.Key(column))
            ? " only if its values never start again; for a part of a date, name a column with whole dates instead" : "");

    /// <summary>Returns the first column whose times are in order or on a regular grid, or null. Dates are preferred.</summary>
    public static string? Find(Table table, Func<string, bool> mayRead)
    {
        ColumnProfile[] columns = [.. table.Profile.Columns
            .Where(column => column is { Doubt: null, Present: >= RowsMin } && HoldsTimes(column) && mayRead(column.Name))
            .OrderBy(column => column.Kind != ColumnKind.Date)];
        return columns is [] ? null
            : new ValueReader(table, [.. columns.Select(column => (column, (IReadOnlyList<string>?)null))])
                { SkipsInvalid = true }
                .Run().FirstOrDefault(column => IsSeries(Array.FindAll(column.Values.ToArray(), double.IsFinite)))?.Name;
    }

    /// <summary>A register that is sorted by the date of birth is no series.</summary>
    private static bool NamesBirth(string column) =>
        Wording.Key(column) is var key && (key is "dob" or "born" || key.Contains("birth", StringComparison.Ordinal));

    private static bool HoldsTimes(ColumnProfile column) => (column.Kind == ColumnKind.Date && !NamesBirth(column.Name))
        || (column.Kind == ColumnKind.Number && Names.Contains(Wording.Key(column.Name)));

    private static bool IsSeries(double[] times)
    {
        KeyValuePair<double, int>[] distinct = [.. times.CountBy(time => time).OrderBy(each => each.Key)];

        // Dates of birth also fill a grid in a large table, but with an uneven number of rows on each day.
        return distinct.Length >= TimesMin && (AreMostlyEqual(Steps(times).Select(step => Math.Sign(step)))
            || (AreMostlyEqual(Steps([.. distinct.Select(each => each.Key)]).Select(step => (int)Math.Round(2 * Math.Log2(step))))
                && AreMostlyEqual(distinct.Select(each => each.Value))));
    }

    private static IEnumerable<double> Steps(double[] times) =>
        times.Zip(times.Skip(1), (before, after) => after - before).Where(step => step != 0);

    private static bool AreMostlyEqual(IEnumerable<int> values)
    {
        int[] counts = [.. values.CountBy(value => value).Select(each => each.Value)];
        return counts.Max() >= Most * counts.Sum();
    }
}
