namespace FedActors.Analyses.Validation;

/// <summary>The query of a round that scores the folds of a trained model.</summary>
internal sealed record TrainedScoringQuery(IReadOnlyList<string> Sites, int CellMin, FoldModels Models, HeldOutQuery Scores);

/// <summary>
/// The seed node's side of scoring the folds of a trained model. The result is a <see cref="StudyResult"/> as JSON.
/// </summary>
/// <param name="study">
/// The participating sites, their disclosure threshold and whether answers are masked. The study has no columns.
/// </param>
/// <param name="notes">Notes on the training of the folds, for the result.</param>
internal sealed class TrainedScoring(PredictionTarget target, Study study, FoldModels models, IReadOnlyList<string> notes)
    : IQuerySource
{
    private const string Basis = "The folds contain only training rows, not test rows.";

    private readonly HeldOutScoring _scoring = new(target, study, _ => throw new InvariantBrokenException(
        "Scoring tried to read rows on the seed node, but only sites hold rows.")) { IsOfFolds = true };

    /// <summary>Runs the scoring for sites whose rows are all in this process.</summary>
    public ValidationResult Run(IReadOnlyList<IQueryAnswerer> sites, CancellationToken cancellation)
    {
        byte[] state = Start();
        while (Ask(state) is { } query)
        {
            var total = new long[query.AnswerLength];
            foreach (IQueryAnswerer site in sites)
            {
                System.Numerics.Tensors.TensorPrimitives.Add(total, site.Answer(query.Body, cancellation), total);
            }

            state = Update(state, total);
        }

        return ResultOf(state);
    }

    public byte[] Start() => Write(_scoring.Start());

    public Query? Ask(ReadOnlyMemory<byte> state) => _scoring.Ask(Read(state)) is not { } scores ? null : new Query(
        JsonSerializer.SerializeToUtf8Bytes(
            new(study.Sites, study.CellMin, models, scores), TrainedScoringJson.Default.TrainedScoringQuery),
        _scoring.Layout(scores).Length) { Purpose = "scoring the held-out rows" };

    public byte[] Update(ReadOnlyMemory<byte> state, ReadOnlyMemory<long> total)
    {
        HeldOutState now = Read(state);
        return Write(_scoring.Update(now, new SumReader(_scoring.Layout(_scoring.Ask(now)!), total)));
    }

    public byte[] Finish(ReadOnlyMemory<byte> state)
    {
        ValidationResult result = ResultOf(state);
        var model = new AnalysisResult("The trained model")
        {
            Name = "model", Kind = "model", Validation = [result],
            Method = "The model was trained in rounds on the sites' rows, once for each fold with that fold held out. This "
                + "report's statements about sums and secure aggregation apply only to how the scores were computed; the "
                + "protection of model updates depends on the run's settings.",
        };
        return JsonSerializer.SerializeToUtf8Bytes(
            new StudyResult(study, new Participants(result.All.Rows ?? 0, null), [model]) { IsOfTraining = true },
                ResultJson.Default.StudyResult);
    }

    private static HeldOutState Read(ReadOnlyMemory<byte> state) =>
        JsonSerializer.Deserialize(state.Span, TrainedScoringJson.Default.HeldOutState)!;

    private static byte[] Write(HeldOutState state) =>
        JsonSerializer.SerializeToUtf8Bytes(state, TrainedScoringJson.Default.HeldOutState);

    private ValidationResult ResultOf(ReadOnlyMemory<byte> state)
    {
        ValidationResult result = _scoring.Finish(Read(state)).Validation![0];
        return result with
        {
            Scheme = FoldScheme.DrawnName(models.Folds.Count), Notes = [.. notes, .. result.Notes ?? [], Basis],
        };
    }
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(TrainedScoringQuery))]
[JsonSerializable(typeof(HeldOutState))]
internal sealed partial class TrainedScoringJson : JsonSerializerContext;
