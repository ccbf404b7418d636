using FedActors.Analyses.PrivateMethods;
using FedActors.Learning.Models;
using FedActors.Learning.Tabular;

namespace FedActors.Analyses.Fitters.PrivateModels;

/// <summary>
/// Trains a linear model or a network on noisy sums of all people's clipped gradients. A sum over all sites does not depend on
/// how the rows are divided, so unlike sites give the model of alike ones. One query measures the inputs' moments first.
/// </summary>
/// <remarks>
/// M. Abadi et al., CCS 2016, with every row in every step. The clipping norm follows a quantile, as in G. Andrew et al.,
/// NeurIPS 2021.
/// </remarks>
internal sealed class NoisyDescent
    : NoisyFit<DescentState, DescentQuery>, IFinishesEarly<DescentState>, IReportsProgress<DescentState>
{
    private const double MomentsShare = 0.04;

    // Beside its gradient, whose norm is at most 1, a row adds this weight if it was not clipped, and else subtracts it.
    private const double VoteWeight = 0.2, PlainVoteCentre = 0.5;

    // Weights that ignore the label cause no bias, so more rows may get one than may be clipped.
    private const double UnweightedShare = 0.6;

    // The bound on a lopsided number's error, in its deviations: the least one, and the signal that pays for each.
    private const double ErrorBoundMin = 1.5, SignalPerDeviation = 600;

    private readonly Study _study;
    private readonly StudyColumn _label;
    private readonly IModelInputs _inputs;
    private readonly ModelLayers _layers;
    private readonly NoisyReview _review;
    private readonly double _testShare;
    private readonly int _classes;

    /// <exception cref="AnalysisException">The settings do not fit the declared columns.</exception>
    public NoisyDescent(AnalysisSettings settings, Study study)
    {
        (_study, _label) = (study, study.Column(settings.Text("label")));
        _classes = _label.Levels?.Count ?? 0;
        if (settings.Flag("regression") && _classes > 0)
        {
            throw new AnalysisException($"regression needs numbers in \"{_label.Name}\", but it is declared with levels.");
        }

        _inputs = FixedFilters.Read(settings) is { } filters ? new ImageInputs(filters, _label) : new TableInputs(study, _label);
        _layers = new ModelLayers(settings, _inputs, _classes);
        _review = new NoisyReview(study, _label);
        _testShare = settings.Number("test-share", CsvOptions.TestShareDefault);
    }

    // Clipping biases a model: it makes probabilities too confident, and draws a skewed number towards its median. Less
    // clipping needs more noise. Two classes suffer most from the bias, and many classes from the noise.
    private double UnclippedShare => _classes switch
    {
        0 => 0.85,
        2 => 0.94,
        _ => 0.8,
    };

    private int Counts => 1 + _classes;

    public override (int Start, int Length) Census => (_inputs.Moments.Length, Counts);

    protected override JsonSerializerContext Json => DescentJson.Default;

    public override DescentState Start() => new(new DescentQuery(DescentStage.Moments));

    public override DescentQuery? Ask(DescentState state) => state.Query.Stage switch
    {
        DescentStage.Done => null,
        DescentStage.Review when state.Review!.IsDone => null,
        DescentStage.Review => state.Query with { Review = state.Review.Query },
        _ => state.Query,
    };

    public override SumLayout Layout(DescentQuery query) => query switch
    {
        { Stage: DescentStage.Moments } =>
            Vector(_inputs.Moments.Length + Counts, double.Hypot(_inputs.Moments.Norm, Math.Sqrt(2)), MomentsShare)
                .From(AskedPeople.Training),
        { Stage: DescentStage.Gradient, Parameters: { } parameters, Recipe.Steps: var steps } =>
            Vector(parameters.Length + 1, double.Hypot(1, VoteWeight), (1 - MomentsShare - query.Reserved) / steps)
                .From(AskedPeople.Training).AllowSampling(),
        { Stage: DescentStage.Review, Parameters: not null, Recipe: not null, Scaling: not null, Review: { } review } =>
            _review.Layout(review),
        { Stage: DescentStage.Test, Parameters: not null, Recipe: not null } => new NoisyTest(_classes, unit: 1).Layout(),
        _ => throw new AnalysisException("the query is incomplete."),
    };

    public string? Progress(DescentState state) => state.Query.Stage switch
    {
        DescentStage.Moments => "measuring the inputs",
        DescentStage.Gradient =>
            $"round {state.Step + state.AddedSteps + 1} of {state.Query.Recipe!.Steps + state.AddedSteps}",
        _ => "scoring the test rows",
    };

    /// <summary>The state follows from noisy sums alone, so its model costs no further budget.</summary>
    public AnalysisResult? FinishEarly(DescentState state) => state.Step + state.AddedSteps > 0 ? Finish(state) : null;

    public override AnalysisResult Finish(DescentState state)
    {
        (DescentRecipe recipe, InputScaling scaling) = (state.Query.Recipe!, state.Query.Scaling!);
        float[] parameters = [.. state.Adam!.Mean];
        double[] shifts = state.Review?.Query.Shifts ?? [];
        for (int output = 1; output <= shifts.Length; output++)
        {
            parameters[^output] += (float)(shifts[^output] / FindScale(scaling).Deviation);
        }

        var (tensors, card) = _inputs.Complete(_layers.Describe(recipe), parameters, scaling);
        card = card with { IsNonNegative = state.Review is not null && _review.IsFloored };
        int taken = state.Step + state.AddedSteps;
        PartialTrees? partial = Ask(state) is null ? null : new(taken, recipe.Steps + state.AddedSteps) { CountsSteps = true };
        var result = new AnalysisResult($"Private model for {_label.Name}{(partial is null ? "" : " (partial)")}")
        {
            Method = $"{_layers.Explain(recipe)} It took {taken} steps of Adam on noisy sums of clipped gradients, at a "
                + $"learning rate of {recipe.Rate:0.###}. Counts include noise.",
            Statistics = new Dictionary<string, double> { ["trainingRows"] = Whole(state.Turnout?.KnownPeople ?? state.Rows) },
            Training = new TrainingResult(taken, taken, []) { Partial = partial },
            Model = PrivateModelFile.ToJson((tensors, card)),
        };
        var fit = new TableFit(_label.Name)
        {
            RankColumns = () => ColumnReliance.Measure(card, () => tensors)?.ListShares() ?? [],
        };
        return Conclude(state).AddTo(result, _inputs is TableInputs ? fit : null);
    }

    public override IEnumerable<(string Figure, double Margin)> Errors(double people, Func<SumLayout, double> deviationOf) =>
    [
        ("the mean gradient over all steps, in clipping norms", Z * deviationOf(Vector(1, 1)) / people / (1 - _testShare)),
        .. _review.Errors(people * _testShare, deviationOf),
    ];

    protected override RowAnswer Answer(DescentQuery query)
    {
        if (query.Stage == DescentStage.Moments)
        {
            return AddMoments;
        }

        var model = new RowGradient(_layers.Describe(query.Recipe!), query.Parameters!);
        if (query.Stage == DescentStage.Review)
        {
            return _review.Answer(query.Review!, CreatePredictor(model, query.Scaling!));
        }

        var test = new NoisyTest(_classes, unit: 1);
        return (row, sum) =>
        {
            _inputs.Write(row, query.Scaling!, model.Inputs);
            (double[] margins, double label) = (model.Predict(), _inputs.ReadLabel(row, query.Scaling!));
            if (query.Stage == DescentStage.Gradient)
            {
                AddGradient(model, margins, label, query, sum);
            }
            else if (_classes == 0)
            {
                test.Add([margins[0] / TableInputs.Limit], query.Constant!, label / TableInputs.Limit, sum);
            }
            else
            {
                test.Add(margins, query.Constant!, label, sum);
            }
        };
    }

    protected override DescentState Update(DescentState state, NoisySums sums) => state.Query.Stage switch
    {
        DescentStage.Moments => Prepare(sums),
        DescentStage.Gradient => Descend(state, sums),
        DescentStage.Review => state with { Review = _review.Update(state.Review!, sums) },
        _ => state with { Query = state.Query with { Stage = DescentStage.Done }, Test = sums },
    };

    protected override (int Step, int Steps) CountSteps(DescentState state) => (state.Step, state.Query.Recipe!.Steps);

    protected override DescentState MoveTo(DescentState state, int step, double[] shifts)
    {
        AdamState adam = state.Adam! with { Mean = Shift(state.Adam.Mean, shifts) };
        DescentQuery query = step < state.Query.Recipe!.Steps
            ? state.Query with { Stage = DescentStage.Gradient, Parameters = Shift(state.Query.Parameters!, shifts) }
            : state.Query with { Stage = DescentStage.Review, Parameters = adam.Mean };
        return state with { Query = query, Step = step, Adam = adam };
    }

    protected override DescentState Expect(DescentState state, Turnout turnout)
    {
        double? centre = turnout.IsComplete ? null : ChooseUnclippedShare(state.Query);
        return state with { Query = state.Query with { Offsets = turnout.FindOffsets(), VoteCentre = centre } };
    }

    /// <summary>
    /// Clipping would shorten exactly the gradients of a rare outcome. With a bound on the error, a row instead gets a weight
    /// that follows from its inputs alone.
    /// </summary>
    private static void AddGradient(RowGradient model, double[] margins, double label, DescentQuery query, PersonContribution sum)
    {
        if (!ClassOffsets.TryApply(query.Offsets, margins, label))
        {
            return;
        }

        (double norm, double divisor) = (model.Backpropagate(label), 1);
        if (query.ErrorMax is { } errorMax && model.Error is > 0 and var error)
        {
            (norm, divisor) = (norm / error, Math.Max(error, errorMax));
        }

        model.AddTo(sum, 1 / Math.Max(norm, query.Clip) / divisor);
        double centre = query.VoteCentre ?? PlainVoteCentre;
        sum.Add(query.Parameters!.Length, norm <= query.Clip ? VoteWeight * (1 - centre) / centre : -VoteWeight);
    }

    /// <summary>Returns what converts an output to a margin, which for a number is in the label's unit.</summary>
    private (double Mean, double Deviation) FindScale(InputScaling scaling) =>
        _classes == 0 ? (scaling.Means[_study.PlaceOf(_label)], scaling.Deviations[_study.PlaceOf(_label)]) : (0, 1);

    private Func<double[], PredictedRow> CreatePredictor(RowGradient model, InputScaling scaling)
    {
        ((double mean, double deviation), int place) = (FindScale(scaling), _study.PlaceOf(_label));
        return row =>
        {
            _inputs.Write(row, scaling, model.Inputs);
            double[] margins = model.Predict();
            margins[0] = mean + (deviation * margins[0]);
            return new PredictedRow(row, _classes == 0 ? row[place] : _inputs.ReadLabel(row, scaling), margins);
        };
    }

    private NoisyVerdict Conclude(DescentState state) => state switch
    {
        { Review: { } review } => _review.Conclude(review, state.PlannedReview),
        { Test: { } sums } => new NoisyTest(_classes, TableInputs.Limit * FindScale(state.Query.Scaling!).Deviation)
            .Conclude(sums, state.Query.Constant!),
        _ => NoisyVerdict.Unmeasured(hasTestRows: _testShare > 0),
    };

    private void AddMoments(double[] row, PersonContribution sum)
    {
        _inputs.AddMoments(row, sum);
        sum.Add(_inputs.Moments.Length, 1);
        if (_classes > 0)
        {
            sum.Add(_inputs.Moments.Length + 1 + (int)_inputs.ReadLabel(row, new InputScaling([], [])), 1);
        }
    }

    private DescentState Prepare(NoisySums sums)
    {
        double rows = Math.Max(sums.Deviation, sums.Values[^Counts]), signal = MeasureSignal(rows, sums);
        var query = new DescentQuery(DescentStage.Gradient)
        {
            Scaling = _inputs.ReadMoments(sums, rows),
            Constant = _classes == 0 ? [0] : LabelBalance.FitConstant(sums.Values[^_classes..], sums.Deviation, rows),
        };
        if (_study.Recipe == PrivateRecipe.First)
        {
            return Begin(query, rows, signal);
        }

        (double mean, double deviation) = FindScale(query.Scaling);
        double[] constant = _classes == 0 ? [mean] : query.Constant;
        var balance = new LabelBalance(_label, constant);

        // A model of images has so many parameters that its gradients need all the budget that they can get.
        bool correctsMean = _inputs is TableInputs || balance.IsLopsided;
        ReviewState review = _review.Plan(constant, rows, signal, scoreShare: _testShare > 0 ? 1 : 0, correctsMean);
        double errorMax = _classes switch
        {
            0 => Math.Min(balance.Reach / deviation, Math.Max(ErrorBoundMin, signal / SignalPerDeviation)),
            2 => 1,
            _ => Math.Sqrt(2),
        };
        query = query with { Reserved = review.Reserved, ErrorMax = balance.IsLopsided ? errorMax : null };
        return Begin(query, rows, _classes == 2 ? signal * balance.Evenness : signal) with { Review = review };
    }

    private DescentState Begin(DescentQuery query, double rows, double signal)
    {
        var recipe = DescentRecipe.Choose(signal, _layers.HasHidden);
        float[] parameters = _layers.Initialise(recipe, query.Constant!, _study.Seed);
        double clip = _inputs.Norm * (recipe.HasHiddenLayers ? 0.6 : 0.9);
        return new(query with { Recipe = recipe, Parameters = parameters, Clip = clip }, 0, rows, AdamState.Start(parameters));
    }

    private DescentState Descend(DescentState state, NoisySums sums)
    {
        (DescentQuery query, DescentRecipe recipe, int step) = (state.Query, state.Query.Recipe!, state.Step + 1);
        double[] gradient = [.. sums.Values[..^1].Select(total => total / state.Rows)];

        // The mean covers the second half of the steps, which averages their noise.
        (Turnout? turnout, double averaged) = Turnout.Average(state.Turnout, step - (recipe.Steps / 2));
        (int taken, int steps) = (step + state.AddedSteps, recipe.Steps + state.AddedSteps);
        (AdamState adam, float[] parameters) = state.Adam!.Step(query.Parameters!, gradient, taken, recipe.Rate, (float)averaged);
        _study.Observe?.Invoke(new IterationReport(taken, steps, new Dictionary<string, double>()) { CountsSteps = true });
        DescentStage firstEnding = _testShare > 0 ? DescentStage.Test : DescentStage.Done;
        DescentStage ending = state.Review is null ? firstEnding : DescentStage.Review;
        query = step < recipe.Steps
            ? query with { Parameters = parameters, Clip = AdaptClip(state, sums) }
            : query with { Parameters = adam.Mean, Stage = ending };
        return state with { Query = query, Step = step, Adam = adam, Turnout = turnout };
    }

    /// <summary>The noisier the vote is, the more slowly the norm follows it.</summary>
    private double AdaptClip(DescentState state, NoisySums sums)
    {
        double centre = state.Query.VoteCentre ?? PlainVoteCentre;
        double scale = VoteWeight / centre * (state.Turnout?.People ?? state.Rows);
        double unclipped = centre + (sums.Values[^1] / scale), speed = Math.Min(1, 0.04 * scale / sums.Deviation);
        return state.Query.Clip * Math.Exp(speed * (ChooseUnclippedShare(state.Query) - unclipped));
    }

    private double ChooseUnclippedShare(DescentQuery query) => query.ErrorMax is null ? UnclippedShare : UnweightedShare;
}
