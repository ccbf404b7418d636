using FedActors.Configuration.Options;
using FedActors.Configuration.Sections;
using FedActors.Core;
using FedActors.Core.Protocol;
using FedActors.Core.Safetensors;
using FedActors.Core.Vectors;
using FedActors.Data.Schemas;
using FedActors.Federation.Tasks;
using FedActors.Learning.Models;
using FedActors.Learning.Tables;

namespace FedActors.Federation.Tests.Tasks;

public sealed class StartingModelTests : IDisposable
{
    private const string Blobs = "data { source = blobs, centres = 10, blobs { features = 5, classes = 3 } }";

    private readonly string _directory = Directory.CreateTempSubdirectory("fedactors-from-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void A_run_begins_with_the_weights_of_a_file()
    {
        ModelVector weights = Keep("w.safetensors", ModelSpec.SoftmaxRegression(5, 3, Initialisation.PyTorch), null);

        FederatedTask task = FederatedTask.Create(Texts.Options($"{From("w.safetensors")}, {Blobs}"));

        Assert.Equal(weights.Values, task.InitialModel.Values);
    }

    [Fact]
    public void A_node_does_not_need_the_file()
    {
        FederationOptions run = Texts.Options(Blobs);

        FederatedTask node = FederatedTask.Create(run with { Model = run.Model with { From = new StartingModel("of-the-seed.safetensors") } });

        Assert.Equal("layers.0.weight[3x5], layers.0.bias[3]", node.Shape.ToString());
    }

    [Fact]
    public void The_identity_of_a_run_has_the_contents_of_the_file_and_not_its_place()
    {
        ModelSpec spec = ModelSpec.SoftmaxRegression(5, 3, Initialisation.PyTorch);
        Keep("a.safetensors", spec, null);
        Keep("b.safetensors", spec, null);
        Keep("c.safetensors", spec, null, seed: 9);
        FederationOptions run = Texts.Options($"{From("a.safetensors")}, {Blobs}");

        Assert.Equal(run.Configuration, Texts.Options($"{From("b.safetensors")}, {Blobs}").Configuration);
        Assert.NotEqual(run.Configuration, Texts.Options($"{From("c.safetensors")}, {Blobs}").Configuration);
        Assert.NotEqual(run.Configuration, Texts.Options(Blobs).Configuration);

        File.Delete(Path.Combine(_directory, "a.safetensors"));
        Assert.Equal(run.Configuration, Texts.Options(EffectiveConfiguration.Json(run)).Configuration);
    }

    [Fact]
    public void Tables_are_read_as_the_weights_have_learnt_them()
    {
        var schema = new Schema
        {
            Columns = [new SchemaColumn("age", ColumnKind.Number) { Mean = 50, Deviation = 10 }], Label = new SchemaLabel("ill") { Classes = ["no", "yes"] },
        };
        Keep("w.safetensors", ModelSpec.SoftmaxRegression(1, 2), schema);

        FederationOptions seed = Texts.Options($"{From("w.safetensors")}, data.source = declared");

        Assert.Equal(SchemaJson.Write(schema), SchemaJson.Write(seed.Data.Schema!));
        Assert.Equal("layers.0.weight[2x1], layers.0.bias[2]", SeedTask.Create(seed).Shape.ToString());
    }

    [Fact]
    public void Weights_of_another_model_are_refused_by_the_name_of_the_tensor()
    {
        Keep("w.safetensors", ModelSpec.SoftmaxRegression(4, 3), null);

        var refused = Assert.Throws<MalformedInputException>(() => FederatedTask.Create(Texts.Options($"{From("w.safetensors")}, {Blobs}")));
        Assert.Contains("the run's model has layers.0.weight[3, 5]; the file has layers.0.weight[3, 4]", refused.Message, StringComparison.Ordinal);

        refused = Assert.Throws<MalformedInputException>(() => Texts.Options($"{From("none.safetensors")}, {Blobs}"));
        Assert.Contains("the file does not exist", refused.Message, StringComparison.Ordinal);
    }

    private string From(string file) => $"model.from = \"{Path.Combine(_directory, file)}\"";

    private ModelVector Keep(string file, ModelSpec spec, Schema? schema, ulong seed = 5)
    {
        ModelVector weights = spec.Initialise(seed);
        File.WriteAllBytes(Path.Combine(_directory, file), SafetensorsWriter.ToArray(weights, new ModelCard { Schema = schema }.ToNotes()));
        return weights;
    }
}
