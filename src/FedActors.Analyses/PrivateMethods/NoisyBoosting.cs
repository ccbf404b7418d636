using FedActors.Analyses.Fitters.Trees;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.PrivateMethods;

/// <param name="Step">0 to count the cells, and then the number of the iteration.</param>
/// <param name="Leaves">The leaf of each cell of each <see cref="FeatureGrid"/>.</param>
/// <param name="Values">The value of each leaf for each output, followed by the base margins.</param>
/// <param name="Tested">The values that the test rows score; null if they add nothing.</param>
internal sealed record BoostingQuery(int Step, int[] Leaves, float[] Values, float[]? Tested = null)
{
    /// <summary>The margins of the best constant, if a last query compares the model with it; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double[]? Constant { get; init; }

    /// <inheritdoc cref="ReviewState.Reserved"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public double Reserved { get; init; }

    /// <summary>The scaled value of zero, if lower predictions are raised to it; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Floor { get; init; }

    /// <summary>See <see cref="ClassOffsets"/>; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double[]? Offsets { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ReviewQuery? Review { get; init; }
}

/// <param name="Hessians">The mean of each leaf's noisy Hessians so far.</param>
/// <param name="Mean">The mean of the values over the later iterations.</param>
/// <param name="Scores">The mean of the test rows' totals so far.</param>
internal sealed record BoostingState(BoostingQuery Query, double Rows, float[] Hessians, float[] Mean, NoisySums? Scores = null)
    : NoisyFitState
{
    /// <summary>While sites are absent, the values that they left behind. Leaves shrink towards these instead of 0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public float[]? Taught { get; init; }
}

/// <summary>
/// Boosting with one feature per tree. Noisy counts fix each feature's leaves once. Each iteration then adds a tree for every
/// feature, from noisy sums of gradients and Hessians. Trees with the same leaves are added up to one per feature.
/// </summary>
/// <remarks>H. Nori et al., ICML 2021, and S. Maddock et al., CCS 2022, found single features best under noise.</remarks>
internal sealed class NoisyBoosting : NoisyFit<BoostingState, BoostingQuery>, IFinishesEarly<BoostingState>
{
    private const double CountsShare = 0.1, LeafSignalMin = 3, BurnIn = 0.3, Untested = 0.6;

    // The effect of a typical feature on the log odds of a rare class.
    private const double RareEffect = 0.3;

    private readonly TreeProblem _problem;
    private readonly NoisyScores _scores;
    private readonly NoisyTest? _test;
    private readonly NoisyReview _review;
    private readonly List<FeatureGrid> _grids = [];
    private readonly int[] _places;
    private readonly int _cells, _outputs;

    // The weight of Hessians beside gradients, the norm of both together, and the expected size of a leaf's value.
    private readonly double _hessianWeight, _norm, _prior;

    /// <param name="testsAtEnd">Whether the test rows answer one last query, instead of scoring the later iterations.</param>
    public NoisyBoosting(AnalysisSettings settings, Study study, bool testsAtEnd)
    {
        var options = TreeOptions.Read(
            settings.Has("test-share") ? settings : settings.With("test-share", $"{CsvOptions.TestShareDefault}"));
        var usual = new TreeOptions("", false);
        (string Name, double Value)[] fixedSettings =
        [
            ("depth", usual.Depth), ("min-gain", usual.MinGain), ("min-child-weight", usual.MinChildWeight),
            ("min-rows", usual.MinRows), ("row-share", usual.RowShare), ("column-share", usual.ColumnShare),
        ];
        string[] absent = ["increasing", "decreasing", "class-weights", "best-by", "patience", "target", "from"];
        string? used = fixedSettings.Where(each => settings.Number(each.Name, each.Value) != each.Value).Select(each => each.Name)
            .Concat(absent.Where(settings.Has)).FirstOrDefault();
        Refuse(used is not null, $"the setting \"{used}\", because its trees have one feature each and fixed leaves");
        _problem = new TreeProblem(options, study);
        double unit = _problem.Classes == 0 ? _problem.Label.Radius() : 1;
        (_scores, _outputs) = (new(_problem.Classes, unit), _problem.Outputs);
        _test = testsAtEnd && options.TestShare > 0 ? new NoisyTest(_problem.Classes, unit) : null;
        _review = new NoisyReview(study, _problem.Label);
        _places = [.. _problem.Features.Append(_problem.Label).Select(study.PlaceOf)];
        foreach ((StudyColumn column, float[]? edges) in _problem.Features.Zip(_problem.StatedEdges))
        {
            _grids.Add(new(column, edges, _cells));
            _cells = _grids[^1].Missing + 1;
        }

        // A row with a large logistic gradient has a small Hessian, so the Hessians cost no sensitivity.
        (_hessianWeight, _norm, _prior) =
            _problem.Classes switch { 0 => (0.5, 1.12, 0.2), 2 => (3.3, 1, 0.7), _ => (2, 1.42, 0.7) };
        _norm *= Math.Sqrt(_grids.Count);
    }

