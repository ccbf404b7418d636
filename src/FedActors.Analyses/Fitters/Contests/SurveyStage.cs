using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.Pooling;
using FedActors.Analyses.Smoothing;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>Asks for the sites' permissions, and for the coarse facts that decide which features are planned.</summary>
internal sealed class SurveyStage(ContestProblem problem) : IContestStage<Surveying>
{
    private const string Counts = "counts", LabelSum = "label sum", Periods = "periods", HasTimes = "has times",
    Series = "series", SignedSites = "sites with signed series";

    // A whole label counts as a count if at least this share of its values is zero.
    private const double ZerosMin = 0.05;

    private readonly StudyColumn[] _dates = [.. problem.Raw.Features.Where(column => column.IsDate)];

    private enum Count
    {
        Rows,
        Zeros,
        NegativeSites,
        FractionSites,
        HidingSites,
        SitesAgainstTrees,
        Length,
    }

    private bool Smooths => problem is { Raw.Classes: 0, Time: not null, Options.Horizon: not null };

    /// <summary>A site that has missed the survey may need another plan. Returns null if there is no such site.</summary>
    public static ContestState? RepeatForNewcomer(ContestProblem problem, SiteSurvey survey) =>
        problem.ListPresent().Except(survey.Roll!.Sites).Any() ? new Surveying(survey.LabelRange) : null;

    public string Describe(Surveying state) => "planning the features";

    public ContestQuery Ask(Surveying state) => new(state.Stage) { LabelRange = state.LabelRange };

    public SumLayout Layout(ContestQuery query)
    {
        SumLayout layout = new SumLayout().Fixed(SumTopic.Features, Counts, (int)Count.Length).Exact(SumTopic.Features, LabelSum)
            .Exact(SumTopic.Features, Periods, _dates.Length).Fixed(SumTopic.Features, HasTimes, _dates.Length)
            .Exact(SumTopic.Features, Series, SeriesSurvey.Length);
        return Smooths ? layout.Fixed(SumTopic.Features, SignedSites) : layout;
    }

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum)
    {
        double[] labels = problem.Raw.Classes > 0 ? [] : data.ArrayOf(problem.Raw.Label.Name);
        int zeros = labels.Count(label => label == 0);
        Span<long> counts = sum.Integers(Counts);
        counts[(int)Count.Rows] = data.Rows;
        counts[(int)Count.Zeros] = data.IsMasked ? zeros : zeros / data.CellMin * data.CellMin;
        counts[(int)Count.NegativeSites] = labels.Any(label => label < 0) ? 1 : 0;
        counts[(int)Count.FractionSites] = labels.All(double.IsInteger) ? 0 : 1;
        counts[(int)Count.HidingSites] = PooledQuantiles.HidesSmallCells(data) ? 1 : 0;
        counts[(int)Count.SitesAgainstTrees] = data.AllowsTrees ? 0 : 1;
        sum.Values(LabelSum)[0] = labels is [] ? 0 : problem.ReadLabels(query, data).Sum();
        foreach ((int at, StudyColumn column) in _dates.Index())
        {
            double[] days = Array.FindAll(Extremes.Cap(data.ArrayOf(column.Name), data), double.IsFinite);
            bool hasEnough = days.Length >= Math.Max(2, data.CellMin);
            sum.Values(Periods)[at] = hasEnough ? data.Rows * SeriesSurvey.MeasurePeriod(days) : 0;
            sum.Integers(HasTimes)[at] = hasEnough && days.DistinctBy(day => Math.Round(day % 1, 5)).Skip(2).Any() ? 1 : 0;
        }

        if (problem.Time is { } time)
        {
            SeriesSurvey.Write(data, time, problem.Raw.Label.Name, sum.Values(Series));
        }

        if (Smooths)
        {
            sum.Integers(SignedSites)[0] = HasMostlyAmounts(data, labels) ? 0 : 1;
        }
    }

    public ContestState Update(Surveying state, SumReader total)
    {
        long[] counts = total.Integers(Counts), hasTimes = total.Integers(HasTimes);
        long rows = Math.Max(1, counts[(int)Count.Rows]);
        double mean = total.Values(LabelSum)[0] / rows;
        LabelKind kind = problem.Options.LabelKind ?? ClassifyLabel(counts, mean);
        var label = new PlannedLabel(problem.Raw.Label, kind, mean > 0 ? (float)Math.ScaleB(1, Math.ILogB((float)mean)) : 0);
        double[] periods = total.Values(Periods);
        Dictionary<string, DateSpread> spreads = _dates.Index()
            .ToDictionary(each => each.Item.Name, each => new DateSpread(periods[each.Index] / rows, hasTimes[each.Index] > 0));
        var series = SeriesSurvey.Read(total.Values(Series));
        var survey = new SiteSurvey(
            counts[(int)Count.HidingSites], counts[(int)Count.SitesAgainstTrees], series.RepeatsTimes, series.HasEvents);
        var planner = new FeaturePlanner(problem, spreads) { HasAmounts = Smooths && total.Integers(SignedSites)[0] == 0 };
        FeaturePlan plan = planner.Plan(label, new SeriesPlanner(problem, series).Plan());
        SiteRoll? roll = problem.HasFixedSites ? null : new SiteRoll(problem.ListPresent(), Rows: 0, Classes: []);
        return SeasonStage.Begin(problem, survey with { LabelRange = state.LabelRange, Roll = roll }, plan);
    }

    private bool HasMostlyAmounts(ISiteData data, double[] labels)
    {
        (double[] keys, double[] times) = (data.ArrayOf(Study.SeriesColumn), data.ArrayOf(problem.Time!.Name));
        int inAmounts = Enumerable.Range(0, data.Rows).OrderBy(row => (times[row], labels[row]))
            .GroupBy(row => keys[row], row => labels[row]).Where(Signs.IsAmount).Sum(series => series.Count());
        return 2 * inAmounts >= data.Rows;
    }

    private LabelKind ClassifyLabel(long[] counts, double mean)
    {
        if (problem.Raw.Classes > 0)
        {
            return LabelKind.Class;
        }

        if (counts[(int)Count.NegativeSites] > 0 || (float)mean <= 0)
        {
            return LabelKind.Number;
        }

        // With the squared error, the series with the highest level would decide what is added to all the others.
        if (problem.Options.Horizon is not null)
        {
            return LabelKind.Count;
        }

        bool hasZeros = counts[(int)Count.Zeros] >= ZerosMin * counts[(int)Count.Rows];
        return hasZeros && counts[(int)Count.FractionSites] == 0 ? LabelKind.Count : LabelKind.Amount;
    }
}
