using FedActors.Analyses.Features;
using FedActors.Analyses.Smoothing;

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

    /// <summary>Whether most series at each site are amounts, even if the label has negative values.</summary>
    public bool HasAmounts { get; init; }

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

        var plan = new FeaturePlan(label, inputs, features, Words: [], series);
        plan = forecasts ? AddForecast(plan, series!) : plan;
        return plan with { Features = [.. plan.Features.Distinct()] };
    }

    private FeaturePlan AddForecast(FeaturePlan plan, SeriesPlan series)
    {
        PlannedLabel label = plan.Label;
        IEnumerable<PlannedFeature> kept = plan.Features.Where(each => !IsFinerThanStep(each, series));
        plan = plan with { StartsAtOrigin = true, Features = [.. kept, new(FeatureKind.Step, label.Column.Name)] };
        if (label.Classes > 0)
        {
            return plan with { Features = [.. plan.Features, .. PlanPastClasses(label.Column, series)] };
        }

        int[] seasons = [.. ClockPlanner.ListSeasons(series.Clock, series.Step)
            .Where(season => season <= series.Season && series.Season % season == 0)];
        var rules = new SmoothingRules(label.IsNonNegative || HasAmounts, seasons)
        {
            HasSignedSeries = HasAmounts && !label.IsNonNegative, ReplacesOutliers = !plan.Inputs.Any(IsKnown),
        };
        return plan with
        {
            Label = new PlannedLabel(label.Column, LabelKind.Number, Size: 0),
            Smoothing = rules,
            BoundsCorrections = true,
            Features = [.. plan.Features, .. PlanCorrections(label.Column.Name, series, rules), .. PlanDepartures(plan, rules)],
        };
    }

    /// <summary>The day on which a month happens to be dated says nothing about it.</summary>
    private static bool IsFinerThanStep(PlannedFeature feature, SeriesPlan series) =>
        series.Clock == SeriesClock.Months && feature.Column == series.Time && feature.Kind != FeatureKind.DayOfYear;

    /// <summary>Offers other simple forecasts, towards which the model can move the smoothed one.</summary>
    private static IEnumerable<PlannedFeature> PlanCorrections(string label, SeriesPlan series, SmoothingRules rules)
    {
        PlannedFeature[] others =
        [
            new(FeatureKind.Past, label),
            new(FeatureKind.Past, label) { Lag = 1 },
            .. from length in (int[])[ShortWindow, series.Window, 4 * series.Window]
               select new PlannedFeature(FeatureKind.Mean, label) { Length = length },
            .. from season in rules.Seasons
               from count in (int[])[1, 7]
               select new PlannedFeature(FeatureKind.SeasonalMean, label) { Season = season, Length = count },
        ];
        FeatureKind[] own = rules.IsAmount ? [FeatureKind.LastError, FeatureKind.Steadiness] : [FeatureKind.LastError];
        return others.Select(feature => feature with { Reference = FeatureReference.Smoothing })
            .Concat(own.Select(kind => new PlannedFeature(kind, label)));
    }

    private IEnumerable<PlannedFeature> PlanDepartures(FeaturePlan plan, SmoothingRules rules)
    {
        FeatureKind[] kinds = [FeatureKind.Departure, rules.IsAmount ? FeatureKind.ProportionalDeparture : FeatureKind.Past];
        return plan.Inputs.Where(column => IsKnown(column) && column is { IsText: false, IsDate: false, Levels: null or [_, _] })
            .Take(WindowedMax).SelectMany(column => kinds.Select(kind => new PlannedFeature(kind, column.Name)));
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
