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
    public static PrivateModelFile? Of(StudyResult result, IReadOnlyList<string>? missingWords = null)
    {
        if (result.Analyses is not [{ Kind: StudyPlan.PrivateModelKind, Model: { } json }])
        {
            return null;
        }

        using var file = new MemoryStream(json.GetBytesFromBase64());
        var card = ModelCard.Read(SafetensorsReader.ReadNotes(file, Source), Source);
        return new PrivateModelFile(SafetensorsReader.ReadModel(file, Source), card with
        {
            Schema = card.Schema! with { MissingWords = missingWords ?? [] },
            Privacy = result.Study.DescribePrivacy(),
            Partial = result.Partial?.DescribeProgress(),
        });
    }

    public byte[] ToBytes() => SafetensorsWriter.ToArray(Tensors, Card.ToNotes());
}
