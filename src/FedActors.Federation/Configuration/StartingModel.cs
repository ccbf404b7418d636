namespace FedActors.Federation.Configuration;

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

        (Sha256Digest digest, card) = Read(file =>
            (new SafetensorsFile(file, Path).Digest(), ModelCard.Read(SafetensorsReader.ReadNotes(file, Path), Path)));
        return this with { Digest = digest };
    }

    /// <summary>The tensors, from the file's header.</summary>
    /// <exception cref="MalformedInputException">The file is not there any more.</exception>
    public ModelShape Shape() => Read(file => new SafetensorsFile(file, Path).Shape);

    /// <summary>The weights as they are, where nothing else says what the model is like.</summary>
    /// <exception cref="MalformedInputException">The file is not there any more.</exception>
    public ModelVector Open() => Read(file => SafetensorsReader.ReadModel(file, Path));

    /// <summary>The weights in the run's own order.</summary>
    /// <exception cref="MalformedInputException">They are those of another model; the message names the tensor.</exception>
    public ModelVector Open(ModelShape shape)
    {
        if (Stored is null && Name.StartsWith(DigestMark, StringComparison.Ordinal))
        {
            throw new MalformedInputException($"model.from = {Name}", "these weights are not in the store any more. Name their file.");
        }

        return Read(file => Arranged(new SafetensorsFile(file, Path), shape));
    }

    private ModelVector Arranged(SafetensorsFile weights, ModelShape shape)
    {
        if (Digest is { } known && weights.Digest() is var found && found != known)
        {
            throw new MalformedInputException(Path, $"the file has changed since the run was configured: it has the weights {found.Short}, and had {known.Short}. Start again.");
        }

        var model = new ModelVector(shape);
        foreach (TensorShape wanted in shape.Tensors)
        {
            TensorShape? there = weights.Shape.Find(wanted.Name);
            if (there is null || !there.Dimensions.SequenceEqual(wanted.Dimensions))
            {
                throw new MalformedInputException(Path,
                    $"the run's model has {wanted.Name}[{string.Join(", ", wanted.Dimensions)}]; the file has {(there is null ? $"no {wanted.Name}" : $"{there.Name}[{string.Join(", ", there.Dimensions)}]")}. "
                    + "Weights fit a model of the same section model, the same columns and the same classes.");
            }

            weights.Read(there.Offset, model[wanted]);
        }

        return model;
    }

    private T Read<T>(Func<Stream, T> read)
    {
        using FileStream file = OpenFile();
        return read(file);
    }

    /// <exception cref="MalformedInputException">The file is not there any more.</exception>
    public FileStream OpenFile()
    {
        if (Stored is null && Name.StartsWith(DigestMark, StringComparison.Ordinal))
        {
            throw new MalformedInputException(
                $"model.from = {Name}", "only the weights tell what this model is like, and their file is not named. Name it.");
        }

        try
        {
            return File.OpenRead(Path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException("model.from", $"{Path} cannot be read{(File.Exists(Path) ? "" : ": there is no such file")}. Name a safetensors file, relative to the configuration that names it.");
        }
    }
}
