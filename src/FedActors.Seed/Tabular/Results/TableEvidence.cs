using FedActors.Learning.Models;
using FedActors.Learning.Tabular;

namespace FedActors.Seed.Tabular.Results;

/// <summary>Adds what the sites' tables say about a run's model to its scores. Thread-safe.</summary>
internal sealed class TableEvidence
{
    private readonly Lock _gate = new();
    private (Sha256Digest Record, ColumnReliance? Reliance) _measured;

    /// <inheritdoc cref="IRunOperations.AddScores"/>
    public CentresSummary AddScores(StoredResult result, CentresSummary sites)
    {
        sites = sites with { SeriesWarning = SeriesWarnings.Load(result.Store, result.Run) };
        if (result.Options is not { } begun)
        {
            return result.AddScores(sites, options: null);
        }

        FederationOptions grown = StoredColumns.Grow(begun, result.Last?.Added);
        var checks = new Lazy<SiteChecks>(() => StoredChecks.Load(result.Store, result.Run));
        ModelFacts Complete(ModelFacts model) => new NetworkFit(
            model.IsFinal ? AddChecks(model, grown, checks.Value) : model,
            () => result.Last is { } last ? MeasureReliance(last, model.Card, result.Store) : null).Complete();
        return result.AddScores(sites, grown, Complete, () => checks.Value.SumProblem);
    }

    private static ModelFacts AddChecks(ModelFacts model, FederationOptions options, SiteChecks checks) => model with
    {
        Evidence = model.Evidence with
        {
            ReversedSites = checks.Reversed,
            Confirmations = checks.Confirmations,
            GroupSize = checks.GroupSize ?? 1,
            OnData =
            [
                .. model.Evidence.OnData, .. checks.ListFindings(model.Card.Schema),
                .. RunSplit.ForRounds(options, checks.HasGroups).FindSeenRows(),
            ],
        },
    };

    /// <summary>Measures the columns on which the exported model relies, once for each committed round.</summary>
    private ColumnReliance? MeasureReliance(RoundRecord last, ModelCard card, FederationStore store)
    {
        lock (_gate)
        {
            if (_measured.Record != last.Hash)
            {
                Sha256Digest model = last.Best?.Model ?? last.NextModel;
                _measured = (last.Hash, ColumnReliance.Measure(card, () => StoredColumns.Read(store, model)));
            }

            return _measured.Reliance;
        }
    }
}
