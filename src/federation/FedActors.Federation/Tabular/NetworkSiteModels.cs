using FedActors.Analyses.SiteModels;

namespace FedActors.Federation.Tabular;

/// <summary>Collects each site's model of a local or simulated run in rounds, while its trainers still run.</summary>
/// <param name="card">The card of the run's model.</param>
internal sealed class NetworkSiteModels(UnscoredRun run, ModelVector model, ModelCard card, Sha256Digest digest)
{
    private const string Title = "The model for this site";

    /// <param name="global">Returns the run's model file.</param>
    /// <param name="combined">The models of a table's sites; null for other runs.</param>
    public LocalSiteModels Collect(Lazy<byte[]> global, LocalSiteModels? combined)
    {
        Own?[] own = [.. Enumerable.Range(0, run.Task.Centres).Select(site => Prepare(new ClientId(site)))];
        return new(combined?.Names ?? [.. Enumerable.Range(0, own.Length).Select(run.NameSite)], (site, cancellation) =>
        {
            if (combined is not null && own[site] is null or { Kind: Personalisation.Whole })
            {
                return combined.Build(site, cancellation) with { Personalised = own[site]?.File.ToBytes() };
            }

            return own[site] is { } found ? Recommend(global.Value, found) : KeepGlobal(global.Value);
        });
    }

    private static SiteModel KeepGlobal(byte[] global)
    {
        const string Reason = "the run's strategy personalises no model, and the site needs no statistics of its own";
        var assessment = new SiteAssessment(SiteModelKind.Global) { Reason = Reason };
        return new(global, new AnalysisResult(Title) { Method = $"Use the global model: {Reason}.", Assessment = assessment });
    }

    private static Dictionary<string, double>? ListScores(Evaluation? found)
    {
        if (found is null)
        {
            return null;
        }

        (string Name, double? Value)[] scores =
        [
            ("loss", found.MeasuredLoss), ("accuracy", found.Accuracy),
            .. found.FurtherMetrics.Select(metric => (metric.Name, (double?)metric.Value)),
        ];
        return scores.Where(score => score.Value is not null).ToDictionary(score => score.Name, score => score.Value!.Value);
    }

    private SiteModel Recommend(byte[] global, Own own)
    {
        string method = own.Kind is Personalisation.Whole or Personalisation.Layers
            ? $"Use the model that {run.Task.Strategy.Name} has personalised."
            : "Use the global weights with this site's own statistics of batch normalisation.";
        var result = new AnalysisResult(Title)
        {
            Method = method, Statistics = ListScores(own.Tested), Assessment = new SiteAssessment(SiteModelKind.Personalised),
        };
        return new SiteModel(global, result) { Personalised = own.File.ToBytes() };
    }

    private Own? Prepare(ClientId site)
    {
        FederatedTask task = run.Task;
        return run.Personal?.Of(task, site, model) is not { } own ? null : new Own(
            own.Kind, own.Assemble(card, task.Rest, model.Shape, digest, task.Strategy),
            task.EvaluatorOf(site)?.Evaluate(own.Values));
    }

    /// <param name="Tested">Null if the site has no test examples.</param>
    private sealed record Own(Personalisation Kind, TensorFile File, Evaluation? Tested);
}
