using System.Numerics.Tensors;

namespace FedActors.Learning.Models;

/// <summary>
/// A file of initial weights, written by any FedActors release or by Hugging Face libraries. The whole file is never loaded
/// into memory at once.
/// </summary>
internal sealed class WeightsFile
{
    private readonly Dictionary<string, StoredTensor> _named;

    /// <exception cref="MalformedInputException">The file is not a safetensors file.</exception>
    public WeightsFile(string path)
        : this(TensorFile.Open(path), path)
    {
    }

    /// <param name="path">The file's name in messages.</param>
    public WeightsFile(TensorFile file, string path)
    {
        (Path, Notes, Roles) = (path, file.Notes!, TensorRoles.Read(file.Notes, path));
        HashSet<string> kept = [.. Roles?.Kept.SelectMany(NamesOf) ?? []];
        IEnumerable<StoredTensor> filled = file.Tensors.Select(tensor => kept.Contains(tensor.Name) ? tensor.Exact : tensor);
        Stored = new TensorFile(
            [.. filled.UnionBy(Roles?.ListEmpty() ?? [], tensor => tensor.Name)], TensorRoles.NoteOf(file.Notes));
        _named = Stored.Tensors.ToDictionary(tensor => tensor.Name, StringComparer.Ordinal);
    }

    public string Path { get; }

    public IReadOnlyDictionary<string, string> Notes { get; }

    /// <summary>
    /// The tensors' roles; null if the file does not record them, in which case running statistics are recognised by their
    /// names.
    /// </summary>
    public TensorRoles? Roles { get; }

    /// <summary>The tensors and their roles, as saved in the store and included in the run identity.</summary>
    public TensorFile Stored { get; }

    /// <summary>The tensors that can be exchanged, without duplicates of tied tensors.</summary>
    private IReadOnlyList<StoredTensor> Floats => field ??= [.. Stored.Tensors.Where(
        tensor => tensor is { IsFloat: true, Form.ByteLength: > 0 }
        && NamesOf(tensor.Name).First(_named.ContainsKey) == tensor.Name
        && !(Roles?.Kept.Contains(tensor.Name) ?? HasInfinity(tensor)))];

    /// <summary>The integer and boolean tensors that are exchanged.</summary>
    private IEnumerable<StoredTensor> Agreed => Stored.Tensors.Where(tensor => Roles?.Agreed?.ContainsKey(tensor.Name) == true);

    /// <summary>Returns the tensor with one of the given names, or null.</summary>
    /// <exception cref="MalformedInputException">The tensor in the file does not have the requested dimensions.</exception>
    public StoredTensor? Find(IEnumerable<string> names, IReadOnlyList<int> dimensions)
    {
        StoredTensor? found = Find(names);
        return found is null || found.Dimensions.SequenceEqual(dimensions) ? found
            : throw Misfit(names.First(), dimensions, $"{found.Name}[{string.Join(", ", found.Form.Shape)}]");
    }

    /// <summary>Returns the tensor with one of the given names, whatever its dimensions, or null.</summary>
    public StoredTensor? Find(IEnumerable<string> names) =>
        names.SelectMany(NamesOf).Select(_named.GetValueOrDefault).FirstOrDefault(tensor => tensor is not null);

    /// <summary>Returns the names of the floating-point tensors that have none of the given names.</summary>
    public string[] ListOthers(IEnumerable<string> names) =>
        [.. Stored.Tensors.Where(tensor => tensor is { IsFloat: true, Form.ByteLength: > 0 }).Select(tensor => tensor.Name)
            .Except(names.SelectMany(NamesOf))];

    /// <summary>Reads the tensors of a model, in the order that the model's shape defines.</summary>
    /// <param name="namesOf">Returns all names of a tensor; null if each tensor has only one.</param>
    /// <exception cref="MalformedInputException">The file belongs to a different model. The message names the tensor.</exception>
    public ModelVector Read(ModelShape shape, Func<string, IEnumerable<string>>? namesOf = null)
    {
        var model = new ModelVector(shape, LargeVectors.AllocateUninitialized(shape.Dimension));
        Overwrite(model, shape.Tensors, namesOf);
        return model;
    }