    public override (int Start, int Length) Census => (_cells, 1 + _problem.Classes);

    private TreeOptions Options => _problem.Options;

    private (double Middle, double Unit) Scale =>
        _problem.Classes == 0 ? (_problem.Label.Middle(), _problem.Label.Radius()) : (0, 1);

    // All features move at once. Above this rate, strongly correlated features would overshoot together.
    private double Rate => Math.Min(Options.LearningRate, 2.0 / _grids.Count);

    public override BoostingState Start() => new(new(0, [], []), 0, [], []);

    public override BoostingQuery? Ask(BoostingState state)
    {
        if (state.Review is { } review && state.Query.Step > Options.Count)
        {
            return review.IsDone ? null : state.Query with { Tested = state.Mean, Review = review.Query };
        }

        int lastStep = _test is null ? Options.Count : Options.Count + 1;
        return state.Query.Step <= lastStep ? state.Query : null;
    }

    public override SumLayout Layout(BoostingQuery query)
    {
        if (query.Review is { } review)
        {
            return _review.Layout(review);
        }

        if (IsTest(query))
        {
            return _test!.Layout();
        }

        double share = (1 - CountsShare - query.Reserved) / Options.Count;
        SumLayout layout = query.Step == 0
            ? Vector(_cells + 1 + Math.Max(1, _problem.Classes), Math.Sqrt(_grids.Count + 2), CountsShare)
            : Vector((2 * (query.Values.Length - _outputs)) + _scores.Length, _norm, share).AllowSampling();
        return _test is null ? layout : layout.From(AskedPeople.Training);
    }

    /// <summary>Returns the cell of each feature, the row itself, the label, and 1 for a test row or else 0.</summary>
    public override double[] Encode(double[] row) =>
    [
        .. _grids.Select((grid, i) => (double)grid.CellOf(row[_places[i]])),
        .. row,
        _problem.Classes == 0 ? _problem.Label.Scale(row[_places[^1]]) : row[_places[^1]], row[^1] < Options.TestShare ? 1 : 0,
    ];

    /// <summary>The state follows from noisy sums alone, so its model costs no further budget.</summary>
    public AnalysisResult? FinishEarly(BoostingState state) => state.Query.Step + state.AddedSteps > 1 ? Finish(state) : null;

    public override AnalysisResult Finish(BoostingState state)
    {
        int done = Math.Min(Options.Count, state.Query.Step - 1) + state.AddedSteps;
        PartialTrees? partial = Ask(state) is not null ? new(done, Options.Count + state.AddedSteps) : null;
        (double middle, double unit) = Scale;
        double[] shifts = state.Review?.Query.Shifts ?? new double[_outputs];
        var model = new TreeModel(
            _problem.Objective, _problem.Label, _problem.Features,
            [.. state.Mean[^_outputs..].Zip(shifts, (value, shift) => (float)(middle + (unit * value) + shift))],
            [.. _grids.SelectMany((grid, feature) => Enumerable.Range(0, _outputs).Select(output => grid.ToTree(
                feature, state.Query.Leaves, leaf => unit * state.Mean[(leaf * _outputs) + output],
                leaf => Math.Max(0.01, state.Hessians[(leaf * _outputs) + output]))))])
        {
            IsNonNegative = state.Review is not null && _review.IsFloored,
        };
        NoisyVerdict verdict = Conclude(state, isPartial: partial is not null);
        bool isAveraged = verdict.Scores is not null && _test is null;
        var result = new AnalysisResult($"Boosted trees for {_problem.Label.Name}{(partial is null ? "" : " (partial)")}")
        {
            Method = $"Trees of one feature each were boosted on noisy sums for {done} iterations at a learning rate of "
                + $"{Rate:0.####}, and added up to one tree per feature. The model has no interactions. Counts include noise."
                + (isAveraged ? " The test score is a noisy mean over the last iterations' models." : ""),
            Statistics = new Dictionary<string, double>
            {
                ["trees"] = model.Trees.Count, ["leaves"] = state.Hessians.Length, ["features"] = _grids.Count,
                ["trainingRows"] = Whole(state.Turnout?.KnownPeople ?? state.Rows),
            },
            Training = new(done, done, TreeResult.ImportanceOf(model)) { Partial = partial },
            Model = model.ToJson(),
        };
        return verdict.AddTo(result, StudyEvidence.DescribeFit(_problem.Label.Name, result.Training.Importance));
    }

