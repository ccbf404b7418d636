using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Data.Schemas;
using FedActors.Learning.Datasets;
using FedActors.Learning.Kernels;
using FedActors.Learning.Models;
using FedActors.Learning.Predictions;
using FedActors.Learning.Tables;
using FedActors.Learning.Tabular;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>A level that was scarce when the sites counted can be frequent at a site that joins later.</summary>
public sealed class ScarceLevelTests : IDisposable
{
    private static readonly Schema Schema = new()
    {
        Label = new("y"),
        Columns =
        [
            new("x", ColumnKind.Number) { Deviation = 2 },
            new("job", ColumnKind.Category) { Categories = ["chaplain", "clerk", "nurse"], FillCategory = "nurse" },
        ],
        Scarce = new(PeopleMin: 5, [new("job", "chaplain")]),
    };

    private readonly string _directory = Directory.CreateTempSubdirectory("fedactors-scarce-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData(1, 4, "nurse"), InlineData(2, 5, "chaplain"), InlineData(3, 30, "chaplain")]
    public void A_saved_model_predicts_what_a_site_has_trained(ulong seed, int chaplains, string trainedAs)
    {
        var spec = ModelSpec.Mlp([Schema.FeatureCount, 6, 1], Activation.Relu, Loss.MeanSquaredError);
        var model = new TrainedModel(spec, spec.Initialise(seed), new ModelCard { Schema = Schema });
        float[] plain = [0.5f, .. Schema.Columns[1].Categories.Select(job => job == trainedAs ? 1 : 0)];

        ExampleSet rows = ReadChaplains(chaplains);

        Assert.Equal(Score(model.ResolveScarceLevels(), plain), Score(model, rows.Features[..plain.Length]), tolerance: 1e-6);
        Assert.Equal(trainedAs == "chaplain" ? 1 : 0, rows.Features[1]);
    }

    private static double Score(TrainedModel model, ReadOnlySpan<float> features)
    {
        using var scorer = new Scorer(model);
        return scorer.ComputeMargins(features)[0];
    }

    private ExampleSet ReadChaplains(int count)
    {
        string path = Path.Combine(_directory, "rows.csv");
        File.WriteAllLines(path, ["x,job,y", .. Enumerable.Range(0, count).Select(row => $"1,chaplain,{row}.5")]);
        FederationOptions site = TabularSettings.Reader.ReadText(
            "model.kind = mlp, data { source = csv, centres = 1, label = y, regression = true, test-share = 0 }\n"
            + $"data.csv.file = \"{path.Replace('\\', '/')}\"", "run.conf");
        return new TableSource().Load(site with { Data = site.Data with { AgreedSchema = Schema } }, null).Train[0];
    }
}
