namespace FedActors.Analyses.Primitive;

/// <summary>Runs a computation on local rows without network rounds, for example to fit a site's own model.</summary>
internal static class LocalComputation
{
    public static AnalysisResult Run(Computation computation, params IReadOnlyList<ISiteData> sites) =>
        Run(computation, sites, CancellationToken.None);

    public static AnalysisResult Run(Computation computation, IReadOnlyList<ISiteData> sites, CancellationToken cancellation)
    {
        JsonElement state = computation.Start();
        while (computation.Ask(state) is { } query)
        {
            cancellation.ThrowIfCancellationRequested();
            SumLayout layout = computation.Layout(query);
            var total = new long[layout.Length];
            foreach (ISiteData site in sites)
            {
                var sum = new SumWriter(layout);
                computation.Answer(query, site, sum);
                System.Numerics.Tensors.TensorPrimitives.Add(total, sum.Encode(site), total);
            }

            state = computation.Update(state, new SumReader(layout, total));
        }

        return computation.Finish(state);
    }
}