    public override IEnumerable<(string Figure, double Margin)> Errors(double people, Func<SumLayout, double> deviationOf)
    {
        double margin = Z * deviationOf(Layout(new(1, [], new float[2 * _outputs]))) / people;
        (string figure, double unit) = _problem.Classes == 0 ? ("prediction", _problem.Label.Radius()) : ("probability", 1);
        return
        [
            ($"the {figure} for a tenth of the people, from one feature",
                10 * unit * margin / Math.Sqrt(Options.Count) / (1 - Options.TestShare)),
            .. _test is null ? [] : _review.Errors(people * Options.TestShare, deviationOf),
            .. Options.TestShare == 0 || _test is not null ? []
                : _scores.Errors(margin / _norm / Math.Sqrt((1 - Untested) * Options.Count) / Options.TestShare),
        ];
    }

    protected override RowAnswer Answer(BoostingQuery query)
    {
        (int[] leaves, double[] margins) = (new int[_grids.Count], new double[_outputs]);
        void AddScore(PersonContribution sum, (int Cell, double Part) score)
        {
            int at = (2 * (query.Values.Length - _outputs)) + score.Cell;
            sum.Add(at, _norm * score.Part);
            sum.Add(at ^ 1, _norm * (1 - score.Part));
        }

        if (query.Review is { } review)
        {
            (double middle, double unit) = Scale;
            return _review.Answer(review, row =>
            {
                Predict(query.Leaves, query.Tested!, row, leaves, margins);
                margins[0] = middle + (unit * margins[0]);
                return new PredictedRow(row.AsMemory(_grids.Count), row[_grids.Count + _places[^1]], margins);
            });
        }

        if (IsTest(query))
        {
            return (row, sum) =>
            {
                Predict(query.Leaves, query.Tested!, row, leaves, margins);
                _test!.Add(margins, query.Constant!, row[^2], sum);
            };
        }

        // A test row adds no gradients, so it can spend its part of the same query on the score.
        return query.Step == 0 ? AddCounts : (row, sum) =>
        {
            if (row[^1] == 0)
            {
                Predict(query.Leaves, query.Values, row, leaves, margins);
                margins[0] = query.Floor is { } floor && margins[0] < floor ? floor : margins[0];
                if (ClassOffsets.TryApply(query.Offsets, margins, row[^2]))
                {
                    AddGradients(leaves, margins, row[^2], sum);
                }
            }
            else if (query.Tested is { } tested)
            {
                Predict(query.Leaves, tested, row, leaves, margins);
                AddScore(sum, _scores.CellOf(margins, tested[^1], row[^2]));
            }
        };
    }

    protected override BoostingState Update(BoostingState state, NoisySums sums)
    {
        if (state.Review is { } review && state.Query.Step > Options.Count)
        {
            return state with { Review = _review.Update(review, sums) };
        }

        if (IsTest(state.Query))
        {
            return state with { Query = state.Query with { Step = state.Query.Step + 1 }, Scores = sums };
        }

        return state.Query.Step == 0 ? FixLeaves(sums) : Boost(state, sums) with { Scores = Score(state, sums) };
    }

