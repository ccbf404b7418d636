using FedActors.Analyses.Numerics;
using FedActors.Analyses.StatisticalMethods.Formulas;
using FedActors.Analyses.StatisticalMethods.Survival;

namespace FedActors.Analyses.StatisticalMethods.Cox;

/// <summary>
/// A Cox model stratified by site. Each site sends only its likelihood, score and information, so no event time leaves the
/// site.
/// </summary>
internal sealed class StratifiedCox(CoxPlan plan) : IComputation<CoxState, CoxQuery>
{
    // As in R, times that differ only by rounding error are tied. The tolerance is relative to the mean time.
    private const double TieTolerance = 1.4901161193847656e-8;

    private readonly SiteStrata _strata = new(plan.Frame);

    public CoxState Start() => new(new CoxQuery(CoxStep.Census));

    public CoxQuery? Ask(CoxState state) => state.Query.Step == CoxStep.Finished ? null : state.Query;

    public SumLayout Layout(CoxQuery query) => query.Step switch
    {
        CoxStep.Census => _strata.AddTo(plan.CensusLayout),
        CoxStep.Concordance => new SumLayout().Exact(SumTopic.Cox, "pairs", Concordance.SumCount),
        CoxStep.Robust => new SumLayout().Count(SumTopic.Cox, "clusters")
            .Exact(SumTopic.Cox, "meat", SymmetricSystem.PackedLength(query.Coefficients.Length))
            .Exact(SumTopic.Cox, "information", SymmetricSystem.PackedLength(query.Coefficients.Length)),
        _ => new SumLayout().Fixed(SumTopic.Cox, "overflow").Exact(SumTopic.Cox, "logLikelihood")
            .Exact(SumTopic.Cox, "score", query.Coefficients.Length)
            .Exact(SumTopic.Cox, "information", SymmetricSystem.PackedLength(query.Coefficients.Length)),
    };

    public void Answer(CoxQuery query, ISiteData data, SumWriter sum)
    {
        if (query.Step == CoxStep.Census)
        {
            plan.AnswerCensus(data, sum);
            _strata.Answer(data, sum);
            return;
        }

        Census.RequireAnswerable(plan.Frame, data);
        var design = new Design(plan.Frame, query.Coding!);
        CoxRows rows = data.Cached(
            (typeof(StratifiedCox), design.Matrix(data), plan.Key), () => Arrange(new SiteDesign(design, data), data));
        double[] predictors = rows.Predictors(query.Coefficients);
        if (query.Step == CoxStep.Concordance)
        {
            var risks = predictors.Select((risk, row) => (rows.Times[row], rows.Events[row], risk, Weight: 1.0));
            Concordance.Sum(rows.Sets, risks).CopyTo(sum.Values("pairs"));
            return;
        }

        RiskMeans? means = query.Step == CoxStep.Robust ? new(rows.Sets.Events.Length, design.Columns.Count) : null;
        Hazards hazards =
            rows.Sets.Sweep(rows.Sum(predictors, plan.IsEfron), design.Columns.Count, plan.IsEfron, isShared: false, means);
        (double[] score, double[] products) = rows.Differentiate(predictors, hazards);
        double[] information = PackedMatrix.Add(products, -1, hazards.MeanProducts);
        if (means is not null)
        {
            double[] residuals = rows.Residuals(predictors, hazards, means, Clusters.Of(data), Clusters.Count(data));
            Clusters.Meat(data, residuals, score.Length).CopyTo(sum.Values("meat"));
            information.CopyTo(sum.Values("information"));
            sum.Integers("clusters")[0] = Clusters.Count(data);
            return;
        }

        CoxPlan.WriteUnlessOverflown(
            sum, ("logLikelihood", [hazards.LogLikelihood]), ("score", score), ("information", information));
    }

