using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.Blended;
using FedActors.Analyses.SavedModels.Fitted;
using FedActors.Analyses.SavedModels.FormulaModels;
using FedActors.Analyses.SavedModels.Planned;
using FedActors.Analyses.SavedModels.TreeFiles;

namespace FedActors.Analyses.SavedModels.Inference;

/// <summary>A model file of any kind: boosted trees, a model that an analysis has fitted, or a network.</summary>
internal sealed class SavedModel
{
    /// <summary>The name of the model in a run's directory.</summary>
    public const string FileName = ModelFile.UsualName;

    private readonly ModelCard? _givenCard;

    // Null if the model is read from its file.
    private readonly byte[]? _content;

    private SavedModel(string path, byte[]? content, string? schemaFile)
    {
        Path = path;
        _content = content;
        Notes = Read(SafetensorsReader.ReadNotes);
        ModelCard card = ModelCard.Read(Notes, path);
        if (schemaFile is not null)
        {
            _givenCard = ModelCard.ReadJson(File.ReadAllText(InputFile.Require("--schema", schemaFile)), schemaFile);
        }

        Card = card with { Schema = _givenCard?.Schema ?? card.Schema };
    }

    public string Path { get; }

    public ModelCard Card { get; }

    /// <summary>The metadata of the safetensors file.</summary>
    public IReadOnlyDictionary<string, string> Notes { get; }

    /// <summary>Whether the file holds boosted trees, the winner of a contest or a site's model.</summary>
    public bool HasTrees => Notes.ContainsKey(TreeModelFile.Note);

    /// <summary>Reads a model's card, but not yet its tensors.</summary>
    /// <param name="path">A model file, or the directory of a run.</param>
    /// <param name="schemaFile">A JSON file with the model's columns and classes, or null for those in the model file.</param>
    /// <exception cref="UsageException">A file does not exist.</exception>
    /// <exception cref="MalformedInputException">The file is not a model.</exception>
    public static SavedModel Open(string path, string? schemaFile = null) => new(FindFile(path), content: null, schemaFile);

    /// <summary>Reads a model from the bytes of its file.</summary>
    /// <param name="name">The model's name in messages.</param>
    /// <exception cref="MalformedInputException">The bytes are not a model.</exception>
    public static SavedModel FromBytes(byte[] content, string name) => new(name, content, schemaFile: null);

    public WeightsFile ReadWeights() => _content is null ? new(Path) : new(TensorFile.Read(_content, Path), Path);

    /// <summary>Loads trees, the winner of a contest, a fitted model or a site's model. Returns null for layers.</summary>
    /// <param name="partial">Set if the model's trees come from a run that was cut short.</param>
    /// <param name="survivalTimes">See <see cref="PredictionRequest.SurvivalTimes"/>.</param>
    public TableModel? LoadStudyModel(out PartialTrees? partial, params IReadOnlyList<double> survivalTimes)
    {
        if (ReadSite() is { } site)
        {
            SavedModel global = FromBytes(site.Global, Path);
            return site.Load(global.LoadStudyModel(out partial) ?? global.Load(), Path);
        }

        if (ReadTrees() is { } trees)
        {
            partial = trees.Partial;
            return PlannedModels.Load(trees);
        }

        if (ReadAuto() is { } auto)
        {
            partial = auto.IsPartial ? PartialTrees.OfContest : null;
            return PlannedModels.Load(auto);
        }

        partial = null;
        return ReadFitted() is { } fitted ? FittedModels.Load(fitted, survivalTimes) : null;
    }

    /// <summary>Loads any built-in model of a table.</summary>
    /// <exception cref="MalformedInputException">The file is damaged, or holds another kind of model.</exception>
    public TableModel Load()
    {
        if (LoadStudyModel(out _) is { } model)
        {
            return model;
        }

        return Card.Schema is { Picture: null } && !NeedsOwnCode()
            ? NetworkModel.Load(ReadDense())
            : throw new MalformedInputException(Path, "it holds no built-in model of a table.");
    }

