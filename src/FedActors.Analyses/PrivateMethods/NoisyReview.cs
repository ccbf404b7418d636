using System.Numerics.Tensors;

namespace FedActors.Analyses.PrivateMethods;

/// <summary>
/// The paid queries that follow the training of any private model. The people who trained correct its mean, count the clamped
/// labels and compare the sites. The others then score it.
/// </summary>
internal sealed class NoisyReview(Study study, StudyColumn label)
{
    private readonly NoisySiteCheck _sites = new(study, label);
    private readonly int _classes = label.Levels?.Count ?? 0;

    /// <summary>Whether the saved model will raise its negative predictions to zero.</summary>
    public bool IsFloored { get; init; } = label.IsNonNegative();

    /// <summary>Returns the review for the people who are present when it begins.</summary>
    public static ReviewState Address(ReviewState state, Turnout turnout)
    {
        if (turnout.People == 0)
        {
            return state;
        }

        double[] constant = turnout.FitPresentConstant() is [_, ..] margins ? margins : state.Query.Constant;
        return state with { Query = state.Query with { Constant = constant, Offsets = turnout.FindOffsets() } };
    }

    /// <summary>Prepares for a sum whose people may differ from those of the last one.</summary>
    public static ReviewState Follow(ReviewState state, Turnout last, Turnout now)
    {
        bool isSame = last.Weights.SequenceEqual(now.Weights);
        return state.Query switch
        {
            { Steps: [{ Stage: ReviewStage.Mean }, ..] } => state with { Withheld = isSame ? 1 - now.Coverage : 1 },
            { Steps: [{ Stage: ReviewStage.Clamping }, ..] } => state with { People = now.People },
            { Ranks: { } ranks } when !isSame => state with
            {
                Query = state.Query with { Ranks = ranks.AllowFor(now.MeasureChange(last)) },
            },
            _ => state,
        };
    }

    public static ReviewState Skip(ReviewState state) =>
        state with { Query = state.Query with { Steps = state.Query.Steps[1..] } };

    /// <param name="signal">The number of people, in deviations of the noise of a count that gets the whole budget.</param>
    /// <param name="scoreShare">The part of the test people's budget that is left; 0 if nobody is held out.</param>
    public ReviewState Plan(double[] constant, double people, double signal, double scoreShare, bool correctsMean)
    {
        double rankShare = _classes == 2 ? MarginRanks.Share * scoreShare : 0;
        ReviewStep[] steps =
        [
            new(ReviewStage.Mean, correctsMean ? CreateCorrection(constant).ChooseShare(signal) : 0),
            new(ReviewStage.Clamping, _classes == 0 ? ClampedLabels.ChooseShare(signal) : 0),
            new(ReviewStage.Sites, _sites.ChooseShare(signal)),
            new(ReviewStage.Ranks, rankShare),
            new(ReviewStage.Score, scoreShare - rankShare),
        ];
        return new(new(Array.FindAll(steps, step => step.Share > 0), constant, new double[constant.Length]), people, []);
    }

    /// <exception cref="AnalysisException">The query does not fit the label.</exception>
    public SumLayout Layout(ReviewQuery query)
    {
        if (query.Steps is not [{ Share: > 0 and <= 1 } step, ..] || query.Constant?.Length != (_classes > 2 ? _classes : 1))
        {
            throw new AnalysisException("the query is incomplete.");
        }

        SumLayout layout = step.Stage switch
        {
            ReviewStage.Mean => CreateCorrection(query.Constant).Layout(step.Share),
            ReviewStage.Clamping => ClampedLabels.Layout(step.Share),
            ReviewStage.Sites => _sites.Layout(step.Share),
            ReviewStage.Ranks => MarginRanks.Layout(step.Share),
            _ => CreateTest(query).Layout(step.Share),
        };
        return layout.From(step.People);
    }

