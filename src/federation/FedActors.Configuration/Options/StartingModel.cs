using FedActors.Analyses.SavedModels.Blended;

namespace FedActors.Configuration.Options;

/// <summary>
/// The weights that a run starts from instead of random weights. The run identity includes the digest of the weights, not the
/// file's path.
/// </summary>
/// <param name="Name">
/// The file's full path, or <c>sha256:</c> followed by the digest of weights that are already in the store.
/// </param>
internal sealed record StartingModel(string Name)
{
    private const string DigestMark = "sha256:";

    /// <summary>The digest of the weights; null until the file has been read. Nodes never read the file.</summary>
    public Sha256Digest? Digest { get; private init; } = Name.StartsWith(DigestMark, StringComparison.Ordinal) ? Sha256Digest.Parse(Name[DigestMark.Length..]) : null;

    /// <summary>The path of the weights in a store; null if they exist only in the configured file.</summary>
    private string? Stored { get; init; }

    public string Path => Stored ?? Name;

    /// <summary>Whether the name is a digest, in which case the weights are available only from a store.</summary>
    public bool IsStored => IsDigest(Name);

    public static bool IsDigest(string name) => name.StartsWith(DigestMark, StringComparison.Ordinal);

    public StartingModel With(Sha256Digest digest) => this with { Digest = digest };

    /// <summary>Returns a copy that reads the weights from a store, if the store has them.</summary>
    /// <param name="find">Returns the store's file with a given digest, or null.</param>
    public StartingModel In(Func<Sha256Digest, string?> find) => Digest is { } known ? this with { Stored = find(known) } : this;

    /// <summary>Returns the name used in stored configurations, which does not depend on the file's location.</summary>
    public override string ToString() => Digest is { } known ? $"{DigestMark}{known}" : Name;

    /// <summary>Reads the file to obtain its digest and model card.</summary>
    public StartingModel Identified(out ModelCard card)
    {
        card = new ModelCard();
        if (Digest is not null)
        {
            return this;
        }

        WeightsFile file = Open();
        card = ModelCard.Read(file.Notes, Path);
        return this with { Digest = file.Stored.Digest() };
    }

    /// <summary>Reads the file's header.</summary>
    /// <exception cref="MalformedInputException">The file no longer exists.</exception>
    public WeightsFile Open()
    {
        if (Stored is null && IsStored)
        {
            throw new MalformedInputException($"model.from = {Name}",
                "these weights are no longer in the store. Set model.from to the file that contains them.");
        }

        try
        {
            var file = new WeightsFile(Path);
            SiteModelFile.RefuseInRun(file.Notes, Path);
            return file;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException("model.from",
                $"{Path} cannot be read{(File.Exists(Path) ? "" : ": the file does not exist")}. Specify a safetensors file, "
                + "relative to the configuration file.");
        }
    }

    /// <summary>Opens the file and checks that it has the weights that the run was configured with.</summary>
    /// <exception cref="MalformedInputException">The file contains different weights.</exception>
    public WeightsFile OpenUnchanged()
    {
        WeightsFile file = Open();
        return Digest is not { } known || file.Stored.Digest() == known ? file : throw new MalformedInputException(
            Path,
                $"the file has changed since the run was configured: the digest of its weights is {file.Stored.Digest().Short}, "
                + $"but was {known.Short}. Start the run again.");
    }

    /// <summary>Reads the weights in the tensor order of <paramref name="shape"/>.</summary>
    /// <exception cref="MalformedInputException">
    /// The weights belong to a different model. The message names the tensor.
    /// </exception>
    public ModelVector Open(ModelShape shape) => OpenUnchanged().Read(shape);
}
