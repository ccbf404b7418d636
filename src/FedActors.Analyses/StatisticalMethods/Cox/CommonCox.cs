using FedActors.Analyses.Numerics;
using FedActors.Analyses.StatisticalMethods.Formulas;
using FedActors.Analyses.StatisticalMethods.Survival;

namespace FedActors.Analyses.StatisticalMethods.Cox;

/// <summary>
/// A Cox model whose risk sets span the sites, on a time grid. An iteration takes two rounds: the first computes the baseline
/// hazard from sums by event time, and the second sums the information matrix over the rows. This avoids sending a matrix for
/// each event time.
/// </summary>
internal sealed class CommonCox(CoxPlan plan, TimeGrid grid) : IComputation<CoxState, CoxQuery>
{
    private readonly Crossing _strata = new(plan.Frame.Strata);

    public CoxState Start() => new(new CoxQuery(CoxStep.Census));

    public CoxQuery? Ask(CoxState state) => state.Query.Step switch
    {
        CoxStep.Finished => null,
        CoxStep.Derivatives => state.Query with { Hazards = state.Query.Hazards! with { MeanProducts = [] } },
        _ => state.Query with { Hazards = null },
    };

    public SumLayout Layout(CoxQuery query) => (query.Step, query.Coefficients.Length) switch
    {
        (CoxStep.Census, _) => TimeGrid.WithBound(plan.CensusLayout),
        (CoxStep.Events, int terms) =>
            new SumLayout().Fixed(SumTopic.Events, "events", _strata.Count * query.Intervals)
                .Exact(SumTopic.Cox, "centre", terms + 1),
        (CoxStep.RiskSums, int terms) => new SumLayout().Fixed(SumTopic.Cox, "overflow").Exact(SumTopic.Cox, "predictors", 4)
            .Exact(SumTopic.Cox, "leaving", query.Times!.Cells.Length * (terms + 1))
            .Exact(SumTopic.Cox, "failing", TiedTimes(query).Length * (terms + 1)),
        (CoxStep.Derivatives, int terms) =>
            new SumLayout().Exact(SumTopic.Cox, "score", terms)
                .Exact(SumTopic.Cox, "products", SymmetricSystem.PackedLength(terms)),
        _ => new RiskBins(query).Layout(),
    };

    public void Answer(CoxQuery query, ISiteData data, SumWriter sum)
    {
        if (!data.Permits(SitePermissions.EventTimes))
        {
            throw new DisclosureException(
                "a common baseline hazard needs sums for each event time, but the site has not granted the \"event-times\" "
                + "permission");
        }

        if (query.Step == CoxStep.Census)
        {
            plan.AnswerCensus(data, sum);
            TimeGrid.AnswerBound(plan.Frame.Times(data), sum);
            return;
        }

        Census.RequireAnswerable(plan.Frame, data);
        var design = new SiteDesign(new Design(plan.Frame, query.Coding!), data);
        int[] cells = [.. _strata.Of(data)
            .Zip(plan.Frame.Times(data), (stratum, time) => (stratum * query.Intervals) + (int)grid.IntervalOf(time))];
        if (query.Step == CoxStep.Events)
        {
            int[] events = [.. Enumerable.Range(0, data.Rows).Where(row => design.Events[row] == 1)];
            Array.ForEach(events, row => sum.Integers("events")[cells[row]]++);
            design.Mean(events).Select(mean => mean * events.Length).ToArray().CopyTo(sum.Values("centre"));
            return;
        }

        AnswerAtCoefficients(query, Arrange(query, design, cells), sum);
    }

    public CoxState Update(CoxState state, SumReader total) => state.Query.Step switch
    {
        CoxStep.Census => ReadCensus(total),
        CoxStep.Events => ReadEvents(state, total),
        CoxStep.RiskSums => ReadRiskSums(state, total),
        CoxStep.Derivatives => ReadDerivatives(state, total),
        _ => new RiskBins(state.Query).Next(state, total),
    };

    public AnalysisResult Finish(CoxState state) => CoxResult.Of(plan, state, _strata.Columns.Count == 0
        ? "with one baseline hazard for all sites" : $"stratified by {_strata.Names}, with risk sets across sites");

    private static CoxRows Arrange(CoxQuery query, SiteDesign design, int[] cells)
    {
        SharedTimes times = query.Times!;
        int LastEventTime(int cell) => Array.BinarySearch(times.Cells, cell) is var at && at >= 0 ? at : ~at - 1;
        List<(int Row, int Time)> rows = [.. cells.Select((cell, row) => (Row: row, Time: LastEventTime(cell)))
            .Where(each => each.Time >= 0 && times.Sets.Strata[each.Time] == cells[each.Row] / query.Intervals)];
        return new CoxRows(design, times.Sets, rows, _ => times.Centre);
    }