    public RowAnswer Answer(ReviewQuery query, Func<double[], PredictedRow> predict)
    {
        (MeanCorrection mean, NoisyTest test) = (CreateCorrection(query.Constant), CreateTest(query));
        double centre = query.Constant[0], unit = FindUnit(query);
        Action<PredictedRow, PersonContribution> add = query.Steps[0].Stage switch
        {
            ReviewStage.Mean => (row, sum) => mean.Add(row.Margins, row.Label, sum),
            ReviewStage.Clamping => (row, sum) => ClampedLabels.Add(label, row.Label, sum),
            ReviewStage.Sites => (row, sum) => _sites.Add(row, centre, sum),
            ReviewStage.Ranks => (row, sum) => sum.Add(MarginRanks.FindCell(row.Margins[0] - centre), 1),
            _ when _classes > 0 => (row, sum) => test.Add(row.Margins, query.Constant, row.Label, sum),
            _ => (row, sum) => test.Add([Floor(row.Margins[0]) / unit], [centre / unit], label.Clamp(row.Label) / unit, sum),
        };
        double[]? offsets = query.Steps[0].Stage == ReviewStage.Mean ? query.Offsets : null;
        return (row, sum) =>
        {
            PredictedRow predicted = predict(row);
            TensorPrimitives.Add(predicted.Margins, query.Shifts, predicted.Margins);
            if (ClassOffsets.TryApply(offsets, predicted.Margins, predicted.Label))
            {
                add(predicted, sum);
            }
        };
    }

    public ReviewState Update(ReviewState state, NoisySums sums)
    {
        ReviewStage stage = state.Query.Steps[0].Stage;
        ReviewQuery next = stage switch
        {
            ReviewStage.Mean => state.Query with
            {
                Shifts = [.. CreateCorrection(state.Query.Constant).ReadShifts(sums).Select(all => all * (1 - state.Withheld))],
            },
            ReviewStage.Ranks => state.Query with { Ranks = MarginRanks.Read(sums) },
            _ => state.Query,
        };
        return Skip(state with { Query = next, Answers = new(state.Answers) { [stage] = sums } });
    }

    /// <summary>Returns what the answers so far show.</summary>
    /// <param name="planned">The review as it began, if queries may have been skipped.</param>
    public NoisyVerdict Conclude(ReviewState state, ReviewState? planned = null)
    {
        bool hasTestRows = (planned ?? state).Query.Steps.Any(step => step.People == AskedPeople.Test);
        var verdict = NoisyVerdict.Unmeasured(hasTestRows);
        if (state.Answers.TryGetValue(ReviewStage.Score, out NoisySums? scores))
        {
            verdict = CreateTest(state.Query).Conclude(scores, state.Query.Constant);
        }

        if (state.Answers.TryGetValue(ReviewStage.Sites, out NoisySums? sites))
        {
            verdict = verdict with { Findings = [.. _sites.Find(sites)] };
        }

        if (!state.Answers.TryGetValue(ReviewStage.Clamping, out NoisySums? counts))
        {
            return verdict;
        }

        var clamped = new ClampedLabels(label, new LabelBalance(label, state.Query.Constant), counts, state.People);
        Finding[] warning = clamped.Find();
        ModelSummary summary = verdict.Summary.WithNote(warning is [] ? $"The {clamped.Describe().DescribeShare()}" : null);
        verdict = verdict with { Summary = summary, Findings = [.. verdict.Findings, .. warning] };
        return clamped.MayDistort ? verdict.WithdrawClaims() : verdict;
    }

    /// <inheritdoc cref="NoisyScores.Errors"/>
    public IEnumerable<(string Figure, double Margin)> Errors(double testRows, Func<SumLayout, double> deviationOf) =>
        new NoisyTest(_classes, unit: 1, new MarginRanks([], 0)).Errors(testRows, deviationOf);

    private double Floor(double margin) => IsFloored ? Math.Max(0, margin) : margin;

    private MeanCorrection CreateCorrection(double[] constant) => new(label, new LabelBalance(label, constant));

    private double FindUnit(ReviewQuery query) => _classes == 0 ? new LabelBalance(label, query.Constant).Reach : 1;

    private NoisyTest CreateTest(ReviewQuery query) => new(_classes, FindUnit(query), query.Ranks);
}