    /// <summary>Returns one site's model, or null if the file holds another kind of model.</summary>
    public SiteModelFile? ReadSite()
    {
        if (!Notes.ContainsKey(SiteModelFile.Note))
        {
            return null;
        }

        return _givenCard is null
            ? SiteModelFile.Read(TensorFile.Read(_content ?? File.ReadAllBytes(Path), Path), Path)
            : throw new UsageException("--schema does not apply to a site's model, which lists its columns. Remove the option.");
    }

    /// <summary>Returns the boosted trees, or null if the file holds another kind of model.</summary>
    public TreeModelFile? ReadTrees()
    {
        TreeModelFile? trees = Read(TreeModelFile.Read);
        if (trees is not null && _givenCard is not null)
        {
            throw new UsageException(
                "--schema does not apply to boosted trees, because the model file lists the columns. Remove the option.");
        }

        return trees;
    }

    /// <summary>Returns the winner of a contest, or null if the file holds another kind of model.</summary>
    public AutoModelFile? ReadAuto()
    {
        AutoModelFile? auto = Read(AutoModelFile.Read);
        if (auto is not null && _givenCard is not null)
        {
            throw new UsageException(
                "--schema does not apply to this model, because its file lists the columns. Remove the option.");
        }

        return auto;
    }

    /// <summary>Returns the model that an analysis has fitted, or null if the file holds another kind of model.</summary>
    public FittedModel? ReadFitted()
    {
        FittedModel? fitted = Read(FittedModelFile.Read);
        if (fitted is not null && _givenCard is not null)
        {
            throw new UsageException("--schema does not apply to a model produced by an analysis, because the model file "
                + "contains the formula. Remove the option.");
        }

        return fitted;
    }

    /// <exception cref="MalformedInputException">The file does not hold a dense network.</exception>
    public TrainedModel ReadDense() => Read((file, path) => TrainedModel.Read(file, path, _givenCard));

    /// <summary>Returns the last time for which a Cox model predicts survival.</summary>
    /// <exception cref="UsageException">The model has no common baseline hazard.</exception>
    public double ReadLastSurvivalTime()
    {
        if (ReadFitted()?.Cox?.Baseline is not [.., var last])
        {
            throw new UsageException(
                "--time needs a Cox model with one baseline hazard: fit the model with baseline = \"common\" and no strata.");
        }

        return last.Time;
    }

    /// <summary>Whether a network can be run only by the script or module that trained it.</summary>
    public bool NeedsOwnCode()
    {
        if (Card.Architecture is not null || ReadFitted() is not null)
        {
            return false;
        }

        if (Card.Schema?.Picture is not null)
        {
            return true;
        }

        // Another program wrote the file, so its tensors are read as dense layers.
        if (Card.RunId is null)
        {
            return false;
        }

        // A run that records a schema also records the architecture of a dense network.
        bool recordsSchema = Card.Schema is not null && _givenCard is null;
        return recordsSchema || !HasOnlyDenseLayers();
    }

    public static string FindFile(string path)
    {
        string inRun = System.IO.Path.Combine(path, FileName);
        if (File.Exists(inRun))
        {
            return inRun;
        }

        if (Directory.Exists(path) && Directory.GetFiles(path, "model-*.safetensors") is { Length: > 1 } several)
        {
            throw new UsageException(
                $"{path} contains several models. Specify one: {string.Join(", ", several.Order(StringComparer.Ordinal))}.");
        }

        return InputFile.Require("--model", path);
    }

    private T Read<T>(Func<Stream, string, T> read)
    {
        using Stream file = _content is null ? DurableFile.OpenRead(Path) : new MemoryStream(_content, writable: false);
        return read(file, Path);
    }

    /// <summary>A user's network can also have a field named layers, with convolutions or with gaps for activations.</summary>
    private bool HasOnlyDenseLayers()
    {
        Dictionary<string, int> ranks = ReadWeights().Stored.Tensors
            .Where(tensor => tensor.Dimensions.Length >= 2)
            .Where(tensor => !tensor.Name.StartsWith(SharedLayout.Prefix, StringComparison.Ordinal))
            .ToDictionary(tensor => tensor.Name, tensor => tensor.Dimensions.Length);
        return ranks.Count > 0
            && Enumerable.Range(0, ranks.Count).All(layer => ranks.GetValueOrDefault($"layers.{layer}.weight") == 2);
    }
}