    private static CoxState ReadEvents(CoxState state, SumReader total)
    {
        long[] events = total.Integers("events");
        int[] cells = [.. Enumerable.Range(0, events.Length).Where(cell => events[cell] > 0)];
        var sets = new RiskSets([.. cells.Select(cell => cell / state.Query.Intervals)], [.. cells.Select(cell => events[cell])]);
        var times = new SharedTimes(cells, sets, [.. total.Values("centre").Select(sum => sum / state.Census!.OutcomeSum)]);
        return state with { Query = state.Query with { Step = CoxStep.RiskSums, Times = times } };
    }

    private static CoxState ReadDerivatives(CoxState state, SumReader total)
    {
        double[] score = total.Values("score"), products = total.Values("products");
        Hazards hazards = state.Query.Hazards!;
        double[] information = PackedMatrix.Add(products, -1, hazards.MeanProducts);
        bool[] constant =
            [.. score.Select((_, term) => SymmetricSystem.At(term, term)).Select(at => information[at] <= 1e-11 * products[at])];
        return state.With(state.Fit!.Advance(hazards.LogLikelihood, score, information, constant), CoxStep.RiskSums);
    }

    private int[] TiedTimes(CoxQuery query) =>
        [.. Enumerable.Range(0, query.Times!.Cells.Length).Where(time => plan.IsEfron && query.Times.Sets.Events[time] > 1)];

    private void AnswerAtCoefficients(CoxQuery query, CoxRows rows, SumWriter sum)
    {
        double[] predictors = rows.Predictors(query.Coefficients);
        if (query.Step == CoxStep.RiskSums)
        {
            RiskSums sums = rows.Sum(predictors, plan.IsEfron);
            double[][] failing = [.. sums.Failing.Chunk(query.Coefficients.Length + 1)];
            double[] totals = [sums.EventPredictor, predictors.Length, predictors.Sum(), predictors.Sum(risk => risk * risk)];
            double[] ofTies = [.. TiedTimes(query).SelectMany(time => failing[time])];
            CoxPlan.WriteUnlessOverflown(sum, ("predictors", totals), ("leaving", sums.Leaving), ("failing", ofTies));
        }
        else if (query.Step == CoxStep.Derivatives)
        {
            (double[] score, double[] products) = rows.Differentiate(predictors, query.Hazards!);
            score.CopyTo(sum.Values("score"));
            products.CopyTo(sum.Values("products"));
        }
        else
        {
            new RiskBins(query).Answer(rows, predictors, sum);
        }
    }

    private CoxState ReadCensus(SumReader total)
    {
        CoxState state = plan.ReadCensus(total);
        if (state.HasRepeats)
        {
            throw new AnalysisException("people have several rows (data.csv.group), and their clustered errors need baseline = "
                + "site. If each person has at most one event, robust = false keeps the common baseline.") { Setting = "baseline" };
        }

        int intervals = grid.Intervals(TimeGrid.ReadBound(total), _strata.Count);
        return state with { Query = state.Query with { Step = CoxStep.Events, Intervals = intervals } };
    }

    private CoxState ReadRiskSums(CoxState state, SumReader total)
    {
        CoxQuery query = state.Query;
        double[] leaving = total.Values("leaving"), predictors = total.Values("predictors");
        var failing = new double[leaving.Length];
        foreach ((int time, double[] sums) in TiedTimes(query).Zip(total.Values("failing").Chunk(query.Coefficients.Length + 1)))
        {
            sums.CopyTo(failing, time * sums.Length);
        }

        var risks = new RiskSums(leaving, failing, predictors[0]);
        Hazards hazards = query.Times!.Sets.Sweep(risks, query.Coefficients.Length, plan.IsEfron, isShared: true);
        double mean = predictors[2] / predictors[1];
        double deviation = Math.Sqrt(Math.Max(0, (predictors[3] / predictors[1]) - (mean * mean)));
        return total.Integers("overflow")[0] == 0 && state.Fit!.Accepts(hazards.LogLikelihood)
            ? state with { Query = query with { Step = CoxStep.Derivatives, Hazards = hazards, Spread = [mean, deviation] } }
            : state.With(state.Fit!.Halve(), CoxStep.RiskSums);
    }
}
