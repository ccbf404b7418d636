using FedActors.Analyses.Fitters.Contests;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Configuration.Options;

/// <summary>The model's settings. Its inputs and outputs are determined by the data.</summary>
internal sealed record ModelOptions
{
    public const string NoSettings = "{}";

    private static readonly TreeOptions NoTrees = new("", IsRegression: false);
    private static readonly AutoOptions NoContest = new("", IsRegression: false);

    public Normalisation Normalisation { get; init; }

    public int Groups { get; init; } = 4;

    public ModelKind Kind { get; init; } = ModelKind.Softmax;

    public IReadOnlyList<int> Hidden { get; init; } = [200, 200];

    public Activation Activation { get; init; } = Activation.Relu;

    public InitialisationKind Initialisation { get; init; } = InitialisationKind.Auto;

    public StartingModel? From { get; init; }

    /// <summary>
    /// The settings of <c>model.trees</c>. They exclude the label and the other settings that are common to all models.
    /// </summary>
    public TreeOptions Trees { get; init; } = NoTrees;

    public AutoOptions Auto { get; init; } = NoContest;

    /// <summary>False for the models that only another kind of run can train.</summary>
    public bool IsTrainedInRounds => Kind is not (ModelKind.Trees or ModelKind.Auto);

    /// <summary>For boosted trees, the declared levels of each categorical column and of the label, by column name.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> TreeLevels { get; init; } =
        System.Collections.ObjectModel.ReadOnlyDictionary<string, IReadOnlyList<string>>.Empty;

    public string? Script { get; init; }

    /// <summary>The script's own settings, as a JSON object.</summary>
    public string Settings { get; init; } = NoSettings;

    public IReadOnlyList<string> Arguments { get; init; } = [];

    public bool HasScriptInputs => Settings != NoSettings || Arguments.Count > 0;

    public string? Assembly { get; init; }

    public string? Class { get; init; }

    public string? Checkpoint { get; init; }

    public CodeDemand CodeDemand { get; init; }

    public IReadOnlyList<string> Files { get; init; } = [];

    public string? Archive { get; init; }

    /// <summary>The <see cref="InputShape"/> for which the initial model was made, as text; null if it is unknown.</summary>
    public string? MadeFor { get; init; }

    /// <summary>The <see cref="SplitRecord"/> of the model in <see cref="From"/>; null if it was not trained on tables.</summary>
    public string? FromSplit { get; init; }

    /// <summary>In settings that reuse an earlier run's packed code, the digest of those with which it was prepared.</summary>
    public string? PreparedWith { get; init; }

    /// <summary>Whether the run ends when its sites have agreed on an <see cref="InputShape"/>.</summary>
    public bool IsShapeOnly { get; init; }

    /// <summary>Whether <c>init</c>, and not the user, has chosen the kind.</summary>
    public bool IsDefault { get; init; }

    /// <summary>The code that the sites must train with; null if each may use its own. See <see cref="WithCode"/>.</summary>
    public RunCode? Code { get; init; }

    /// <summary>The file that defines the model; null for a built-in model, and if the settings name none.</summary>
    public string? CodeFile => Kind == ModelKind.Module ? Assembly : IsKnownToSites ? Script : null;

    public IReadOnlyList<string> Layers { get; init; } = ConvolutionalNetwork.Usual;

    /// <summary>
    /// The patterns that select the trained tensors (see <see cref="Core.Vectors.TensorPatterns"/>); empty selects all.
    /// </summary>
    public IReadOnlyList<string> Trained { get; init; } = [];

    public string? Whole { get; init; }

    /// <summary>The model shape of an existing run, taken from a store or the seed nodes. This is not a setting.</summary>
    public ModelShape? Layout { get; init; }

    /// <summary>Whether a separate process trains the model.</summary>
    public bool IsOfProcess => IsBuiltInNetwork || IsKnownToSites;

    /// <summary>Whether FedActors' own trainer runs the model with TorchSharp.</summary>
    public bool IsOfTorchSharp => IsOfProcess && !IsOfScript;

    /// <summary>Whether the model is a built-in network that libtorch trains.</summary>
    public bool IsBuiltInNetwork => Kind is ModelKind.Cnn or ModelKind.Resnet18 or ModelKind.Lstm;

    /// <summary>Whether the model is built in, and can fit one input apart from its neighbours.</summary>
    public bool HasHiddenLayers => Kind == ModelKind.Mlp || IsBuiltInNetwork;

    /// <summary>
    /// Whether the model is defined only by a file at the sites, in which case seed nodes must get the model's tensors from
    /// <see cref="From"/>.
    /// </summary>
    public bool IsKnownToSites => IsOfScript || Kind is ModelKind.Module or ModelKind.Torchscript;

    /// <summary>Whether a site's script trains the model. The script may load its own data.</summary>
    public bool IsOfScript => Kind == ModelKind.Python || IsAdapted;

    /// <summary>Whether a site's own code trains the model. It can read settings, load data and define metrics.</summary>
    public bool IsOfSiteCode => IsOfScript || Kind == ModelKind.Module;

    /// <summary>Whether the script was written for another framework and has its own data, optimiser and training loop.</summary>
    public bool IsAdapted => Kind is ModelKind.Flower or ModelKind.Nvflare;

    public int Parameters { get; init; } = 8;