    /// <summary>Reads some of a model's tensors, and leaves the others as they are.</summary>
    /// <inheritdoc cref="Read"/>
    public void Overwrite(ModelVector model, IEnumerable<TensorShape> tensors, Func<string, IEnumerable<string>>? namesOf)
    {
        foreach (TensorShape wanted in tensors)
        {
            StoredTensor found = Find(namesOf?.Invoke(wanted.Name) ?? [wanted.Name], wanted.Dimensions)
                ?? throw Lacks(wanted.Name, wanted.Dimensions);
            if (Roles?.Agreed?.ContainsKey(wanted.Name) == true && IntegerTensor.IsInteger(found.Form.Dtype.Text()))
            {
                IntegerTensor.Read(found).CopyTo(model[wanted]);
                continue;
            }

            (found.IsFloat ? found : throw Misfit(wanted.Name, wanted.Dimensions, $"it as {found.Form.Dtype.Text()}"))
                .CopyTo(model.Memory.Slice(wanted.Offset, wanted.Length));
        }
    }

    /// <summary>Returns the shape of the exchanged tensors, for a run whose model is known only from this file.</summary>
    /// <param name="patterns">The patterns of <c>training.parameters</c>; empty for all tensors that are not frozen.</param>
    /// <exception cref="MalformedInputException">No tensor is selected, or a pattern matches none.</exception>
    public ModelShape Travelling(IReadOnlyList<string> patterns)
    {
        if (TensorPatterns.FlawOf(patterns, [.. Floats.Concat(Agreed).SelectMany(tensor => NamesOf(tensor.Name))]) is { } flaw)
        {
            throw new MalformedInputException("training.parameters", $"{flaw}.");
        }

        StoredTensor[] usual = [.. Floats.Where(tensor => Roles?.Frozen.Contains(tensor.Name) != true)];
        StoredTensor[] chosen = patterns.Count == 0
            ? usual : [.. Floats.Where(tensor => TensorPatterns.FitAny(patterns, NamesOf(tensor.Name)))];
        if (chosen.Length == 0 || (Roles is { OmitsBase: true } && !chosen.SequenceEqual(usual)))
        {
            throw new MalformedInputException(
                Path,
                    $"{(chosen.Length == 0 ? "it has no trainable tensors" : "it was written for a different set of trained tensors")}. "
                    + "Write it with \"fedactors model first\" and the run's training.parameters.");
        }

        // A file lists its tensors by type, and a trainer by name.
        chosen = Agreed.Any() ? [.. chosen.Concat(Agreed).OrderBy(tensor => tensor.Name, StringComparer.Ordinal)] : chosen;
        try
        {
            return ModelShape.Of([.. chosen.Select(tensor => (tensor.Name, tensor.Dimensions))]).WithBuffers(IsBuffer);
        }
        catch (ArgumentException error)
        {
            throw new MalformedInputException(Path, error.Message);
        }
    }

    /// <summary>
    /// Returns the digest of the floating-point tensors that are not exchanged, or null if all of them are exchanged.
    /// </summary>
    public Sha256Digest? FrozenDigest(IEnumerable<string> travelling)
    {
        HashSet<string> names = [.. travelling.SelectMany(NamesOf)];
        StoredTensor[] rest = [.. Floats.Where(tensor => !names.Contains(tensor.Name))];
        return Roles is { OmitsBase: true, FrozenDigest: var noted } ? noted is null ? null : Sha256Digest.Parse(noted)
            : rest.Length == 0 ? null : new TensorFile(rest).Digest();
    }

    public MalformedInputException Lacks(string name, IReadOnlyList<int> dimensions) => Misfit(name, dimensions, $"no {name}");

    private static bool HasInfinity(StoredTensor tensor)
    {
        bool found = false;
        tensor.Write(bytes => found |= TensorPrimitives.IsInfinityAny(MemoryMarshal.Cast<byte, float>(bytes)));
        return found;
    }

    private bool IsBuffer(string name) => Roles is null
        ? ModelShape.IsRunningStatistic(name) : Roles.Buffers.Contains(name) || Roles.Agreed?.ContainsKey(name) == true;

    private IReadOnlyList<string> NamesOf(string name) => Roles?.NamesOf(name) ?? [name];

    private MalformedInputException Misfit(string name, IReadOnlyList<int> dimensions, string found) => new(Path,
        $"the run's model has {name}[{InvariantText.Join(", ", dimensions)}]; the file has {found}. "
        + "Use weights from a model with the "
        + "same model settings, columns and classes.");
}
