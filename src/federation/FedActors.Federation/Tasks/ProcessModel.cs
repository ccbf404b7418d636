using static FedActors.Learning.Processes.TrainerMessage;

namespace FedActors.Federation.Tasks;

/// <summary>
/// Splits a trainer's model into the parameter vector that is exchanged in each round and the remaining tensors, and
/// initialises both.
/// </summary>
/// <param name="Part">
/// The trainable part of the model. Null unless this process must hold the whole model on the trainer's behalf.
/// </param>
/// <param name="Rest">The remaining tensors; null if the vector is the whole model.</param>
internal sealed record ProcessModel(ModelVector First, ModelPart? Part, ModelRest? Rest)
{
    /// <summary>
    /// The maximum size, in values, of a frozen base model that is embedded in model files. A larger base model is referenced
    /// by its digest.
    /// </summary>
    private const long FiledValuesMax = 100_000_000;

    /// <summary>What <c>model.from</c> has not supplied, and what it has in vain, as sentences.</summary>
    public IReadOnlyList<string> Omissions { get; private init; } = [];

    /// <param name="trains">Whether the model will be trained. Otherwise the model file must have all of its tensors.</param>
    /// <exception cref="MalformedInputException">The settings or the model file do not match the trainer's model.</exception>
    public static ProcessModel Of(TrainerProcesses processes, ModelOptions model, bool trains)
    {
        TrainerTensors tensors = processes.Tensors;
        var own = new ModelVector(tensors.Shape, processes.TakeFirst());

        // A node does not compute the file's digest, and needs the file only for the tensors that are not exchanged.
        bool isStart = model.From?.Digest is not null;
        if (!tensors.HoldsRest)
        {
            (ModelVector whole, string[] omitted) = isStart && trains
                ? new PretrainedBase(model.From!.OpenUnchanged(), own).Load()
                : (FirstModel.FindGiven(model, tensors.Shape) ?? own, []);
            return SplitWhole(processes, model, whole) with { Omissions = omitted };
        }

        WeightsFile? file = model.From is { } from
            && (isStart || model.Trained.Count > 0 || (tensors.Rest.Any() && File.Exists(from.Path)))
            ? from.OpenUnchanged() : null;
        tensors.Patterns = model.Trained;
        HashSet<Tensor> settled = FindSettledStatistics(tensors, own, file);
        ModelShape shape = VectorOf(tensors, model.Trained, settled);
        shape = model.Layout is { } layout && CanFollow(tensors, layout, model.Trained)
            ? ShapeOf(tensors, layout.Tensors.Select(tensor => tensor.Name)) : shape;
        Tensor[] rest = [.. tensors.All.Except(shape.Tensors.Select(tensor => tensors.Find(tensor.Name)!))];
        Dictionary<Tensor, StoredTensor> given = file is null ? [] : Given(file, [.. rest.Union(tensors.Agreed)]);
        if (rest.Length > 0 || !shape.Equals(tensors.Shape) || model.Trained.Count > 0)
        {
            var part = new Part(
                [.. shape.Tensors.Select(tensor => tensor.Name)]) { File = file?.Path, Unfreezes = model.Trained.Count > 0 };
            own = new ModelVector(shape, processes.Arrange(shape, part));
        }

        if (isStart && file!.Roles is { OmitsBase: true, FrozenDigest: var wanted } && wanted != tensors.Arranged?.FrozenDigest)
        {
            throw new MalformedInputException(
                file.Path, "this script's base model is not the one that the saved model was trained on: "
                    + $"{tensors.Describe(isFrozen: true)} differ. Load the same base weights with the same data "
                    + "type, and train the same tensors.");
        }

        ModelRest? others = RestOf(processes, file, given, settled);
        if (!model.IsOfScript)
        {
            // A site may write its own model when its trainer is busy or has ended.
            others?.Fetch();
        }

        if (!isStart)
        {
            return new ProcessModel(own, null, others);
        }

        TensorShape[] floats = [.. shape.Tensors.Except(tensors.Integers)];
        if (!trains)
        {
            file!.Overwrite(own, floats, name => tensors.Find(name)!.Names);
            return new ProcessModel(own, null, others);
        }

        (ModelVector first, string[] omissions) = new PretrainedBase(file!, own)
        {
            NamesOf = name => tensors.Find(name)!.Names,
            Wanted = floats,
            OtherNames = rest.SelectMany(tensor => tensor.Names),
            HasFrozenBase = given.Count > 0,
            LastParameter = processes.Ready.LastParameter,
        }.Load();

        // A script usually loads its base itself, and its file is an adapter.
        bool lacksBase = given.Count == 0 && file!.Roles is not { OmitsBase: true } && (!model.IsOfScript || omissions is not []);
        IEnumerable<string> frozen = rest.Where(tensor => lacksBase && tensor.Role != Tensor.Kept).Select(tensor => tensor.Name);
        return new ProcessModel(first, null, others)
        {
            Omissions =
                [.. omissions, .. PretrainedBase.Describe("has no values for the frozen tensors, which keep their own", frozen)],
        };
    }

