namespace FedActors.Analyses.Validation;

/// <summary>The site's side of <see cref="TrainedScoring"/>. It scores only the first set of models that it receives.</summary>
/// <param name="rules">
/// The site's disclosure threshold, masking mode and permissions, and the callback that stores its private result. This object
/// has no rows.
/// </param>
/// <param name="isApproved">
/// Returns whether the run description that the site approved covers the local training needed for the comparison with the
/// site's own model.
/// </param>
internal sealed class TrainedScoringAnswerer(TrainedFolds folds, string site, SiteData rules, Func<FoldModels, bool> isApproved)
    : IQueryAnswerer
{
    private readonly Lock _gate = new();
    private (byte[] Models, HeldOut Rows)? _predicted;

    /// <summary>Called with each answer before it is masked, for the site log.</summary>
    public Action<SumLayout, long[]>? Answered { get; init; }

    public long[] Answer(ReadOnlyMemory<byte> query, CancellationToken cancellation)
    {
        try
        {
            lock (_gate)
            {
                return Answer(
                    JsonSerializer.Deserialize(query.Span, TrainedScoringJson.Default.TrainedScoringQuery)!, cancellation);
            }
        }
        catch (Exception error)
            when (error is not (QueryRefusedException or OperationCanceledException) && NodeFailures.FindShortage(error) is null)
        {
            throw new QueryRefusedException(error is DisclosureException ? error.Message
                : "the query does not match the site's model");
        }
    }

    private long[] Answer(TrainedScoringQuery asked, CancellationToken cancellation)
    {
        byte[] models = JsonSerializer.SerializeToUtf8Bytes(asked.Models, TrainedScoringJson.Default.FoldModels);
        var data = new SiteData(0, new Dictionary<string, double[]>())
        {
            Site = asked.Sites.ToList().IndexOf(site), CellMin = rules.CellMin, IsMasked = rules.IsMasked,
            Permissions = asked.CellMin < rules.CellMin ? SitePermissions.None : rules.Permissions, Keep = rules.Keep,
        };
        if (data.Site < 0 || !isApproved(asked.Models) || _predicted?.Models.SequenceEqual(models) == false)
        {
            throw new QueryRefusedException("the query is not part of the validation in the run's description");
        }

        HeldOut rows = (_predicted ??= (models, folds.Predict(asked.Models, data, cancellation))).Rows;
        var scoring = new HeldOutScoring(
            folds.Target, new Study([], asked.Sites) { CellMin = asked.CellMin, IsMasked = rules.IsMasked }, _ => rows)
        {
            IsOfFolds = true,
        };
        SumLayout layout = scoring.Layout(asked.Scores);
        var sum = new SumWriter(layout);
        scoring.Answer(asked.Scores, data, sum);
        long[] answer = sum.Encode(data);
        Answered?.Invoke(layout, answer);
        return answer;
    }
}
