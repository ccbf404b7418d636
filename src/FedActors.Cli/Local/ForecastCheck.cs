using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Contests;

namespace FedActors.Cli.Local;

/// <summary>Refuses a site's times that the run could not forecast, and finds the settings that would mend them.</summary>
internal sealed class ForecastCheck
{
    // The search for series combines a few of the columns with the fewest values.
    private const int KeysMax = 3, CandidatesMax = 12;

    // A column of measurements also tells rows apart, but its "series" would have few of the table's times.
    private const double TimesShareMin = 0.25;

    private readonly SiteRows _rows;
    private readonly AutoOptions _options;
    private readonly ValueColumn _time;
    private readonly double[] _labels, _series;

    private ForecastCheck(StudyOptions run, SiteRows rows, StudyTable table)
    {
        ValueColumn Find(string name) => table.Columns.First(column => DataRequest.Names([name], column.Name));
        (_rows, _options, _time) = (rows, run.Model.Auto, Find(rows.TimeColumn!));
        (_labels, _series) = (Find(table.Options.Label!).Values.ToArray(), table.Series ?? new double[table.AllRows]);
    }

    /// <summary>Returns the spacing of the site's times, or null if the run is no forecast.</summary>
    /// <exception cref="UsageException">The times repeat, or do not suit the horizon.</exception>
    public static SiteSpacing? Require(StudyOptions run, SiteRows rows, StudyTable table) =>
        run.Plan.Forecasts ? new ForecastCheck(run, rows, table).Require() : null;

    /// <exception cref="UsageException">Some sites have other steps than the rest.</exception>
    public static void RequireOneSpacing(IReadOnlyList<SiteSpacing> sites)
    {
        double[] sums = [.. Enumerable.Range(0, SeriesSurvey.Length).Select(at => sites.Sum(site => site.Sums[at]))];
        if (!SeriesSurvey.Read(sums).HasOneSpacing)
        {
            IEnumerable<string> steps = sites.Where(site => site.Step > 0).GroupBy(site => site.DescribeStep(), site => site.File)
                .Select(same => $"{same.Key} in {SchemaMerge.Names(same)}");
            throw new UsageException($"the sites' rows are differently spaced: {string.Join("; ", steps)}. Add the rows up to "
                + "one spacing, or leave the other sites out.");
        }
    }

    /// <summary>Writes alternative settings as options for a shell.</summary>
    public static string WriteOptions(IEnumerable<string> settings) =>
        string.Join(" or ", settings.Select(setting => $"--set '{setting.Replace("'", @"'\''", StringComparison.Ordinal)}'"));

    private SiteSpacing Require()
    {
        double[] times = _time.LocalTimes ?? _time.Values.ToArray();
        if (AreRepeated(times, _series))
        {
            throw new UsageException($"{_rows.Table.Profile.Source}: many rows have the same \"{_time.Name}\" as another row, "
                + $"but another \"{_rows.Table.Options.Label}\", such as {FindExample(times)}. {AdviseOnRepeats(times)}");
        }

        try
        {
            double[] sums = ClockPlanner.RequireHorizon(_options.Horizon!, _time, _series);
            return new(_rows.Table.Profile.Source, sums, IsDate: _time.Calendar is not null);
        }
        catch (AnalysisException error)
        {
            string advice = _time.Calendar is null && SuggestTimes() is [_, ..] better
                ? $" To read dates instead, add {WriteOptions(better.Select(TimeAdvice.WriteSetting))}."
                : "";
            throw new UsageException($"model.horizon: {error.Message}{advice}");
        }
    }

    private string[] SuggestTimes() =>
        new TimeAdvice(_rows.Offered, _rows.Table.Options.Label).Suggest(_rows.TimeColumn!, _time.Calendar is not null);

    private IEnumerable<int> ListKnown(double[] times) =>
        Enumerable.Range(0, times.Length).Where(row => double.IsFinite(times[row] + _labels[row]));

    private bool AreRepeated(double[] times, double[] series) =>
        Repeats.AreUsual(ListKnown(times).Select(row => (series[row], times[row], _labels[row])));

    private string FindExample(double[] times) => "lines " + string.Join(" and ", ListKnown(times)
        .GroupBy(row => (_series[row], times[row]), (_, same) => same.DistinctBy(row => _labels[row]).Take(2).ToArray())
        .First(pair => pair.Length == 2).Select(row => $"{_rows.Table.Lines[row]}"));

    private string AdviseOnRepeats(double[] times)
    {
        string[] better = SuggestTimes();
        if (better is [var first, ..])
        {
            JoinedTime joined = JoinedTime.Read(_rows.Offered, first, ForecastSpan.Parse(_options.Horizon!)!.Unit)!;
            times = [.. _rows.Table.Lines.Select(line => joined.FindTime(line) is { } at ? SeriesPlan.ToCell(at) : double.NaN)];
        }

        string[]? keys = AreRepeated(times, _series) ? FindKeys(times, better.FirstOrDefault(_rows.TimeColumn)) : null;
        string time = WriteOptions(better.Select(TimeAdvice.WriteSetting));
        string series = WriteOptions(keys is null ? [] : [JoinedName.WriteSetting("model.series", keys)]);
        return (better, keys) switch
        {
            ([], null) => "If the time has several columns, list them all in data.time-column. If the table has several series, "
                + "name their columns in model.series. If its rows are events, add them up for each hour or day.",
            ([], _) => $"If the table has several series, add {series}.",
            (_, null) => $"To read the whole time, add {time}.",
            _ => $"To read the whole time and tell the table's series apart, add {series} {time}.",
        };
    }

    /// <summary>Returns the columns that divide the rows into the fewest series without repeated times, or null.</summary>
    private string[]? FindKeys(double[] times, string? time)
    {
        Table table = _rows.Table;
        IReadOnlyList<string> stated = JoinedName.ListColumns(_options.Series);
        TableOptions own = table.Options;
        string[] taken = [.. own.Ignored, .. own.Owners(), own.Label!, _time.Name, .. JoinedName.ListColumns(time)];
        double seriesMax = times.Length / (TimesShareMin * times.Distinct().Count());
        (string Name, double[] Keys)[] columns = [.. table.Profile.Columns
            .Where(column => !column.IsConstant && !DataRequest.Names(taken, column.Name))
            .Select(column => (column.Name, Keys: FreeText.NumberKeys(FreeText.ReadCells(table, column.Name))))
            .Where(column => column.Keys.Max() < seriesMax).OrderBy(column => column.Keys.Max()).Take(CandidatesMax)];
        List<(string[] Names, double Series)> found = [];
        void Search(string[] names, double[] keys, int first)
        {
            for (int at = first; at < columns.Length && names.Length < stated.Count + KeysMax; at++)
            {
                double[] finer = FreeText.CombineKeys(keys, columns[at].Keys);
                bool helps = finer.Max() > keys.Max() && finer.Max() < seriesMax;
                if (helps && AreRepeated(times, finer))
                {
                    Search([.. names, columns[at].Name], finer, at + 1);
                }
                else if (helps)
                {
                    found.Add(([.. names, columns[at].Name], finer.Max()));
                }
            }
        }

        Search([.. stated], stated is [] ? new double[times.Length] : _series, first: 0);
        return found.OrderBy(each => (each.Series, each.Names.Length)).FirstOrDefault().Names;
    }
}
