using System.Text.Json.Nodes;
using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

internal static class ModelSettings
{
    /// <summary>A file, relative to the configuration that names it.</summary>
    private static readonly SettingType<StartingModel?> From = new(
        "file or null",
        (section, name, usual) =>
        {
            try
            {
                return TextOrNull.Read(section, name, null) is { } file ? new StartingModel(file, ConfigurationLoader.DirectoryOf(section.OriginOf(name))) : usual;
            }
            catch (FormatException error)
            {
                throw section.Error(name, $"{error.Message} Wanted is a safetensors file.");
            }
        },
        value => value?.ToString(),
        value => value?.ToString() ?? "null");

    /// <summary>The same of a file or folder that is only named.</summary>
    public static SettingType<string?> OwnFile { get; } = TextOrNull with
    {
        Words = "file or null",
        Read = (section, name, usual) => section.HasValue(name) ? Path.GetFullPath(Path.Combine(ConfigurationLoader.DirectoryOf(section.OriginOf(name)), section.RequiredString(name))) : usual,
    };

    /// <summary>A section with any keys, as JSON. Numbers stay as they are written, because Python tells 2 from 2.0.</summary>
    public static SettingType<string> FreeSection { get; } = new(
        "section with any keys",
        (section, name, usual) => section.FreeSection(name) is { } json ? JsonNode.Parse(json)!.ToJsonString() : usual,
        value => JsonNode.Parse(value),
        value => value);

    public static SettingScope Script { get; } = When("model.kind = python, flower or nvflare", o => o.Model.IsOfScript);

    private static readonly SettingScope ForScripts = RunOrRegion with
    {
        Advice = use => use.Place == SettingPlace.Node ? "A site's own values belong in trainer.settings and trainer.arguments." : null,
    };

    private static readonly SettingType<IReadOnlyList<string>> Layers = Texts.Unless(FlawOf);

    // A node needs a first model only for the tensors that are not trained.
    private static readonly SettingScope Drawing =
        RunOrRegion | (Nodes & When(
            "training.parameters, a script, or a table or pictures of its own", o => o.Model.Trained.Count > 0 || o.Model.IsOfScript || FollowsRun(o)));

    private static readonly SettingScope SiteCode = Trainers with
    {
        Advice = use => use.Place is SettingPlace.Seed or SettingPlace.Start or SettingPlace.Region
            ? "Seeds never send code: each site trains with the script or module that its own file names, whatever this says." : null,
    };