    protected override (int Step, int Steps) CountSteps(BoostingState state) => (state.Query.Step - 1, Options.Count);

    protected override BoostingState MoveTo(BoostingState state, int step, double[] shifts) => state with
    {
        Query = state.Query with { Step = step + 1, Values = Shift(state.Query.Values, shifts), Tested = null },
        Mean = Shift(state.Mean, shifts),
    };

    protected override BoostingState Expect(BoostingState state, Turnout turnout) => state with
    {
        Query = state.Query with { Offsets = turnout.FindOffsets() },
        Taught = turnout.IsComplete ? null : state.Taught ?? state.Mean,
    };

    private bool IsTest(BoostingQuery query) => _test is not null && query.Step > Options.Count;

    private NoisyVerdict Conclude(BoostingState state, bool isPartial) => state switch
    {
        { Review: { } review } => _review.Conclude(review, state.PlannedReview),
        { Scores: { } sums } when _test is not null => _test.Conclude(sums, state.Query.Constant!),
        { Scores: { } sums } when _scores.Read(sums) is { } test => new(ModelSummaries.OfNoisy(test), test),
        { Scores: { } sums } when !isPartial => NoisyVerdict.Hidden(sums),
        _ => NoisyVerdict.Unmeasured(hasTestRows: Options.TestShare > 0),
    };