    public CoxState Update(CoxState state, SumReader total)
    {
        if (state.Query.Step == CoxStep.Census)
        {
            CoxState counted = plan.ReadCensus(total) with { StrataWarning = _strata.Read(total) };
            return counted.With(counted.Fit!, CoxStep.Derivatives);
        }

        if (state.Query.Step == CoxStep.Concordance)
        {
            return Conclude(state, Concordance.Of(total.Values("pairs")));
        }

        if (state.Query.Step == CoxStep.Robust)
        {
            long clusters = Clusters.RequireEnough(total.Integers("clusters")[0], plan.Frame.Study);
            var errors = RobustErrors.Of(state.Fit!.Best!, total.Values("information"), total.Values("meat"), clusters);
            return state.Finished(state.Concordance) with { Robust = errors };
        }

        double logLikelihood = total.Integers("overflow")[0] > 0 ? double.NaN : total.Values("logLikelihood")[0];
        NewtonFit fit = !state.Fit!.Accepts(logLikelihood) ? state.Fit.Halve()
            : state.Fit.Advance(logLikelihood, total.Values("score"), total.Values("information"), constant: []);
        state = state.With(fit, CoxStep.Derivatives);

        // The concordance's pair counts assume that all rows are at risk from time 0.
        return fit.IsFinished && plan.Frame.Start is not null ? Conclude(state, concordance: null) : state;
    }

    public AnalysisResult Finish(CoxState state) => CoxResult.Of(plan, state, $"stratified by {_strata.Names}");

    private CoxState Conclude(CoxState state, Concordance? concordance) => !plan.Errors.AreRobust(isNeeded: state.HasRepeats)
        ? state.Finished(concordance)
        : state with { Concordance = concordance, Query = state.Query with { Step = CoxStep.Robust } };

    /// <summary>
    /// Finds the event times of each stratum. Centring within strata does not change the likelihood, and makes a term that is
    /// constant within strata exactly 0.
    /// </summary>
    private CoxRows Arrange(SiteDesign design, ISiteData data)
    {
        double[] times = plan.Grid is { } grid ? [.. plan.Frame.Times(data).Select(grid.IntervalOf)] : plan.Frame.Times(data);
        double tolerance = plan.Grid is null && times.Length > 0 ? TieTolerance * times.Average() : 0;
        (List<(int Row, int Time)> rows, List<int> strata, List<long> events, List<double[]> centres) = ([], [], [], []);
        (List<double> eventTimes, List<int> entries, double[]? starts) = ([], [], plan.Frame.Start?.Values(data).ToArray());
        foreach (var stratum in _strata.Of(data).Index().GroupBy(row => row.Item, row => row.Index))
        {
            (int[] order, int first) = ([.. stratum.OrderBy(row => times[row])], events.Count);
            for (int start = 0, end = 0; start < order.Length; start = end)
            {
                long tied = 0;
                for (; end < order.Length && (end == start || times[order[end]] - times[order[end - 1]] <= tolerance); end++)
                {
                    tied += (long)design.Events[order[end]];
                }

                if (tied > 0)
                {
                    strata.Add(centres.Count);
                    events.Add(tied);
                    eventTimes.Add(times[order[start]]);
                }

                for (int at = start; at < end && events.Count > first; at++)
                {
                    // A row is at risk in (start, stop], and always at its own event.
                    int found = starts is null
                        ? ~first : eventTimes.BinarySearch(first, events.Count - first, starts[order[at]] + tolerance, null);
                    int entry = Math.Min(found < 0 ? ~found - 1 : found, events.Count - 1 - (int)design.Events[order[at]]);
                    if (entry < events.Count - 1)
                    {
                        rows.Add((order[at], events.Count - 1));
                        entries.Add(entry < first ? -1 : entry);
                    }
                }
            }

            centres.Add(design.Mean([.. order.Where(row => design.Events[row] == 1)]));
        }

        return new CoxRows(design, new RiskSets([.. strata], [.. events]), rows, time => centres[strata[time]])
        {
            Entries = starts is null ? null : [.. entries],
        };
    }
}
