using FedActors.Analyses.StatisticalMethods.Cox;

namespace FedActors.Analyses.SavedModels.Rescoring;

/// <param name="Model">The bytes of a <see cref="ScoredModel"/>.</param>
internal sealed record ScoreQuery(byte[] Model, HeldOutQuery Scores);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(HeldOutState))]
[JsonSerializable(typeof(ScoreQuery))]
[JsonSerializable(typeof(ScoredModel))]
[JsonSerializable(typeof(ComparisonState))]
[JsonSerializable(typeof(ComparisonQuery))]
[JsonSerializable(typeof(NoisyScoreState))]
[JsonSerializable(typeof(NoisyScoreQuery))]
internal sealed partial class ScoreJson : JsonSerializerContext;

/// <summary>Sends a saved model to the sites, and pools its scores as its own run did.</summary>
internal sealed class ScoreComputation : IComputation<HeldOutState, ScoreQuery>
{
    private readonly IAnalysisMethod _fitter;
    private readonly AnalysisSettings _settings;
    private readonly Study _study;
    private readonly PredictionTarget _target;

    /// <exception cref="AnalysisException">Such a model has no score.</exception>
    public ScoreComputation(IAnalysisMethod fitter, AnalysisSettings settings, Study study)
    {
        (_fitter, _settings, _study) = (fitter, settings, study);
        if (fitter is CoxMethod && CoxMethod.FrameOf(settings, study).Start is not null)
        {
            throw new AnalysisException("a Cox model with start times has no concordance, so it cannot be scored.");
        }

        _target = study.Label is null && fitter is IPredictiveMethod formula
            ? new PredictionTarget(formula.KindOfPrediction(settings))
            : TrainedFolds.TargetOf(Classes?.Count ?? 0);
    }

    public static AnalysisResult EmptyResult { get; } = new("Scores of a saved model")
    {
        Method = "Each site predicted its test rows with the model in model.from. Nothing was trained.",
    };

    private string Digest => _settings.Text(ScoreMethod.Digest);

    private IReadOnlyList<string>? Classes => _study.Label is { } label ? _study.Column(label).Levels : null;

    public HeldOutState Start() => CreateScorer().Start();

    public ScoreQuery? Ask(HeldOutState state) =>
        CreateScorer().Ask(state) is { } query ? new(_study.Pages!.Get(Digest), query) : null;

    public SumLayout Layout(ScoreQuery query) => CreateScorer().Layout(query.Scores);

    public void Answer(ScoreQuery query, ISiteData data, SumWriter sum) =>
        CreateScorer(data.Cached(this, () => PredictTestRows(query.Model, data))).Answer(query.Scores, data, sum);

    public HeldOutState Update(HeldOutState state, SumReader total) => CreateScorer().Update(state, total);

    public AnalysisResult Finish(HeldOutState state)
    {
        HeldOutScoring scorer = CreateScorer();
        return EmptyResult with
        {
            Validation = scorer.DetailTest(state) is { } test ? [test with { Scheme = ValidationResult.TestScheme }] : null,
            Summary = scorer.Summarise(state, Classes),
        };
    }

    private HeldOut PredictTestRows(byte[] sent, ISiteData data)
    {
        if (PageStore.KeyOf(sent) != Digest)
        {
            throw new DisclosureException("the query's model is not the one in the run's description");
        }

        var rows = ScoredRows.Read(_fitter, _settings, _study, ScoredModel.FromBytes(sent).Model, data);
        HeldOut predicted = HeldOut.Of(_target, [rows.Predict(rows.Test)]).From(data, rows.Test);
        return _fitter is IPredictiveMethod ? predicted.Predictable() : predicted;
    }

    /// <param name="predicted">Null at the seed node.</param>
    private HeldOutScoring CreateScorer(HeldOut? predicted = null) =>
        new(_target, _study, _ => predicted!) { PoolsSmallSites = true };
}
