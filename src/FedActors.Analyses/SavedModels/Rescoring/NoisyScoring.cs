using FedActors.Analyses.Fitters.PrivateModels;
using FedActors.Analyses.PrivateMethods;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.SavedModels.Rescoring;

/// <summary>The first query is empty, and asks for the best constant.</summary>
/// <param name="Model">The bytes of a <see cref="ScoredModel"/>.</param>
internal sealed record NoisyScoreQuery(ReviewQuery? Review = null, byte[]? Model = null);

internal sealed record NoisyScoreState(ReviewState? Review = null);

/// <summary>Scores a saved model in a run with <c>person-privacy</c>, by the review that follows a private training.</summary>
internal sealed class NoisyScoring(AnalysisSettings settings, Study study) : NoisyComputation<NoisyScoreState, NoisyScoreQuery>
{
    private const double ConstantShare = 0.05;

    private readonly StudyColumn _label = study.Column(settings.Text("label"));
    private readonly double _testShare = settings.Number("test-share");

    protected override JsonSerializerContext Json => ScoreJson.Default;

    private int Classes => _label.Levels?.Count ?? 0;

    private string Digest => settings.Text(ScoreMethod.Digest);

    private NoisyReview Review => new(study, _label) { IsFloored = false };

    public override NoisyScoreState Start() => new();

    public override NoisyScoreQuery? Ask(NoisyScoreState state) => state.Review switch
    {
        null => new(),
        { IsDone: true } => null,
        var review => new(review.Query, study.Pages!.Get(Digest)),
    };

    public override SumLayout Layout(NoisyScoreQuery query) =>
        query.Review is { } review ? Review.Layout(review) : Vector(Math.Max(2, Classes), norm: 1, ConstantShare);

    public override AnalysisResult Finish(NoisyScoreState state) =>
        Review.Conclude(state.Review!).AddTo(ScoreComputation.EmptyResult, fit: null);

    public override IEnumerable<(string Figure, double Margin)> Errors(double people, Func<SumLayout, double> deviationOf) =>
        Review.Errors(people * _testShare, deviationOf);

    protected override RowAnswer Answer(NoisyScoreQuery query)
    {
        int place = study.PlaceOf(_label);
        if (query.Review is not { } review)
        {
            return (row, sum) => AddLabel(row[place], sum);
        }

        if (query.Model is null || PageStore.KeyOf(query.Model) != Digest)
        {
            throw new AnalysisException("the query's model is not the one in the run's description.");
        }

        var model = ScoredModel.FromBytes(query.Model);
        Func<double[], double[]> predict = model.Fit.Kind == StudyPlan.TreesKind
            ? CreatePredictor(TreeModel.Read(model.Model))
            : PrivateModelFile.Read(model.Model).CreatePredictor(study);
        return Review.Answer(review, row => new PredictedRow(row, row[place], predict(row)));
    }

    protected override NoisyScoreState Update(NoisyScoreState state, NoisySums sums)
    {
        if (state.Review is { } review)
        {
            return new(Review.Update(review, sums));
        }

        double people = Math.Max(sums.Deviation, sums.Values.Sum()), others = people * (1 - _testShare);
        double[] constant = Classes == 0
            ? [_label.Clamp(_label.Bounds![0] + (2 * _label.Radius() * sums.Values[1] / people))]
            : LabelBalance.FitConstant(sums.Values, sums.Deviation, people);
        return new(Review.Plan(constant, others, MeasureSignal(others, sums), 1 - ConstantShare, correctsMean: false));
    }

    private void AddLabel(double value, PersonContribution sum)
    {
        if (Classes > 0)
        {
            sum.Add((int)value, 1);
            return;
        }

        sum.Add(0, (1 - _label.Scale(value)) / 2);
        sum.Add(1, (1 + _label.Scale(value)) / 2);
    }

    private Func<double[], double[]> CreatePredictor(TreeModel model)
    {
        int[] places = [.. model.Features.Select(feature => study.PlaceOf(study.Column(feature.Name)))];
        return row =>
        {
            float[] features = Array.ConvertAll(places, place => TreeModel.FeatureValue(row[place]));
            double[] margins = Array.ConvertAll(model.BaseMargins, margin => (double)margin);
            for (int tree = 0; tree < model.Trees.Count; tree++)
            {
                margins[tree % margins.Length] += model.Trees[tree].Predict(features);
            }

            return model.IsNonNegative ? OutputLink.NonNegative.Apply(margins) : margins;
        };
    }
}
