using System.Text.Json;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Privacy;
using FedActors.Analyses.PrivateMethods;
using FedActors.Core.Queries;

namespace FedActors.Bench.Privacy;

/// <summary>Answers the queries of one private analysis with its clipped sums, but without noise or stored answers.</summary>
internal sealed class NoiselessSite(PrivateStudy study, Study agreed, double[][] rows) : IQueryAnswerer
{
    private readonly PrivateAnalysis _analysis = study.Create(agreed).Single();
    private readonly StudyNoise _grid = new(agreed, analyses: 1);
    private double[][][]? _people;

    public long[] Answer(ReadOnlyMemory<byte> query, CancellationToken cancellation)
    {
        JsonElement asked = PrivateQuery.Read(query.Span).Analyses[0]!.Value;
        _people ??= Array.ConvertAll(rows, row => new[] { _analysis.Rows.Encode(row) });
        return [.. _grid.For(_analysis.Steps.Layout(asked)).Sum(_people, _analysis.Rows.Answer(asked)), 1];
    }
}
