using FedActors.Analyses.SavedModels.TreeFiles;
using FedActors.Core.Vectors;
using FedActors.Learning.Models;

namespace FedActors.Analyses.Fitters.PrivateModels;

/// <summary>A private model as the file of an ordinary linear model, network or CNN, with its guarantee on the card.</summary>
internal sealed record PrivateModelFile(ModelVector Tensors, ModelCard Card) : IStudyModelFile
{
    private const string Source = "the run's model";

    public Sha256Digest Digest => ModelFile.Digest(Tensors);

    /// <summary>Returns the form in which a result holds the model.</summary>
    public static JsonElement ToJson((ModelVector Tensors, ModelCard Card) model) => JsonSerializer.SerializeToElement(
        Convert.ToBase64String(new PrivateModelFile(model.Tensors, model.Card).ToBytes()),
        PrivateMethods.NoisyJson.Default.String);

    /// <summary>Returns null if the run has trained no private model.</summary>
    public static PrivateModelFile? Of(StudyResult result)
    {
        if (result.Analyses is not [{ Kind: StudyPlan.PrivateModelKind, Model: { } json }])
        {
            return null;
        }

        (ModelVector tensors, ModelCard card) = Read(json);
        return new PrivateModelFile(tensors, card with
        {
            Schema = card.Schema! with { MissingWords = result.Study.MissingWords ?? [] },
            Privacy = result.Study.DescribePrivacy(),
            Split = result.Study.Split,
            Partial = result.Partial?.DescribeProgress(),
        });
    }

    /// <summary>Reads the output of <see cref="ToJson"/>.</summary>
    public static PrivateModelFile Read(JsonElement json)
    {
        using var file = new MemoryStream(json.GetBytesFromBase64());
        var card = ModelCard.Read(SafetensorsReader.ReadNotes(file, Source), Source);
        return new(SafetensorsReader.ReadModel(file, Source), card);
    }

    /// <summary>Returns a function from a row to its margins.</summary>
    /// <param name="study">A study of the columns from <see cref="TableInputs.ListColumns"/>.</param>
    public Func<double[], double[]> CreatePredictor(Study study)
    {
        var trained = TrainedModel.Of(Tensors, Card, Source);
        var inputs = new TableInputs(study, study.Columns[0]);
        var layers = new RowGradient(trained.Spec, [.. trained.Parameters.Values]);
        ((double mean, double deviation), IReadOnlyList<SchemaColumn> columns) = (trained.OutputScale, Card.Schema!.Columns);
        var scaling = new InputScaling(
            [mean, .. columns.Select(column => column.Mean)], [deviation, .. columns.Select(column => column.Deviation)]);
        return row =>
        {
            inputs.Write(row, scaling, layers.Inputs);
            double[] margins = layers.Predict();
            return trained.IsClassifier ? margins : trained.Link.Apply([mean + (deviation * margins[0])]);
        };
    }

    public byte[] ToBytes() => SafetensorsWriter.ToArray(Tensors, Card.ToNotes());
}