    /// <summary>
    /// A description of the architecture, which distinguishes built-in models that have identical tensors; null for other
    /// models. Nodes and seed nodes compare this text to detect a mismatch.
    /// </summary>
    public string? Design => Kind switch
    {
        ModelKind.Mlp => $"mlp, activation {SettingType.Kebab(Activation)}, normalisation {SettingType.Kebab(Normalisation)}"
            + (Normalisation == Normalisation.Group ? $" of {Groups}" : ""),
        ModelKind.Cnn => $"cnn, layers {string.Join(", ", Layers.Select(NetworkLayer.Parse))}",
        _ => Kind == ModelKind.None || IsKnownToSites ? null : SettingType.Kebab(Kind),
    };

    /// <summary>Completes a new run's <see cref="Code"/> from its settings.</summary>
    /// <param name="known">Code whose digest is known. It is used only if the settings still name that file.</param>
    public ModelOptions WithCode(RunCode? known) => this with
    {
        Code = CodeDemand == CodeDemand.Any || RunCode.NamedBy(this) is not { } named ? null
            : known?.Name == named.Name ? known with { Class = named.Class } : named,
    };
}

internal enum ModelKind
{
    Softmax, Logistic, Linear, Mlp, None, Python, Cnn, Resnet18, Lstm, Module, Torchscript, Flower, Nvflare, Trees, Auto,
}

internal enum InitialisationKind
{
    /// <summary>
    /// Zeros for models without hidden layers, because their loss is convex; <see cref="Pytorch"/> for all other models.
    /// </summary>
    Auto,

    /// <summary>Uniform in ±1/sqrt(inputs), as in PyTorch's Linear.</summary>
    Pytorch,

    /// <summary>Uniform in ±sqrt(6 / (inputs + outputs)), biases zero.</summary>
    GlorotUniform,

    /// <summary>Uniform in ±sqrt(6 / inputs), biases zero.</summary>
    HeUniform,

    /// <summary>All zeros. A model with hidden layers cannot learn from this state.</summary>
    Zeros,
}

/// <summary>The settings of the external process that trains models which FedActors does not train itself.</summary>
internal sealed record TrainerOptions
{
    private const string UsualPython = "python3";

    public string Python { get; init; } = UsualPython;

    /// <summary>The command for <see cref="Python"/>. On Windows, virtual and conda environments have no python3.</summary>
    public string Interpreter => Python == UsualPython && OperatingSystem.IsWindows() ? "python" : Python;

    /// <summary>
    /// The script settings that are specific to this site, as a JSON object. They override the run's script settings.
    /// </summary>
    public string Settings { get; init; } = ModelOptions.NoSettings;

    public IReadOnlyList<string> Arguments { get; init; } = [];

    public long? ExamplesMax { get; init; }

    public int Threads { get; init; } = 1;

    public bool ComparesAlone { get; init; }

    /// <summary>The options with which torchrun starts an installed script; empty for a single process.</summary>
    public IReadOnlyList<string> Torchrun { get; init; } = [];

    public int WeightScale { get; init; } = 1;

    /// <summary>The trainer of a program that runs its own network in its own process. This is not a setting.</summary>
    public Learning.Processes.CallerProgram? Caller { get; init; }

    /// <summary>The file with what a Flower server or an NVFlare job asks of its clients. This is not a setting.</summary>
    public string? ServerRecord { get; init; }

    /// <summary>Whether the adapter writes <see cref="ServerRecord"/> instead of reading it.</summary>
    public bool RecordsServer { get; init; }

    public IReadOnlyList<string> WaivedProtections { get; init; } = [];

    public bool ReplacesServerLogic { get; init; }

    public TimeSpan SilenceMax { get; init; } = TimeSpan.FromMinutes(10);

    public long? MemoryBytesMax { get; init; }

    public int? BatchMax { get; init; }

    public SandboxOptions Sandbox { get; init; } = new();

    /// <summary>The folder of the code that the run brought; null for the site's own code. This is not a setting.</summary>
    public string? CarriedFolder { get; init; }

    /// <summary>Whether the user tries their own code in <see cref="CarriedFolder"/>. This is not a setting.</summary>
    public bool IsOwnTrial { get; init; }

    /// <summary>Whether the code only makes the initial model, and so needs no data. This is not a setting.</summary>
    public bool NeedsOnlyModel { get; init; }

    /// <summary>Whether a trial in <see cref="CarriedFolder"/> meets the sites' limits.</summary>
    public bool ConfinesTrial => Sandbox.Kind == SandboxKind.BuiltIn && Sandbox.MissingFeature() is null;

    /// <summary>Terminates a confined trainer, even while it starts. This is not a setting.</summary>
    public CancellationToken RunEnded { get; init; }

    /// <summary>Downloads the initial model, for brought code with tensors that are not trained. This is not a setting.</summary>
    public Func<StartingModel>? FetchFirstModel { get; init; }
}

/// <summary>The site that a node trains for.</summary>
/// <param name="Centre">The zero-based index of the site's data partition.</param>
/// <param name="IsTrial">Whether the script is only being started as a check, before any run is known.</param>
internal sealed record LocalSite(int Centre, string? Name, bool IsTrial)
{
    /// <summary>The number in the node's certificate; null if its data are one part of a partition.</summary>
    public int? Number { get; init; }
}

internal enum TrainingDevice { Auto, Cpu, Cuda, Mps }
