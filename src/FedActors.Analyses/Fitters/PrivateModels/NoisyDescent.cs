using FedActors.Analyses.Fitters.Trees;
using FedActors.Analyses.PrivateMethods;
using FedActors.Learning.Models;
using FedActors.Learning.Predictions;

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
    : NoisyComputation<DescentState, DescentQuery>, IFinishesEarly<DescentState>, IReportsProgress<DescentState>
{
    private const double MomentsShare = 0.04;

    // Beside its gradient, whose norm is at most 1, a row adds this weight if it was not clipped, and else subtracts it.
    private const double VoteWeight = 0.2;

    private readonly Study _study;
    private readonly StudyColumn _label;
    private readonly IModelInputs _inputs;
    private readonly ModelLayers _layers;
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

    protected override JsonSerializerContext Json => DescentJson.Default;

    public override DescentState Start() => new(new DescentQuery(DescentStage.Moments));

    public override DescentQuery? Ask(DescentState state) => state.Query.Stage == DescentStage.Done ? null : state.Query;

    public override SumLayout Layout(DescentQuery query) => query switch
    {
        { Stage: DescentStage.Moments } =>
            Vector(_inputs.Moments.Length + Counts, double.Hypot(_inputs.Moments.Norm, Math.Sqrt(2)), MomentsShare)
                .From(AskedPeople.Training),
        { Stage: DescentStage.Gradient, Parameters: { } parameters, Recipe.Steps: var steps } =>
            Vector(parameters.Length + 1, double.Hypot(1, VoteWeight), (1 - MomentsShare) / steps).From(AskedPeople.Training),
        { Stage: DescentStage.Test, Parameters: not null, Recipe: not null } => new NoisyTest(_classes, unit: 1).Layout(),
        _ => throw new AnalysisException("the query is incomplete."),
    };

    public string? Progress(DescentState state) => state.Query.Stage switch
    {
        DescentStage.Moments => "measuring the inputs",
        DescentStage.Gradient => $"round {state.Step + 1} of {state.Query.Recipe!.Steps}",
        _ => "scoring the test rows",
    };

    /// <summary>The state follows from noisy sums alone, so its model costs no further budget.</summary>
    public AnalysisResult? FinishEarly(DescentState state) => state.Step > 0 ? Finish(state) : null;

    public override AnalysisResult Finish(DescentState state)
    {
        (DescentRecipe recipe, InputScaling scaling) = (state.Query.Recipe!, state.Query.Scaling!);
        ModelSpec spec = _layers.Describe(recipe);
        double unit = _classes == 0 ? TableInputs.Limit * scaling.Deviations[_study.PlaceOf(_label)] : 1;
        var test = new NoisyTest(_classes, unit);
        HeldOutScores? scores = state.Test is null ? null : test.ReadScores(state.Test);
        PartialTrees? partial = Ask(state) is null ? null : new(state.Step, recipe.Steps) { CountsSteps = true };
        return new AnalysisResult($"Private model for {_label.Name}{(partial is null ? "" : " (partial)")}")
        {
            Method = $"{_layers.Explain(recipe)} It took {state.Step} steps of Adam on noisy sums of clipped gradients, at a "
                + $"learning rate of {recipe.Rate:0.###}. Counts include noise.",
            Statistics = new Dictionary<string, double> { ["trainingRows"] = Whole(state.Rows) },
            Training = new TrainingResult(state.Step, state.Step, [])
            {
                TestRows = scores?.Rows ?? 0,
                Partial = partial,
                Summary = scores is null ? ExplainNoScore(state) : test.Summarise(state.Test!, scores, state.Query.Constant!),
            },
            Validation = scores is null ? null : [new(TreeResult.TestScheme, scores)],
            Evidence = scores?.Rows is { } rows && _inputs is TableInputs ? GatherEvidence(state, spec, rows) : null,
            Warnings = state.Test is not null && scores is null ? [HiddenScore] : null,
            Model = PrivateModelFile.ToJson(_inputs.Complete(spec, state.Adam!.Mean, scaling)),
        };
    }

    public override IEnumerable<(string Figure, double Margin)> Errors(double people, Func<SumLayout, double> deviationOf) =>
    [
        ("the mean gradient over all steps, in clipping norms", Z * deviationOf(Vector(1, 1)) / people / (1 - _testShare)),
        .. new NoisyTest(_classes, unit: 1).Errors(people * _testShare, deviationOf),
    ];

    protected override RowAnswer Answer(DescentQuery query)
    {
        if (query.Stage == DescentStage.Moments)
        {
            return AddMoments;
        }

        var model = new RowGradient(_layers.Describe(query.Recipe!), query.Parameters!);
        var test = new NoisyTest(_classes, unit: 1);
        return (row, sum) =>
        {
            _inputs.Write(row, query.Scaling!, model.Inputs);
            (double[] margins, double label) = (model.Predict(), _inputs.ReadLabel(row, query.Scaling!));
            if (query.Stage == DescentStage.Gradient)
            {
                double norm = model.Backpropagate(label);
                model.AddTo(sum, 1 / Math.Max(norm, query.Clip));
                sum.Add(query.Parameters!.Length, norm <= query.Clip ? VoteWeight : -VoteWeight);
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
        _ => state with { Query = state.Query with { Stage = DescentStage.Done }, Test = sums },
    };

    private ModelEvidence GatherEvidence(DescentState state, ModelSpec spec, long testRows)
    {
        var (tensors, card) = _inputs.Complete(spec, state.Adam!.Mean, state.Query.Scaling!);
        var fit = new TableFit(_label.Name)
        {
            Scores = [new NoisyTest(_classes, unit: 1).ScoreFit(state.Test!, testRows, state.Query.Constant!)],
            RankColumns = () => ColumnReliance.Measure(card, () => tensors)?.ListShares() ?? [],
            Source = ColumnSource.Declaration,
        };
        return new ModelEvidence { Fit = fit };
    }

    private ModelSummary ExplainNoScore(DescentState state)
    {
        if (_testShare == 0)
        {
            return ModelSummaries.NoTestRows;
        }

        return ModelSummary.None(state.Test is null ? "the run ended before it had measured one" : "the privacy noise hides it");
    }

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
        double rows = Math.Max(sums.Deviation, sums.Values[^Counts]);
        double[] logs = [.. sums.Values[^_classes..].Select(count => Math.Log(Math.Max(sums.Deviation, count) / rows))];
        double[] constant = logs switch
        {
            [] => [0],
            [var no, var yes] => [yes - no],
            _ => logs,
        };
        Sensitivity paid = Layout(Start().Query).Sensitivity!.Value;
        var recipe = DescentRecipe.Choose(rows * paid.Norm / sums.Deviation / Math.Sqrt(paid.Share), _layers.HasHidden);
        float[] parameters = _layers.Initialise(recipe, constant, _study.Seed);
        var query = new DescentQuery(DescentStage.Gradient)
        {
            Recipe = recipe, Scaling = _inputs.ReadMoments(sums, rows), Constant = constant, Parameters = parameters,
            Clip = _inputs.Norm * (recipe.HasHiddenLayers ? 0.6 : 0.9),
        };
        return new DescentState(query, Step: 0, rows, AdamState.Start(parameters));
    }

    private DescentState Descend(DescentState state, NoisySums sums)
    {
        (DescentQuery query, DescentRecipe recipe, int step) = (state.Query, state.Query.Recipe!, state.Step + 1);
        double[] gradient = [.. sums.Values[..^1].Select(total => total / state.Rows)];
        (AdamState adam, float[] parameters) = state.Adam!.Step(query.Parameters!, gradient, step, recipe);
        _study.Observe?.Invoke(new IterationReport(step, recipe.Steps, new Dictionary<string, double>()) { CountsSteps = true });
        DescentStage afterTraining = _testShare > 0 ? DescentStage.Test : DescentStage.Done;
        query = step < recipe.Steps
            ? query with { Parameters = parameters, Clip = AdaptClip(state, sums) }
            : query with { Parameters = adam.Mean, Stage = afterTraining };
        return state with { Query = query, Step = step, Adam = adam };
    }

    /// <summary>The noisier the vote is, the more slowly the norm follows it.</summary>
    private double AdaptClip(DescentState state, NoisySums sums)
    {
        double scale = 2 * VoteWeight * state.Rows;
        double unclipped = 0.5 + (sums.Values[^1] / scale), speed = Math.Min(1, 0.04 * scale / sums.Deviation);
        return state.Query.Clip * Math.Exp(speed * (UnclippedShare - unclipped));
    }
}
