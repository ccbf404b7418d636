using FedActors.Core;
using FedActors.Core.Protocol;
using FedActors.Core.Safetensors;
using FedActors.Core.Vectors;
using FedActors.Data.Schemas;
using FedActors.Learning.Models;
using FedActors.Learning.Predictions;
using FedActors.Learning.Tables;
using FedActors.Learning.Tests.Datasets;

namespace FedActors.Learning.Tests.Predictions;

public sealed class TrainedModelTests : IDisposable
{
    private static readonly Schema Blood = new()
    {
        Columns = [new SchemaColumn("crp", ColumnKind.Number) { Mean = 3, Deviation = 2, FillNumber = 3 }, new SchemaColumn("age", ColumnKind.Number)],
        Label = new SchemaLabel("ill") { Classes = ["no", "yes", "\"perhaps\""] },
    };

    private readonly TemporaryDirectory _directory = new();

    private string ModelPath => Path.Combine(_directory.Path, "model.safetensors");

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_file_keeps_all_that_is_needed_to_predict_and_the_digest_of_its_tensors()
    {
        ModelSpec spec = ModelSpec.Mlp([2, 8, 4, 3], Activation.Tanh, Loss.CrossEntropy, normalisation: Normalisation.Group, groups: 2);
        ModelVector parameters = spec.Initialise(5);
        File.WriteAllBytes(ModelPath, SafetensorsWriter.ToArray(parameters));

        new ModelCard { RunId = "ward", Round = 7, Architecture = ModelArchitecture.Of(spec), Schema = Blood }.CopyTo(ModelPath, ModelPath);
        TrainedModel model = TrainedModel.Open(ModelPath);

        Assert.Equal(ModelFile.Digest(parameters), model.Digest);
        Assert.Equal(parameters.Values, model.Parameters.Values);
        Assert.Equal(("ward", 7, Activation.Tanh, Normalisation.Group, 2), (model.Card.RunId, model.Card.Round, model.Spec.Activation, model.Spec.Normalisation, model.Spec.Groups));
        Assert.Equal(SchemaJson.Write(Blood), SchemaJson.Write(model.Card.Schema!));
        Assert.Equal(model.Card.ToJson(), ModelCard.ReadJson(model.Card.ToJson(), "itself").ToJson());
    }

    [Fact]
    public void A_file_without_notes_is_used_where_its_tensors_say_enough()
    {
        File.WriteAllBytes(ModelPath, SafetensorsWriter.ToArray(ModelSpec.SoftmaxRegression(2, 3).Initialise(1)));

        Assert.True(TrainedModel.Open(ModelPath, new ModelCard { Schema = Blood }).IsClassifier);

        File.WriteAllBytes(ModelPath, SafetensorsWriter.ToArray(ModelSpec.Mlp([2, 4, 3], Activation.Relu, Loss.CrossEntropy).Initialise(1)));
        Assert.Contains("does not record their activation function", Refusal(new ModelCard { Schema = Blood }), StringComparison.Ordinal);
    }

    [Fact]
    public void A_schema_of_other_columns_or_classes_is_refused()
    {
        File.WriteAllBytes(ModelPath, SafetensorsWriter.ToArray(ModelSpec.SoftmaxRegression(3, 3).Initialise(1)));
        Assert.Contains("takes 3 features; its schema has 2", Refusal(new ModelCard { Schema = Blood }), StringComparison.Ordinal);

        File.WriteAllBytes(ModelPath, SafetensorsWriter.ToArray(ModelSpec.SoftmaxRegression(2, 4).Initialise(1)));
        Assert.Contains("has 4 classes; its schema has 3", Refusal(new ModelCard { Schema = Blood }), StringComparison.Ordinal);
    }

    [Fact]
    public void Tensors_of_another_kind_of_model_are_named()
    {
        File.WriteAllBytes(ModelPath, SafetensorsWriter.ToArray(new ModelVector(ModelShape.Of(("conv1.weight", [2, 2, 3, 3])))));
        Assert.Contains("It has conv1.weight", Refusal(null), StringComparison.Ordinal);
    }

    private string Refusal(ModelCard? other) => Assert.Throws<MalformedInputException>(() => TrainedModel.Open(ModelPath, other)).Message;
}
