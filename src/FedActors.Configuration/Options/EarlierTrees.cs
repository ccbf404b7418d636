using FedActors.Analyses.TreeFiles;

namespace FedActors.Configuration.Options;

/// <summary>
/// The trees of <c>model.from</c>. A store keeps them as a blob with the model's JSON, because the stored form of a model file
/// omits the names of its columns.
/// </summary>
internal static class EarlierTrees
{
    /// <summary>Reads the file to obtain the digest of its blob.</summary>
    /// <exception cref="MalformedInputException">The file is missing or has another kind of model.</exception>
    public static StartingModel Identify(StartingModel from) => from.Digest is null ? from.With(BlobOf(from).Digest()) : from;

    /// <summary>
    /// Returns the name by which sites know the model. The blob's digest would let them download its node statistics.
    /// </summary>
    public static string PublicNameOf(StartingModel from) => Sha256Digest.Of(Encoding.UTF8.GetBytes($"{from}")).Short;

    /// <inheritdoc cref="Identify"/>
    public static TensorFile BlobOf(StartingModel from) => TensorFile.Of(QueryBlob.Pack(JsonOf(from)));

    /// <summary>Creates the seed node's half of a study, with the trees that it continues from, if any.</summary>
    /// <exception cref="MalformedInputException">
    /// The earlier model is unreadable, or the settings do not fit the columns.
    /// </exception>
    public static StudySource SourceFor(this FederationOptions options, Study study)
    {
        if (options.Model.From is not { } from)
        {
            return new StudySource(options.Study!, options.Methods, study);
        }

        byte[] json = JsonOf(from);
        return ModelFile.Digest(QueryBlob.Pack(json)) == from.Digest
            ? new StudySource(options.Study!.With("from", PageStore.KeyOf(json)), options.Methods, study, json)
            : throw new MalformedInputException(from.Path,
                "the file has changed since the run was configured. Start the run again.");
    }

    private static byte[] JsonOf(StartingModel from)
    {
        WeightsFile file = from.Open();
        return from.IsStored ? QueryBlob.Unpack(file.Read(ModelShape.Flat(file.Stored.Tensors[0].Dimensions[0])))
            : TreeModelFile.Open(from.Path) is { } trees ? Encoding.UTF8.GetBytes(trees.Model.ToJson().GetRawText())
            : throw new MalformedInputException("model.from",
                $"{from.Path} does not contain boosted trees. Name the model.safetensors of an earlier run with model.kind = "
                    + "trees.");
    }
}
