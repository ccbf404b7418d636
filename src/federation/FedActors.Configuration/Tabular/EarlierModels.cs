using FedActors.Analyses.SavedModels.Inference;
using FedActors.Analyses.SavedModels.Rescoring;
using FedActors.Analyses.SavedModels.TreeFiles;

namespace FedActors.Configuration.Tabular;

/// <summary>
/// The model in <c>model.from</c> that a study continues or scores. It is stored as a JSON blob, because the store's usual model
/// format omits the column names.
/// </summary>
internal static class EarlierModels
{
    /// <summary>Reads the model file to obtain the digest of the blob that stores it.</summary>
    /// <exception cref="MalformedInputException">The file is missing or does not contain boosted trees.</exception>
    public static StartingModel Identify(StartingModel from, bool isScored = false) =>
        from.Digest is null ? from.With(BlobOf(from, isScored).Digest()) : from;

    /// <summary>
    /// Returns the name by which sites identify the model. The name differs from the blob's digest, because sites could use
    /// that digest to download the statistics of the tree nodes.
    /// </summary>
    public static string PublicNameOf(StartingModel from) => Sha256Digest.Of(Encoding.UTF8.GetBytes($"{from}")).Short;

    /// <inheritdoc cref="Identify"/>
    public static TensorFile BlobOf(StartingModel from, bool isScored = false) =>
        TensorFile.Of(QueryBlob.Pack(JsonOf(from, isScored)));

    /// <summary>
    /// Creates the seed node's part of a study (an analysis run), including any previously trained trees that training
    /// continues from.
    /// </summary>
    /// <exception cref="MalformedInputException">
    /// The previously trained model cannot be read, or the settings do not match the columns.
    /// </exception>
    /// <param name="checkpoint">A checkpoint of the run. It contains the earlier trees, so their file is not needed.</param>
    public static StudySource SourceFor(this StudyOptions options, Study study, byte[]? checkpoint = null)
    {
        var split = RunSplit.ForStudy(options, study);
        study = study.AddFindings(split.FindSeenRows()) with { Derived = options.Data.Request.Derive, Split = split.Recorded };
        if (options.Model.From is not { } from)
        {
            return new StudySource(options.Plan, options.Methods, study);
        }

        (StudyPlan plan, bool isScored) = (options.Plan, options is ScoringOptions);
        byte[][] pages = checkpoint is null ? [JsonOf(from, isScored)] : StudySource.PagesOf(checkpoint);
        byte[] json = Array.Find(pages, page => ModelFile.Digest(QueryBlob.Pack(page)) == from.Digest)
            ?? throw new MalformedInputException(
                from.Path, "the file has changed since the run was configured. Start the run again.");
        if (!isScored)
        {
            return new StudySource(plan.With("from", PageStore.KeyOf(json)), options.Methods, study, json);
        }

        var model = ScoredModel.FromBytes(json);
        return new StudySource(plan, options.Methods, study with { Columns = model.Columns, Label = model.Label }, json);
    }

    /// <summary>Returns the model in the form that a study uses.</summary>
    public static byte[] JsonOf(StartingModel from, bool isScored)
    {
        WeightsFile file = from.Open();
        if (from.IsStored)
        {
            return QueryBlob.Unpack(file.Read(ModelShape.Flat(file.Stored.Tensors[0].Dimensions[0])));
        }

        SavedModel? saved = isScored ? SavedModel.Open(from.Path) : null;
        if (saved is not null && (ScoredModel.Read(saved) ?? ScoredModel.ReadPrivateLayers(saved)) is { } scored)
        {
            return scored.ToBytes();
        }

        return TreeModelFile.Open(from.Path) is { } trees ? Encoding.UTF8.GetBytes(trees.Model.ToJson().GetRawText())
            : throw new MalformedInputException("model.from",
                $"{from.Path} does not contain boosted trees. Specify the model.safetensors file of an earlier run with "
                + "model.kind = trees.");
    }
}
