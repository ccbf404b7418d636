using FedActors.Analyses.SavedModels.Inference;

namespace FedActors.Analyses.SiteModels;

/// <summary>How a model does on each test row of a site. Only a simulation may pool these.</summary>
internal sealed record SiteTest(string Site, TestedRow[] Rows)
{
    private const string UnknownClass = "not in the model";

    /// <param name="model">A model file.</param>
    public static SiteTest Perform(byte[] model, OwnRows own, CancellationToken cancellation)
    {
        var rows = new ModelRows(SavedModel.FromBytes(model, "the model").Load(), own.Source.Table, own, cancellation);
        int[] test = RowSplit.Create(own, rows).Test;
        IReadOnlyList<string> classes = rows.Model.Schema.Label.Classes;
        TestedRow Judge(double[] scores, int row)
        {
            double truth = rows.Outcomes[row];
            if (classes is [])
            {
                return new TestedRow(Class: null, Math.Pow(scores[0] - truth, 2));
            }

            return new TestedRow(classes[(int)truth], Array.IndexOf(scores, scores.Max()) == (int)truth ? 1 : 0);
        }

        // Leaving out a class that only an absent site has would make that absence look harmless.
        int unknown = classes is [] || own.HoldsOutLatest ? 0 : own.Sides.Count(side => side == Side.Test) - test.Length;
        IEnumerable<TestedRow> judged = rows.Score(rows.Model, test).Chunk(rows.Model.Schema.OutputCount).Zip(test, Judge);
        return new SiteTest(own.Site, [.. judged, .. Enumerable.Repeat(new TestedRow(UnknownClass, 0), unknown)]);
    }
}

/// <param name="Class">The row's true class; null for a regression.</param>
/// <param name="Score">1 for the right class and otherwise 0, or the squared error.</param>
internal readonly record struct TestedRow(string? Class, double Score);
