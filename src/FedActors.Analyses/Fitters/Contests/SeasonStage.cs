using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.Numerics;
using FedActors.Analyses.Pooling;
using FedActors.Analyses.Smoothing;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>
/// Finds the season that the sites' series share, from their rows before the test rows. Odd and even cycles are summed apart,
/// because only what both show is a season and not one year's weather.
/// </summary>
internal sealed class SeasonStage(ContestProblem problem) : IContestStage<PoolingSeason>
{
    private const string Series = "series", Counts = "rows by phase", Deviations = "seasonal deviations";

    // A week in steps of five minutes. Series with longer seasons have rows enough of their own.
    private const int PeriodMax = 2016;

    // The least share of the pooled season's variance that must recur.
    private const double ReliabilityMin = 0.5;

    public static ContestState Begin(ContestProblem problem, SiteSurvey survey, FeaturePlan plan) =>
        plan.Smoothing is { Period: > 1 and <= PeriodMax }
            ? new PoolingSeason(survey, problem.Store(plan))
            : new TakingCensus(survey, problem.Store(plan));

    public string Describe(PoolingSeason state) => "planning the features";

    public ContestQuery Ask(PoolingSeason state) => problem.AskWithPlan(state.Stage, state.Plan, state.Survey);

    public SumLayout Layout(ContestQuery query) => problem.BasisOf(query).Plan.Smoothing is { Period: <= PeriodMax } rules
        ? new SumLayout().Fixed(SumTopic.Seasons, Series).Fixed(SumTopic.Seasons, Counts, 2 * rules.Period)
            .Exact(SumTopic.Seasons, Deviations, 2 * rules.Period)
        : throw new DisclosureException("the query's plan has no season to share");

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum)
    {
        ContestRows rows = problem.RowsOf(query, data);
        SmoothingRules rules = rows.Basis.Plan.FindSmoothing(problem.Raw.Label.Name);
        double end = rows.Training.Select(row => rows.Series!.Times[rows.Sources[row]]).DefaultIfEmpty(double.MinValue).Max();
        (long[] counts, OrderlessSum[] sums) = (new long[2 * rules.Period], new OrderlessSum[2 * rules.Period]);
        int series = 0;
        foreach (Track track in rows.Series!.FindTracks(problem.Raw.Label.Name))
        {
            double[] deviations = ListDeviations(track, end, rules);
            series += Math.Min(1, deviations.Length);
            foreach ((int at, double deviation) in deviations.Index()
                .Where(each => !rules.Cycle.IsLeapWeek(track.GetTime(each.Index))))
            {
                int cell = rules.Cycle.FindPhaseOfPair(track.GetTime(at));
                counts[cell]++;
                sums[cell].Add(deviation);
            }
        }

        int rowsMin = PooledQuantiles.HidesSmallCells(data) ? data.People.RowsMin(data.CellMin) : 1;
        foreach (int cell in Enumerable.Range(0, counts.Length).Where(cell => counts[cell] >= rowsMin))
        {
            sum.Integers(Series)[0] = Math.Min(2, series);
            sum.Integers(Counts)[cell] = counts[cell];
            sum.Values(Deviations)[cell] = sums[cell].Value;
        }
    }

    public ContestState Update(PoolingSeason state, SumReader total)
    {
        FeaturePlan plan = problem.LoadBasis(state.Plan).Plan;
        float[]? season = total.Integers(Series)[0] > 1 ? Pool(total.Integers(Counts), total.Values(Deviations)) : null;
        plan = plan with { Smoothing = plan.Smoothing! with { SharedSeason = season } };
        return new TakingCensus(state.Survey, problem.Store(plan));
    }

    public ContestState? Regroup(PoolingSeason state, CohortChange change) =>
        SurveyStage.RepeatForNewcomer(problem, state.Survey) ?? state;

    /// <summary>Returns deviations without a unit, so that every series counts alike and no level is disclosed.</summary>
    private static double[] ListDeviations(Track track, double end, SmoothingRules rules)
    {
        if (track.Detrend(end, rules) is not { Deviations: var deviations })
        {
            return [];
        }

        double unit = rules.IsAmount ? 1 : Math.Sqrt(deviations.Average(each => each * each));
        return Array.ConvertAll(deviations, each => SimpleForecast.Scale(each, unit));
    }

    /// <summary>Returns null if the cycles agree too little. A point with few rows gets no effect.</summary>
    private float[]? Pool(long[] counts, double[] sums)
    {
        var means = new double[counts.Length / 2];
        (double recurring, double variance) = (0, 0);
        for (int even = 0, odd = means.Length; even < means.Length; even++, odd++)
        {
            if (counts[even] + counts[odd] < Extremes.ChooseThreshold(problem.Study.RowsMin))
            {
                continue;
            }

            means[even] = (sums[even] + sums[odd]) / (counts[even] + counts[odd]);
            if (counts[even] > 0 && counts[odd] > 0)
            {
                recurring += sums[even] / counts[even] * sums[odd] / counts[odd];
                variance += means[even] * means[even];
            }
        }

        double reliability = Math.Min(1, recurring / variance);
        return reliability >= ReliabilityMin ? Array.ConvertAll(means, mean => (float)(reliability * mean)) : null;
    }
}
