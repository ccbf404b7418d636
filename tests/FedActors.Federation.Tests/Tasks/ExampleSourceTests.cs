using FedActors.Configuration.Options;
using FedActors.Core;
using FedActors.Data.Options;
using FedActors.Federation.Tasks;
using FedActors.Learning.Datasets;

namespace FedActors.Federation.Tests.Tasks;

public sealed class ExampleSourceTests
{
    private const string Table = "data { source = csv, centres = 1, csv { file = absent.csv, label = ill } }, run.cohort = 1";

    [Theory]
    [InlineData("data.source = synthetic")]
    [InlineData("data { source = blobs, centres = 10 }, partition.kind = dirichlet")]
    [InlineData("data.source = linear, model.kind = linear")]
    public void Generated_examples_give_the_same_task_without_the_tables_source(string settings)
    {
        FederationOptions run = Texts.Options(settings);

        FederatedTask usual = FederatedTask.Create(run), general = FederatedTask.Create(Install(run));

        Assert.Equal(usual.InitialModel.Values.ToArray(), general.InitialModel.Values.ToArray());
        Assert.Equal(usual.Inputs!.Examples.Train[1].Features.ToArray(), general.Inputs!.Examples.Train[1].Features.ToArray());
        Assert.Equal(usual.Shape, SeedTask.Create(Install(run)).Shape);
    }

    [Fact]
    public void A_source_that_is_not_installed_is_refused_by_name()
    {
        var error = Assert.Throws<MalformedInputException>(() => FederatedTask.Create(Install(Texts.Options(Table))));

        Assert.Contains("data.source = csv", error.Message, StringComparison.Ordinal);
        Assert.Contains("synthetic, linear, blobs, idx, pictures, text, declared, none.", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_installed_source_gives_the_sites_and_the_seed_node_the_shape_of_its_examples()
    {
        FederationOptions run = Install(Texts.Options(Table), new ThreeRows());

        FederatedTask task = FederatedTask.Create(run);

        Assert.Equal("layers.0.weight[3x2], layers.0.bias[3]", task.Shape.ToString());
        Assert.Equal(task.Shape, SeedTask.Create(run).Shape);
        Assert.Equal(["low", "middle", "high"], task.ClassNames);
    }

    private static FederationOptions Install(FederationOptions run, params IExampleSource[] sources) =>
        run with { Sources = sources };

    private sealed class ThreeRows : IExampleSource
    {
        public IReadOnlyList<DataSource> Kinds { get; } = [DataSource.Csv];

        public SiteExamples Load(FederationOptions run, string? dataDirectory)
        {
            var rows = ExampleSet.Classification([0, 0, 1, 1, 2, 2], 2, [0, 1, 2], 3);
            return new([rows], rows, [rows.Subset([])], ["low", "middle", "high"]);
        }
    }
}