    public static SettingSection<ModelOptions> Section { get; } = new SettingSection<ModelOptions>()
        .Set("kind", OneOf<ModelKind>(), o => o.Kind,
            "softmax, logistic (2 classes), linear (numbers), mlp, cnn (convolutions, for pictures), resnet18 (deeper, for pictures), lstm (for text by characters), or a network of yours (docs/TRAINERS.md): python, torchscript, module; flower or nvflare for a client of those frameworks (docs/FLOWER-AND-NVFLARE.md). none: a flat vector with drawn updates, together with data.source = none.").CountsAlways()
            .In(Everywhere)
        .Set("script", OwnFile, o => o.Script,
            "The Python file that trains, with kind = python or nvflare; the app's pyproject.toml, with flower; the network that PyTorch has saved, with torchscript. Only nodes need it, and runs in one process: seeds take the first model from model.from.").CountsNever()
            .In(SiteCode & Model(ModelKind.Python, ModelKind.Torchscript, ModelKind.Flower, ModelKind.Nvflare))
        .Set("settings", FreeSection, o => o.Settings,
            "Values for the script, with any keys and nesting: it reads them as the dict fedactors.settings. A site's policy may "
            + "bound them (node.policy.settings).")
            .In(ForScripts & Script)
        .Set("arguments", Texts, o => o.Arguments,
            "The script's command line (sys.argv), such as [\"--epochs\", 2]. A site's policy may bound it (node.policy.arguments).")
            .In(ForScripts & Model(ModelKind.Python, ModelKind.Nvflare))
        .Set("assembly", OwnFile, o => o.Assembly, "The .dll with your module of TorchSharp, with kind = module. Its code runs with the rights of this program.").CountsNever()
            .In(SiteCode & Model(ModelKind.Module))
        .Set("class", TextOrNull, o => o.Class,
            "Its class, a torch.nn.Module<Tensor, Tensor>. With kind = nvflare, the Python class or function that makes the first "
            + "model: \"model.Net\" or \"model.Net(classes=3)\".").CountsNever()
            .In(SiteCode & Model(ModelKind.Module, ModelKind.Nvflare))
        .Set("checkpoint", OwnFile, o => o.Checkpoint,
            "The first model of kind = nvflare as a .pt, .npy, .npz or .safetensors file.").CountsNever()
            .In((SiteCode & Model(ModelKind.Nvflare)).Strictly)
        .Set("hidden", Wholes(1, 1_000_000), o => o.Hidden, "Units of an mlp's hidden layers; these are the 2NN of the FedAvg paper.").CountsAlways()
            .In(Model(ModelKind.Mlp))
        .Set("layers", Layers, o => o.Layers, $"Layers of a cnn but the last, which has an output for each class: {NetworkLayer.Wanted}. These are those of the FedAvg paper.")
            .In(Model(ModelKind.Cnn))
        .Set("activation", OneOf<Activation>(), o => o.Activation, "relu, tanh or sigmoid after each hidden layer.").CountsAlways()
            .In(Model(ModelKind.Mlp))
        .Set("initialisation", OneOf<InitialisationKind>(), o => o.Initialisation,
            "auto (zeros without hidden layers, else pytorch), pytorch, glorot-uniform, he-uniform or zeros.").CountsAlways()
            .In(Drawing & When("a built-in model without model.from", o => o.Model is { Design: not null, From: null }))
        .Set("normalisation", OneOf<Normalisation>(), o => o.Normalisation,
            "Between hidden layers and their activation: none, batch (over the examples of a batch; its statistics travel with the model, or stay with fedbn), "
            + "layer (over the units of each example, for small or unlike batches) or group (the same over each of so many groups of units).")
            .In(Model(ModelKind.Mlp))
        .Set("groups", Whole(1, 1_000_000), o => o.Groups, "How many groups with normalisation = group; it must divide each hidden layer's units.").CountsWhen(o => o.Normalisation == Normalisation.Group)
            .In(When("model.normalisation", o => o.Model.Normalisation, Normalisation.Group))
        .Set("whole", TextOrNull, o => o.Whole, "Written by seeds into the store: the whole first model of a run with training.parameters.").CountsNever()
            .In(Stored)
        .Set("parameters", Whole(1, Core.Vectors.ModelShape.DimensionMax), o => o.Parameters, "Length of the flat vector of kind none.").CountsAlways()
            .In(Model(ModelKind.None))
        .Set("from", From, o => o.From,
            "A safetensors file with the weights to start from, such as an earlier run's; null draws them. The run reads its tables as the file says, unless data.schema does. Only seeds need the file; with training.parameters nodes take it from them. A node that has the file takes its frozen tensors from it.")
            .In(Drawing);

    private static string? FlawOf(IReadOnlyList<string> layers)
    {
        try
        {
            NetworkLayer[] read = [.. layers.Select(NetworkLayer.Parse)];
            return read.Length > 0 ? null : $"found none; wanted is a list of {NetworkLayer.Wanted}.";
        }
        catch (FormatException error)
        {
            return error.Message;
        }
    }
}

internal static class TrainerSettings
{
    private static readonly SettingScope Process = When("a model that a process of its own trains", o => o.Model.IsOfProcess)
        | (Nodes & When("a table or pictures of its own", FollowsRun));

    public static SettingSection<TrainerOptions> Section { get; } = new SettingSection<TrainerOptions>()
        .Set("python", RequiredText with { Words = "text" , Read = (section, name, usual) => section.HasValue(name) ? section.RequiredString(name) : usual }, o => o.Python,
            "The command that runs the script of model.kind = python, flower or nvflare, such as that of a virtual environment.")
            .In(Model(ModelKind.Python, ModelKind.Flower, ModelKind.Nvflare))
        .Set("settings", ModelSettings.FreeSection, o => o.Settings,
            "This site's own values for the script, such as the path of its data. They override those of model.settings.")
            .In(ModelSettings.Script)
        .Set("arguments", Texts, o => o.Arguments, "This site's own arguments for the script. They follow those of model.arguments.")
            .In(Model(ModelKind.Python, ModelKind.Nvflare))
        .Set("examples-max", Long(1, (1L << 29) - 1).OrNull(5_000_000), o => o.ExamplesMax,
            "The most examples that the script may count in a task (task.count). null: the size of its data, or 1048575 if it "
            + "counts them itself. A larger bound makes sums coarser.")
            .In(ModelSettings.Script)
        .Set("silence-max", RunSettings.Wait, o => o.SilenceMax, "A process that neither takes a step nor answers for so long is ended, and its task declined.")
            .In(Process)
        .Set("memory-max", Size(1 << 20, 1L << 50).OrNull(1 << 30), o => o.MemoryBytesMax,
            "A process that holds more memory is ended, and its task declined; null is three quarters of this machine's.")
            .In(Process);
}
