using FedActors.Analyses.Features;

namespace FedActors.Analyses.Fitters.Contests;

/// <param name="Days">The length of the period that a site's dates typically cover.</param>
internal sealed record DateSpread(double Days, bool HasTimes);

/// <summary>The rules that choose a table's features. Later rounds add their pooled constants.</summary>
/// <param name="dates">By column.</param>
internal sealed class FeaturePlanner(ContestProblem problem, IReadOnlyDictionary<string, DateSpread> dates)
{
    // Further numbers get no windows, so that a wide table stays quick.
    private const int WindowedMax = 40;
    private const int ShortWindow = 4;

    public FeaturePlan Plan(PlannedLabel label, SeriesPlan? series)
    {
        bool forecasts = series is { Horizon: > 0 };
        StudyColumn[] inputs = [.. problem.Raw.Features.Where(column => !(forecasts && column.IsText && !IsKnown(column)))];
        StudyColumn[] columns = Array.FindAll(inputs, column => !column.IsText);
        List<PlannedFeature> features = [.. columns.SelectMany(column => PlanColumn(column, forecasts))];
        if (series is not null && (forecasts || series.Key is not null))
        {
            features.AddRange(columns
                .Where(column => column is { Levels: null, IsDate: false } && column != problem.Time && !IsKnown(column))
                .Take(WindowedMax).SelectMany(column => PlanWindows(column.Name, series)));
        }

        if (forecasts)
        {
            features.AddRange(label.Classes > 0 ? PlanPastClasses(label.Column, series!) : PlanPastValues(label, series!));
        }

        return new FeaturePlan(label, inputs, [.. features.Distinct()], Words: [], series);
    }

    private static PlannedFeature Read(FeatureKind kind, StudyColumn column) =>
        new(kind, column.Name) { Levels = column.Levels?.Count ?? 0 };

    /// <summary>Returns the mean of the values at the row's own point of the latest seasons that are known.</summary>
    private static PlannedFeature Repeat(string column, SeriesPlan series, int season, int seasons) =>
        new(FeatureKind.SeasonalMean, column) { Lag = (season - (series.Horizon % season)) % season, Season = season,
            Length = seasons };

    private static int ChooseMiddleWindow(SeriesPlan series) => ClockPlanner.ListSeasons(series.Clock, series.Step)
        .Where(season => season < series.Window).DefaultIfEmpty(Math.Max(ShortWindow, series.Window / 2)).First();

    /// <summary>Compares a reading with its series' own past, because machines differ in what is normal for them.</summary>
    private static IEnumerable<PlannedFeature> PlanWindows(string column, SeriesPlan series)
    {
        const FeatureReference Level = FeatureReference.LevelDifference;
        int middle = ChooseMiddleWindow(series);
        return
        [
            new(FeatureKind.Past, column) { Lag = 1, Reference = FeatureReference.Latest },
            new(FeatureKind.Past, column) { Reference = Level },
            new(FeatureKind.Mean, column) { Length = ShortWindow, Reference = Level },
            new(FeatureKind.Mean, column) { Length = middle, Reference = Level },
            new(FeatureKind.Mean, column) { Length = middle },
            new(FeatureKind.Spread, column) { Length = middle },
        ];
    }

    private static IEnumerable<PlannedFeature> PlanPastClasses(StudyColumn label, SeriesPlan series)
    {
        yield return Read(FeatureKind.Past, label);
        if (label.Levels!.Count > 2)
        {
            yield break;
        }

        yield return new(FeatureKind.Mean, label.Name) { Length = ShortWindow };
        yield return new(FeatureKind.Mean, label.Name) { Length = series.Window };
        foreach (int season in ClockPlanner.ListSeasons(series.Clock, series.Step).Where(season => season <= series.Season))
        {
            yield return Repeat(label.Name, series, season, seasons: 4);
        }
    }

    private static IEnumerable<PlannedFeature> PlanPastValues(PlannedLabel label, SeriesPlan series)
    {
        string column = label.Column.Name;
        int middle = ChooseMiddleWindow(series);
        FeatureReference reference = label.IsNonNegative ? FeatureReference.LevelRatio : FeatureReference.LevelDifference;
        List<PlannedFeature> relative =
        [
            .. Enumerable.Range(0, ShortWindow).Select(lag => new PlannedFeature(FeatureKind.Past, column) { Lag = lag }),
            new(FeatureKind.Mean, column) { Length = middle },
            new(FeatureKind.Mean, column) { Length = 4 * series.Window },
        ];
        foreach (int season in ClockPlanner.ListSeasons(series.Clock, series.Step).Where(season => season <= series.Season))
        {
            int seasons = season < series.Season ? 7 : 4;
            relative.AddRange([.. new[] { 1, seasons, 2 * seasons }.Select(count => Repeat(column, series, season, count))]);

            // What is usual at the origin shows how unusual the latest value is.
            relative.Add(Repeat(column, series, season, seasons) with { Lag = season });
        }

        return
        [
            .. relative.Select(feature => feature with { Reference = reference }),
            new(FeatureKind.Mean, column) { Length = series.Window },
            new(FeatureKind.Spread, column) { Length = middle },
        ];
    }

    private bool IsKnown(StudyColumn column) => DataRequest.Names(problem.Options.Known, column.Name);

    private IEnumerable<PlannedFeature> PlanColumn(StudyColumn column, bool forecasts)
    {
        bool isTime = column == problem.Time;
        if (forecasts && !isTime && !IsKnown(column))
        {
            return [Read(FeatureKind.Past, column)];
        }

        IEnumerable<PlannedFeature> parts =
            dates.TryGetValue(column.Name, out DateSpread? spread)
                ? CalendarParts.Plan(column.Name, spread.Days, spread.HasTimes)
                : [];

        // A forecast follows a trend through the series' level.
        return forecasts && isTime ? parts : parts.Prepend(Read(FeatureKind.Value, column));
    }
}