    /// <summary>
    /// Whether a trainer can take part in a run whose exchanged tensors differ from those that the trainer would select. The
    /// two sets differ if the initial model records no tensor roles: the seed node then also sends frozen tensors, and may
    /// refer to a tensor by an alias. It also sends no integers unless that model lists them.
    /// </summary>
    public static bool CanFollow(TrainerTensors tensors, ModelShape run, IReadOnlyList<string> patterns)
    {
        HashSet<Tensor?> sent = [.. run.Tensors.Select(tensor =>
            tensors.Find(tensor.Name) is { } found && found.Shape.SequenceEqual(tensor.Dimensions) ? found : null)];
        IEnumerable<Tensor?> trained = VectorOf(tensors, patterns, [.. tensors.All.Where(tensor => tensor.IsOfFrozenLayer)])
            .Tensors.Select(tensor => tensors.Find(tensor.Name)).Except(tensors.Agreed);
        sent.ExceptWith(tensors.Agreed);
        return !sent.Contains(null) && (patterns.Count > 0 ? sent.SetEquals(trained) : sent.IsSupersetOf(trained));
    }

    /// <summary>Splits the model of a trainer that does not keep the other tensors itself.</summary>
    private static ProcessModel SplitWhole(TrainerProcesses processes, ModelOptions model, ModelVector whole)
    {
        ModelPart? part = FirstModel.FindPart(model, whole);
        var roles = new TensorRoles { Buffers = [.. whole.Shape.Buffers.Select(buffer => buffer.Name)] };
        if (part is null)
        {
            return new ProcessModel(whole, null, roles.IsPlain ? null : new ModelRest(() => [], roles));
        }

        processes.Arrange(part.Shape, new Part([.. part.Shape.Tensors.Select(tensor => tensor.Name)]), whole);
        return new ProcessModel(part.First(), part, part.Rest(roles));
    }

    /// <summary>
    /// Returns the running statistics that belong to a pretrained frozen layer, and are frozen with it. Those that are still all
    /// 0 or 1 have never been estimated, so the sites must do that.
    /// </summary>
    private static HashSet<Tensor> FindSettledStatistics(TrainerTensors tensors, ModelVector own, WeightsFile? file)
    {
        bool IsEstimated(Tensor tensor)
        {
            float[] values = own[own.Shape.Find(tensor.Name)!].ToArray();
            if (file?.Find(tensor.Names, tensor.Shape) is { IsFloat: true } stored)
            {
                stored.CopyTo(values);
            }

            return values.Any(value => value is not (0 or 1));
        }

        return [.. tensors.All.Where(tensor => tensor.IsOfFrozenLayer && own.Shape.Find(tensor.Name) is not null)
            .GroupBy(tensor => tensor.Name[..(tensor.Name.LastIndexOf('.') + 1)])
            .Where(layer => layer.Any(IsEstimated)).SelectMany(layer => layer)];
    }

    /// <summary>Returns the shape of the exchanged vector according to the site's own settings.</summary>
    /// <param name="settled">The buffers that are frozen, unless the patterns select them.</param>
    private static ModelShape VectorOf(TrainerTensors tensors, IReadOnlyList<string> patterns, HashSet<Tensor> settled)
    {
        Tensor[] floats =
            [.. tensors.All.Where(tensor => tensor.Role != Tensor.Kept).OrderBy(tensor => tensor.Name, StringComparer.Ordinal)];
        Tensor[] chosen = [.. floats.Where(tensor => patterns.Count == 0
            ? tensor.Role != Tensor.Frozen && !settled.Contains(tensor) : TensorPatterns.FitAny(patterns, tensor.Names))];
        string? flaw = TensorPatterns.FlawOf(patterns, [.. floats.Concat(tensors.Agreed).SelectMany(tensor => tensor.Names)])
            ?? (chosen.Any(tensor => tensor.Role != Tensor.Buffer) ? null
                : patterns.Count == 0 ? "the model has no parameters to train. Set requires_grad on some parameters, or list "
                    + "them in this setting"
                : "training.parameters selects only tensors that cannot be trained: "
                    + string.Join(", ", chosen.Select(tensor => tensor.Name)));
        IEnumerable<string> names = chosen.Concat(tensors.Agreed).Select(tensor => tensor.Name).Order(StringComparer.Ordinal);
        return flaw is null ? ShapeOf(tensors, names) : throw new MalformedInputException("training.parameters", $"{flaw}.");
    }

    private static ModelShape ShapeOf(TrainerTensors tensors, IEnumerable<string> names) =>
        ModelShape.Of([.. names.Select(name => (name, tensors.Find(name)!.Shape.ToArray()))]).WithBuffers(name =>
            tensors.Find(name)!.Role == Tensor.Buffer || tensors.Agreed.Contains(tensors.Find(name)!));

