using FedActors.Analyses.TreeFiles;

namespace FedActors.Configuration.Options;

/// <summary>
/// The previously trained trees loaded from <c>model.from</c>. They are stored as a JSON blob, because the store's usual model
/// format omits the column names.
/// </summary>
internal static class EarlierTrees
{
    /// <summary>Reads the model file to obtain the digest of the blob that stores it.</summary>
    /// <exception cref="MalformedInputException">The file is missing or does not contain boosted trees.</exception>
    public static StartingModel Identify(StartingModel from) => from.Digest is null ? from.With(BlobOf(from).Digest()) : from;

    /// <summary>
    /// Returns the name by which sites identify the model. The name differs from the blob's digest, because sites could use
    /// that digest to download the statistics of the tree nodes.
    /// </summary>
    public static string PublicNameOf(StartingModel from) => Sha256Digest.Of(Encoding.UTF8.GetBytes($"{from}")).Short;

    /// <inheritdoc cref="Identify"/>
    public static TensorFile BlobOf(StartingModel from) => TensorFile.Of(QueryBlob.Pack(JsonOf(from)));

    /// <summary>
    /// Creates the seed node's part of a study (an analysis run), including any previously trained trees that training
    /// continues from.
    /// </summary>
    /// <exception cref="MalformedInputException">
    /// The previously trained model cannot be read, or the settings do not match the columns.
    /// </exception>
    /// <param name="checkpoint">A checkpoint of the run. It contains the earlier trees, so their file is not needed.</param>
    public static StudySource SourceFor(this FederationOptions options, Study study, byte[]? checkpoint = null)
    {
        var split = RunSplit.ForStudy(options, study);
        study = study.AddFindings(split.FindSeenRows()) with { Derived = options.Data.Request.Derive, Split = split.Recorded };
        if (options.Model.From is not { } from)
        {
            return new StudySource(options.Study!, options.Methods, study);
        }

        byte[][] pages = checkpoint is null ? [JsonOf(from)] : StudySource.PagesOf(checkpoint);
        return Array.Find(pages, page => ModelFile.Digest(QueryBlob.Pack(page)) == from.Digest) is { } json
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
                $"{from.Path} does not contain boosted trees. Specify the model.safetensors file of an earlier run with "
                + "model.kind = trees.");
    }
}
