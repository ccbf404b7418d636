using System.Text.Json.Nodes;
using FedActors.Computations;
using FedActors.Computations.Agreement;
using FedActors.Computations.Statistics;
using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Data.Schemas;
using FedActors.Data.Tables.Options;
using FedActors.Data.Tables.Scanning;

namespace FedActors.Federation.Tests.Agreement;

/// <summary>Runs schema agreement with the label y, and records what each site sent.</summary>
internal sealed class AgreedColumns
{
    public AgreedColumns(IReadOnlyList<TableProfile> sites, int cellMin, bool isMasked, Schema? written = null)
    {
        Tables = [.. sites.Select(site => SiteTable.Of(site, new TableOptions { Label = "y" }, cellMin))];
        Draft = new SchemaMerge([.. Tables.Select((table, i) => ($"site-{i}", table))], written).Run();
        var layout = new ColumnLayout(Draft);
        float[] sums = new float[layout.Length];
        for (int round = 1; round <= ColumnLayout.Rounds; round++)
        {
            float[] next = [.. sums];
            foreach (TableProfile site in sites.Where((_, i) => Tables[i].GivesSums))
            {
                float[] update = new float[layout.Length];
                AddingTrainer trainer = SumsRun.PartOf(layout, new ColumnSums(layout, site, cellMin, isMasked), Parts.Add);
                Assert.IsType<TrainingOutcome.Trained>(trainer.Train(
                    new TrainingTask(1, new RoundNumber(round), new ClientId(0), new LocalTraining()), sums, update, TestContext.Current.CancellationToken));
                System.Numerics.Tensors.TensorPrimitives.Subtract(next, update, next);
            }

            sums = next;
        }

        Statistics = FederationStatistics.Of(layout, sums, cellMin);
    }

    public SiteTable[] Tables { get; }

    public SchemaDraft Draft { get; }

    /// <summary>Each site's contribution to each round, in readable form.</summary>
    public List<JsonObject> Parts { get; } = [];

    public FederationStatistics Statistics { get; }

    public Schema Schema => Statistics.Complete(Draft.Schema);

    public ColumnStatistics this[string name] => Statistics.Columns.Single(column => column.Name == name);
}