    private void AddCounts(double[] row, PersonContribution sum)
    {
        double weight = 1 - row[^1];
        foreach (double cell in row.AsSpan(0, _grids.Count))
        {
            sum.Add((int)cell, weight);
        }

        sum.Add(_cells, weight);
        sum.Add(_cells + 1 + (_problem.Classes == 0 ? 0 : (int)row[^2]), weight * (_problem.Classes == 0 ? row[^2] : 1));
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Predict(int[] leafOfCell, float[] values, double[] row, int[] leaves, double[] margins)
    {
        for (int output = 0; output < margins.Length; output++)
        {
            double margin = values[^(margins.Length - output)];
            for (int i = 0; i < leaves.Length; i++)
            {
                leaves[i] = leafOfCell[double.ConvertToIntegerNative<int>(row[i])] * margins.Length;
                margin += values[leaves[i] + output];
            }

            margins[output] = margin;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void AddGradients(int[] leaves, double[] margins, double label, PersonContribution sum)
    {
        (bool isNumber, double total) =
            (_problem.Objective == TreeObjective.SquaredError, _outputs > 1 ? margins.Sum(Math.Exp) : 0);
        for (int output = 0; output < _outputs; output++)
        {
            double mean = isNumber ? margins[0] : _outputs > 1
                ? Math.Exp(margins[output]) / total : 1 / (1 + Math.Exp(-margins[0]));
            double gradient = Math.Clamp(mean - (_outputs == 1 ? label : label == output ? 1 : 0), -1, 1);
            double hessian = _hessianWeight * (isNumber ? 1 : mean * (1 - mean));
            sum.AddToPairs(leaves, output, gradient, hessian);
        }
    }

    private NoisySums? Score(BoostingState state, NoisySums sums)
    {
        int count = state.Query.Step - Math.Max(1, (int)(Untested * Options.Count));
        double[] latest = [.. sums.Values[^_scores.Length..].Select(value => value / _norm)];
        return state.Query.Tested is null ? null : new(
            [.. latest.Zip(state.Scores?.Values ?? latest, (value, mean) => mean + ((value - mean) / count))],
            sums.Deviation / _norm / Math.Sqrt(count));
    }

    private BoostingState FixLeaves(NoisySums sums)
    {
        (double rows, List<int> leaves) = (Math.Max(sums.Deviation, sums.Values[_cells]), []);
        float[] logs = [.. sums.Values[(_cells + 1)..].Select(count => (float)Math.Log(Math.Max(sums.Deviation, count) / rows))];
        float[] margins = _problem.Classes == 0 ? [(float)Math.Clamp(sums.Values[^1] / rows, -1, 1)]
            : logs is [var no, var yes] ? [yes - no] : logs;
        double signal = MeasureSignal(rows, sums), leavesMax = Options.Bins;
        ReviewState? review = PlanReview(margins, rows, signal);
        if (FindRareShare(review) is { } rare)
        {
            // Only the rare rows inform a leaf. This balances the noise of many leaves against the coarseness of few.
            leavesMax = Math.Min(leavesMax, 2 + Math.Sqrt(RareEffect * rare * signal / _norm));
        }

        _grids.ForEach(grid => grid.AddLeaves(sums.Values, Math.Max(LeafSignalMin * sums.Deviation, rows / leavesMax), leaves));
        float[] zeros = new float[(leaves[^1] + 1) * _outputs], values = [.. zeros, .. margins];
        double[]? constant = _test is null ? null : [.. margins.Select(margin => (double)margin)];
        var query = new BoostingQuery(1, [.. leaves], values)
        {
            Constant = constant, Reserved = review?.Reserved ?? 0,
            Floor = review is not null && _review.IsFloored ? -Scale.Middle / Scale.Unit : null,
        };
        return new(query, rows, zeros, values) { Review = review };
    }

    private ReviewState? PlanReview(float[] margins, double rows, double signal)
    {
        if (_problem.Study.Recipe == PrivateRecipe.First)
        {
            return null;
        }

        double[] constant = [.. margins.Select(margin => Scale.Middle + (Scale.Unit * margin))];
        return _review.Plan(constant, rows, signal, scoreShare: Options.TestShare > 0 ? 1 : 0, correctsMean: true);
    }

    /// <summary>Returns null unless a number or one of two classes is lopsided, and the recipe allows for that.</summary>
    private double? FindRareShare(ReviewState? review)
    {
        LabelBalance? balance = review is not null && _outputs == 1 ? new(_problem.Label, review.Query.Constant) : null;
        return balance is { IsLopsided: true } ? balance.Rarest : null;
    }

    private BoostingState Boost(BoostingState state, NoisySums sums)
    {
        (int step, float[] values, double noise) =
            (state.Query.Step, [.. state.Query.Values], sums.Deviation / Math.Sqrt(Options.Count));
        double prior = _problem.Classes == 0 || FindRareShare(state.Review) is null ? _prior : RareEffect;
        float[] hessians = [.. state.Hessians.Select(
            (mean, at) => (float)(mean + (((sums.Values[(2 * at) + 1] / _hessianWeight) - mean) / step)))];
        for (int output = 0; output < _outputs; output++)
        {
            if (state.Query.Offsets?[output] == ClassOffsets.Absent)
            {
                continue;
            }

            // The base margin takes the part of the step that all leaves share, or each feature would add it again.
            int[] own = [.. Enumerable.Range(0, hessians.Length).Where(at => at % _outputs == output)];
            double shared = own.Sum(at => sums.Values[2 * at]) / (sums.Deviation + own.Sum(at => Math.Max(0.0, hessians[at])));
            values[hessians.Length + output] -= (float)Math.Clamp(shared / 2, -0.5, 0.5);
            foreach (int at in own)
            {
                // The penalty shrinks a leaf as a Gaussian prior would, so a leaf that noise dominates stays near 0.
                double hessian = Math.Max(0, hessians[at]),
                penalty = Options.L2 + (Math.Pow(noise / prior, 2) / (hessian + (noise / 3)));
                double pull = penalty * (values[at] - (state.Taught?[at] ?? 0));
                values[at] -= (float)(Rate * (sums.Values[2 * at] - (shared * hessian) + pull) / (hessian + penalty + noise));
            }
        }

        // The last values carry the noise of only the last few iterations. Their mean spreads it over most of the budget.
        (Turnout? turnout, double averaged) = Turnout.Average(state.Turnout, step - (int)(BurnIn * Options.Count));
        float[] means = [.. state.Mean.Zip(values, (mean, value) => mean + ((value - mean) / (float)averaged))];
        _problem.Study.Observe?.Invoke(
            new(step + state.AddedSteps, Options.Count + state.AddedSteps, new Dictionary<string, double>()));
        bool isTested = Options.TestShare > 0 && step >= (_test is null ? (int)(Untested * Options.Count) : Options.Count);
        BoostingQuery next = state.Query with { Step = step + 1, Values = values, Tested = isTested ? means : null };
        return state with { Query = next, Hessians = hessians, Mean = means, Turnout = turnout };
    }
}