    /// <summary>
    /// Reads the frozen tensors from a weights file. The file must contain all frozen tensors, unless it holds only an adapter
    /// and the script loads the base model.
    /// </summary>
    private static Dictionary<Tensor, StoredTensor> Given(WeightsFile file, Tensor[] rest)
    {
        (Tensor Own, StoredTensor? There)[] frozen =
            [.. rest.Select(tensor => (Own: tensor, There: file.Find(tensor.Names, tensor.Shape)))
            .Where(pair => pair.Own.Role != Tensor.Kept)];
        return file.Roles is not { OmitsBase: true } && frozen.Any(pair => pair is { There: not null, Own.AdapterName: null })
            && frozen.FirstOrDefault(pair => pair.There is null).Own is { } missing
            ? throw file.Lacks(missing.Name, missing.Shape)
            : frozen.Where(pair => pair.There is { IsFloat: true }).ToDictionary(pair => pair.Own, pair =>
                pair.There!.Named(pair.Own.Name));
    }

    private static ModelRest? RestOf(
        TrainerProcesses processes, WeightsFile? file, Dictionary<Tensor, StoredTensor> given, HashSet<Tensor> settled)
    {
        TrainerTensors tensors = processes.Tensors;
        Tensor[] rest = [.. tensors.Rest], held = [.. rest.Except(given.Keys)];
        bool omitsBase = held.Sum(tensor => tensor.Values) > FiledValuesMax;
        bool omitsKept = held.Where(tensor => tensor.Role == Tensor.Kept).Sum(tensor => tensor.Values) > FiledValuesMax;
        string[] saved = [.. held.Where(tensor => tensor.Role == Tensor.Kept
            ? !omitsKept : !omitsBase || tensor.AdapterName is not null).Select(tensor => tensor.Name)];
        string[] Named(string role) => [.. tensors.All.Where(tensor => tensor.Role == role).Select(tensor => tensor.Name)];
        var roles = new TensorRoles
        {
            Buffers = Named(Tensor.Buffer),
            Frozen = omitsBase
                ? [.. saved.Except(Named(Tensor.Kept)), .. given.Keys.Select(tensor => tensor.Name)]
                : [.. Named(Tensor.Frozen), .. tensors.All.Where(settled.Contains).Select(tensor => tensor.Name)],
            Kept = Named(Tensor.Kept),
            Agreed = tensors.Integers is [] ? null : tensors.Integers.Select(place => tensors.Find(place.Name)!)
                .ToDictionary(tensor => tensor.Name, tensor => new IntegerTensor(tensor.IntegerType!, tensor.IsAveraged)),
            Empty = tensors.Empty is [] ? null
                : tensors.Empty.ToDictionary(tensor => tensor.Name, tensor => tensor.Shape.ToArray()),
            Tied = [.. tensors.All.Where(tensor => tensor.Aliases is [_, ..]).Select(tensor =>
                (string[])[tensor.Name, .. tensor.Aliases!])],
            OmitsBase = omitsBase,
            FrozenDigest = omitsBase ? tensors.Arranged!.FrozenDigest : null,
            KeptDigest = tensors.Arranged?.KeptDigest,
            Adapter = processes.Ready.Adapter is not { } config ? null : new PeftAdapter(
                config,
                tensors.All.Where(tensor => tensor.AdapterName is not null).ToDictionary(tensor => tensor.Name, tensor =>
                    tensor.AdapterName!),
                [.. tensors.All.Except(rest).Where(tensor => tensor.AdapterName is null).Select(tensor => tensor.Name)]),
        };
        bool isGiven = given.Count > 0 && held.All(tensor => tensor.Role == Tensor.Kept);
        Lazy<Sha256Digest?> filed = new(() => isGiven
            ? file!.FrozenDigest(tensors.Shape.Tensors.SelectMany(tensor => tensors.Find(tensor.Name)!.Names)) : null);
        return rest.Length == 0 && roles.IsPlain
            ? null : new ModelRest(() => [.. given.Values, .. Saved(processes, saved)], roles)
        {
            FrozenDigests = Digests(),
        };

        IEnumerable<Sha256Digest> Digests()
        {
            if (tensors.Arranged?.FrozenDigest is { } own)
            {
                yield return Sha256Digest.Parse(own);
                yield return filed.Value ?? Sha256Digest.Parse(own);
            }
        }
    }

    /// <summary>
    /// Asks the trainer to write tensors to a temporary file. The file is then unlinked, and remains readable until its last
    /// reader closes it.
    /// </summary>
    private static IReadOnlyList<StoredTensor> Saved(TrainerProcesses processes, string[] names)
    {
        if (names.Length == 0)
        {
            return [];
        }

        string path = Path.GetTempFileName();
        try
        {
            processes.Save(new Part(names) { SaveTo = path });
            using FileStream head = File.OpenRead(path);
            var handle = File.OpenHandle(path, share: FileShare.Read | FileShare.Delete);
            TensorFile saved = TensorFile.Of(SafetensorsReader.ReadHeader(head, path), (position, bytes) =>
                Invariant.Require(RandomAccess.Read(handle, bytes, position) == bytes.Length));
            return [.. saved.Tensors.Select(
                tensor => processes.Tensors.Find(tensor.Name)?.Role == Tensor.Kept ? tensor.Exact : tensor)];
        }
        finally
        {
            File.Delete(path);
        }
    }
}
