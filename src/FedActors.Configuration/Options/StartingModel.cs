namespace FedActors.Configuration.Options;

/// <summary>The weights that a run begins with instead of drawn ones. What they are counts, not where they lie: the run's identity has their digest.</summary>
/// <param name="Name">The file as the configuration names it, or <c>sha256:</c> and the digest of weights that are in the store already.</param>
internal sealed record StartingModel(string Name, string BaseDirectory = "")
{
    private const string DigestMark = "sha256:";

    /// <summary>The digest of the weights; null until the file has been read, which nodes never do.</summary>
    public Sha256Digest? Digest { get; private init; } = Name.StartsWith(DigestMark, StringComparison.Ordinal) ? Sha256Digest.Parse(Name[DigestMark.Length..]) : null;

    /// <summary>Where a store has them; null where only the configuration's file does.</summary>
    private string? Stored { get; init; }

    public string Path => Stored ?? System.IO.Path.GetFullPath(System.IO.Path.Combine(BaseDirectory, Name));

    /// <summary>The same weights in a store, where it has them.</summary>
    /// <param name="find">The store's file with that digest; null where there is none.</param>
    public StartingModel In(Func<Sha256Digest, string?> find) => Digest is { } known ? this with { Stored = find(known) } : this;

    /// <summary>How a stored configuration names it: the same wherever the file lies.</summary>
    public override string ToString() => Digest is { } known ? $"{DigestMark}{known}" : Name;

    /// <summary>Reads the file to learn its digest and what it says of its columns.</summary>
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
    /// <exception cref="MalformedInputException">The file is not there any more.</exception>
    public WeightsFile Open()
    {
        if (Stored is null && Name.StartsWith(DigestMark, StringComparison.Ordinal))
        {
            throw new MalformedInputException($"model.from = {Name}", "these weights are not in the store any more. Name their file.");
        }

        try
        {
            return new WeightsFile(Path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException("model.from", $"{Path} cannot be read{(File.Exists(Path) ? "" : ": there is no such file")}. Name a safetensors file, relative to the configuration that names it.");
        }
    }

    /// <summary>Opens the file and checks that it has the weights that the run was configured with.</summary>
    /// <exception cref="MalformedInputException">It has others.</exception>
    public WeightsFile OpenUnchanged()
    {
        WeightsFile file = Open();
        return Digest is not { } known || file.Stored.Digest() == known ? file : throw new MalformedInputException(
            Path, $"the file has changed since the run was configured: it has the weights {file.Stored.Digest().Short}, and had {known.Short}. Start again.");
    }

    /// <summary>The weights in the run's own order.</summary>
    /// <exception cref="MalformedInputException">They are those of another model; the message names the tensor.</exception>
    public ModelVector Open(ModelShape shape) => OpenUnchanged().Read(shape);
}
