using System.Text.Json.Nodes;
using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

internal static class ModelSettings
{
    private const string NoSeedFile = "a submitted run cannot name a file of the seed node. Submit the run with `fedactors "
        + "start`, which uploads the file, or give the digest of stored weights as \"sha256:...\".";

    /// <summary>A weights file, relative to the configuration file that sets it.</summary>
    private static readonly SettingType<StartingModel?> From = new(
        "file or null",
        (section, name, usual) =>
        {
            try
            {
                return TextOrNull.Read(section, name, null) is not { } written ? usual
                    : new StartingModel(StartingModel.IsDigest(written) ? written : LocalFile.Of(section, name, NoSeedFile).Path);
            }
            catch (FormatException error)
            {
                throw section.Error(name, $"{error.Message} Expected a safetensors file.");
            }
        },
        value => value?.ToString(),
        value => value?.ToString() ?? "null");

    /// <summary>The path of a file or folder, resolved relative to the configuration file that sets it.</summary>
    public static SettingType<string?> OwnFile { get; } = TextOrNull with
    {
        Words = "file or null",
        Read = (section, name, usual) => section.HasValue(name) ? LocalFile.PathOf(section, name) : usual,
    };

    /// <summary>
    /// A section with arbitrary keys, as JSON. Numbers keep their original form, because Python distinguishes 2 from 2.0.
    /// </summary>
    public static SettingType<string> FreeSection { get; } = new(
        "section with any keys",
        (section, name, usual) => section.FreeSection(name) is { } json ? JsonNode.Parse(json)!.ToJsonString() : usual,
        value => JsonNode.Parse(value),
        value => value);

    public static SettingScope Script { get; } = When("model.kind = python, flower or nvflare", o => o.Model.IsOfScript);

    public static SettingScope ScriptOrModule { get; } =
        When("model.kind = python, module, flower or nvflare", o => o.Model.IsOfSiteCode);

    public static SettingScope NamesCode { get; } = When("model.script or model.assembly", o => o.Model.CodeFile is not null);

    private static readonly SettingScope ForScripts = RunOrRegion with
    {
        Advice = use => use.Place == SettingPlace.Node ? "A site's own values belong in trainer.settings and trainer.arguments." : null,
    };

    private static readonly SettingType<IReadOnlyList<string>> Layers = Texts.Unless(FlawOf);

    // The scope of the settings that determine the initial model. A node needs the initial model only to obtain the frozen
    // tensors.
    private static readonly SettingScope Drawing =
        RunOrRegion | (Nodes & When(
            "training.parameters, a script, or the node's own table or images", o => o.Model.Trained.Count > 0 || o.Model.IsOfScript || FollowsRun(o)));

    private static readonly SettingScope SiteCode = Trainers with
    {
        Advice = use => use.Place is SettingPlace.Seed or SettingPlace.Start or SettingPlace.Region
            ? "Seed nodes run no code, so they take the initial model from model.from." : null,
    };

    private static readonly SettingScope OfCluster = SettingScope.Of(SettingPlace.Seed | SettingPlace.Start);

    private static readonly SettingType<RunCode?> NamedCode = new(
        "section, or null",
        (section, name, usual) => section.HasValue(name) && section.Section(name) is var code
            ? new RunCode(code.RequiredString("name"))
            {
                Digest = TextOrNull.Read(code, "digest", null), Class = TextOrNull.Read(code, "class", null),
                Archive = TextOrNull.Read(code, "archive", null), IsRequired = Flag.Read(code, "required", false),
                LoadsData = code.HasValue("loads-data") ? Flag.Read(code, "loads-data", false) : null,
            }
            : usual,
        code => code is null ? null : JsonOf(code),
        code => code?.ToString() ?? "null");

    /// <param name="added">A module's settings.</param>
    public static SettingSection<ModelOptions> CreateSection(
        SettingSection<ModelOptions> added) => new SettingSection<ModelOptions>()
        .Set("kind", OneOf<ModelKind>(), o => o.Kind,
            "The kind of model. For tables, auto lets linear models and trees compete (docs/reference/automatic-model.md). "
            + "Also built in: softmax, logistic (2 classes), linear (regression), mlp, trees (boosted trees, for "
            + "tables), cnn and resnet18 (images), lstm (character-level text). For your own network "
            + "(docs/guides/python.md): python, torchscript, module. For existing Flower or NVFlare client code "
            + "(docs/guides/python.md#run-a-flower-app-or-an-nvflare-client): flower, nvflare. "
            + "For runs with data.source = none: none, a flat vector "
            + "with synthetic updates.")
            .CountsAlways().In(Everywhere)
        .Set("is-default", Flag, o => o.IsDefault,
            "Written by \"fedactors init\" if it has chosen kind = auto. A rehearsal of the folder then trains the linear model "
            + "if an option such as --rounds excludes auto.")
            .Internal().CountsNever().OmittedIfUsual().In(TheRun & Model(ModelKind.Auto))
        .With(added, o => o, (_, v) => v)
        .Set("script", OwnFile, o => o.Script,
            "The Python training script (for kind = python or nvflare), the Flower app's pyproject.toml (kind = flower), or "
            + "the network saved by PyTorch (kind = torchscript). \"fedactors start\" sends it to the sites with its local "
            + "modules (see model.code). In a node's file, it names code that the site has installed.")
            .CountsNever()
            .In((Trainers | OfCluster) & Model(ModelKind.Python, ModelKind.Torchscript, ModelKind.Flower, ModelKind.Nvflare))
        .Set("settings", FreeSection, o => o.Settings,
            "Values for the script, with any keys and nesting. The script reads them from the dict fedactors.settings, and "
            + "a module from NetworkContext. A "
            + "site's policy may restrict them (node.policy.settings).")
            .In(ForScripts & ScriptOrModule)
        .Set("arguments", Texts, o => o.Arguments,
            "The script's command line (sys.argv), such as [\"--epochs\", 2]. A site's policy may restrict it "
            + "(node.policy.arguments).")
            .In(ForScripts & Model(ModelKind.Python, ModelKind.Nvflare))
        .Set("assembly", OwnFile, o => o.Assembly,
            "The .dll that contains your TorchSharp module, for kind = module. Its code runs with the privileges of this "
            + "program. On a cluster, it is sent like model.script.")
            .CountsNever().In((Trainers | OfCluster) & Model(ModelKind.Module))
        .Set("code", OneOf<CodeDemand>(), o => o.CodeDemand,
            "Which code the sites may train with. same: only the model.script or model.assembly that the run names, with the "
            + "same local modules; \"fedactors start\" sends them for sites that lack them. installed: likewise, but nothing "
            + "is sent, and such sites decline. any: each site's own, for sites that train one network by different means.")
            .CountsNever().OmittedIfUsual().In(OfCluster & NamesCode)
        .Set("files", Texts, o => o.Files,
            "Further files to send with the code, by their paths from its folder, such as [config.json, plugins]. A folder "
            + "gives its files, except tables, environments, links, hidden files, files named like secrets, and what .gitignore "
            + "names. The code's own folder gives only its .py, .yaml, .yml and .toml files.")
            .CountsNever().OmittedIfUsual()
            .In(OfCluster & NamesCode & When("model.code", o => o.Model.CodeDemand, CodeDemand.Same))
        .Set("archive", OwnFile, o => o.Archive,
            "Written by \"fedactors init\": the packed code that the seed node's own run sends to the sites.")
            .Internal().CountsNever().OmittedIfUsual().In(SettingScope.Of(SettingPlace.Seed) & NamesCode)
        .Set("made-for", TextOrNull, o => o.MadeFor,
            "Written by \"fedactors init\" and \"fedactors start\": the inputs and outputs of the initial model.")
            .Internal().CountsNever().OmittedIfUsual().In(Stored | TheRun)
        .Set("from-split", TextOrNull, o => o.FromSplit,
            "Written to the store: the settings that chose the test rows of the model in model.from.")
            .Internal().CountsNever().OmittedIfUsual().In(Stored)
        .Set("prepared-with", TextOrNull, o => o.PreparedWith,
            "Written by the dashboard: a digest of the settings for which the reused code was prepared.")
            .Internal().CountsNever().OmittedIfUsual().In(Stored)
        .Set("shape-only", Flag, o => o.IsShapeOnly,
            "Written by \"fedactors start\": the run trains nothing, and ends when its sites have agreed on their columns.")
            .Internal().CountsNever().OmittedIfUsual().In(Stored)
        .Set("named-code", NamedCode, o => o.Code,
            "Written by \"fedactors start\" and by seed nodes: the name and digest of the code that the sites must have.")
            .Internal().CountsNever().OmittedIfUsual().In(Stored)
        .Set("class", TextOrNull, o => o.Class,
            "With kind = module, the name of your class, which must derive from torch.nn.Module<Tensor, Tensor>; null if "
            + "the assembly has only one. With kind = "
            + "nvflare, the Python class or function that creates the initial model, such as \"model.Net\" or "
            + "\"model.Net(classes=3)\".")
            .CountsNever().In((SiteCode & Model(ModelKind.Module, ModelKind.Nvflare))
                | (OfCluster & NamesCode & Model(ModelKind.Module, ModelKind.Nvflare)))
        .Set("checkpoint", OwnFile, o => o.Checkpoint,
            "The initial model for kind = nvflare, as a .pt, .npy, .npz or .safetensors file.").CountsNever()
            .In(((SiteCode | (SettingScope.Of(SettingPlace.Start) & NamesCode)) & Model(ModelKind.Nvflare)).Strictly)
        .Set("hidden", Wholes(1, 1_000_000), o => o.Hidden,
            "The number of units in each hidden layer of an mlp. The default is the network with two hidden layers (2NN) from "
            + "the FedAvg paper.")
            .CountsAlways().In(Model(ModelKind.Mlp))
        .Set("layers", Layers, o => o.Layers,
            $"The layers of a cnn, excluding the output layer: {NetworkLayer.Wanted}. The default is the CNN from the FedAvg "
            + "paper.")
            .In(Model(ModelKind.Cnn))
        .Set("activation", OneOf<Activation>(), o => o.Activation,
            "The activation function after each hidden layer.")
            .CountsAlways().In(Model(ModelKind.Mlp))
        .Set("initialisation", OneOf<InitialisationKind>(), o => o.Initialisation,
            "How the weights are initialised. \"auto\" selects \"zeros\" for models without hidden layers, and \"pytorch\" for "
            + "all other models.")
            .CountsAlways()
            .In(Drawing & When("a built-in model without model.from", o => o.Model is { Design: not null, From: null }))
        .Set("normalisation", OneOf<Normalisation>(), o => o.Normalisation,
            "The normalisation between each hidden layer and its activation. batch: over the examples of a batch; the running "
            + "statistics are sent with the model, except that the fedbn strategy keeps them local to each site. layer: over "
            + "the units of each example, which suits small or non-IID batches. group: like \"layer\", but separately for each "
            + "group of units (see model.groups).")
            .In(Model(ModelKind.Mlp))
        .Set("groups", Whole(1, 1_000_000), o => o.Groups,
            "The number of groups for normalisation = group. It must divide the size of every hidden layer.")
            .CountsWhen(o => o.Normalisation == Normalisation.Group)
            .In(When("model.normalisation", o => o.Model.Normalisation, Normalisation.Group))
        .Set("whole", TextOrNull, o => o.Whole,
            "Written to the store by seed nodes: the complete initial model of a run that uses training.parameters.")
            .Internal().CountsNever().In(Stored)
        .Set("parameters", Whole(1, Core.Vectors.ModelShape.DimensionMax), o => o.Parameters,
            "The length of the flat vector for kind = none.").CountsAlways()
            .In(Model(ModelKind.None))
        .Set("from", From, o => o.From,
            "A safetensors file with the initial weights, such as the result of an earlier run; null initialises new weights. "
            + "Tables are read with the schema stored in this file, unless data.schema is set. Nodes do not need the file: "
            + "with training.parameters, a node reads the frozen tensors from a local copy if it has one, and otherwise "
            + "downloads them. With kind = trees, training adds trees to those in the file. With run.rounds = 0, the sites only "
            + "score the model, which can be of any kind.")
            .In(Drawing);

    private static JsonObject JsonOf(RunCode code)
    {
        var json = new JsonObject { ["name"] = code.Name, ["digest"] = code.Digest, ["class"] = code.Class };
        if (code.Archive is not null)
        {
            (json["archive"], json["required"]) = (code.Archive, code.IsRequired);
        }

        if (code.LoadsData is { } loadsData)
        {
            json["loads-data"] = loadsData;
        }

        return json;
    }

    private static string? FlawOf(IReadOnlyList<string> layers)
    {
        try
        {
            NetworkLayer[] read = [.. layers.Select(NetworkLayer.Parse)];
            return read.Length > 0 ? null : $"found no layers; expected a list of {NetworkLayer.Wanted}.";
        }
        catch (FormatException error)
        {
            return error.Message;
        }
    }
}

internal static class TrainerSettings
{
    public static readonly string[] Protections = ["noise", "clipping", "secure-aggregation", "filters"];

    private static readonly SettingType<IReadOnlyList<string>> Waiver = Texts.Unless(
        names => names.Except(Protections).FirstOrDefault() is { } wrong
            ? $"found \"{wrong}\"; expected a list of any of {string.Join(", ", Protections)}." : null);

    public static SettingScope Process { get; } = When("a model trained by a separate process", o => o.Model.IsOfProcess)
        | (Nodes & When("the node's own table or images", FollowsRun));

    public static SettingSection<TrainerOptions> Section { get; } = new SettingSection<TrainerOptions>()
        .Set("python", RequiredText with { Words = "text" , Read = (section, name, usual) => section.HasValue(name) ? section.RequiredString(name) : usual }, o => o.Python,
            "The Python command that runs the script for model.kind = python, flower or nvflare, such as the interpreter of a "
            + "virtual environment.")
            .In(OrStart(Model(ModelKind.Python, ModelKind.Flower, ModelKind.Nvflare)))
        .Set("settings", ModelSettings.FreeSection, o => o.Settings,
            "This site's own values for the script, such as the path to its data. They override the values in model.settings.")
            .In(OrStart(ModelSettings.ScriptOrModule))
        .Set("arguments", Texts, o => o.Arguments,
            "This site's own arguments for the script. They are appended to model.arguments.")
            .In(OrStart(Model(ModelKind.Python, ModelKind.Nvflare)))
        .Set("weight-scale", Whole(1, 1_000_000_000), o => o.WeightScale,
            "The factor that makes a client's fractional weights whole. Every site must use the same factor. A site's policy "
            + "treats the product as its number of examples.")
            .In(OrAnyNode(Model(ModelKind.Flower, ModelKind.Nvflare)))
        .Set("waived-protections", Waiver, o => o.WaivedProtections,
            "The protections without which this site trains although its Flower app or NVFlare job asks for them: any of noise, "
            + "clipping, secure-aggregation and filters. The site refuses a run that lacks any other protection that is asked "
            + "for. A submitted run cannot set this for a site.")
            .OmittedIfUsual().In(OrStart(Model(ModelKind.Flower, ModelKind.Nvflare)))
        .Set("replace-server-logic", Flag, o => o.ReplacesServerLogic,
            "Whether FedActors' aggregation, selection and rounds replace those of a Flower app's server or an NVFlare job, "
            + "although the model then differs from the framework's. If false, logic that FedActors cannot run is refused. "
            + "Protections have their own waiver.")
            .OmittedIfUsual().In(OrStart(Model(ModelKind.Flower, ModelKind.Nvflare)))
        .Set("examples-max", Long(1, (1L << 29) - 1).OrNull(5_000_000), o => o.ExamplesMax,
            "The maximum number of examples that the script may report for a task (task.count). null uses the number of "
            + "examples in the site's data, or 1048575 if the script counts its own examples. A larger limit reduces the "
            + "precision with which updates are summed.")
            .In(OrAnyNode(ModelSettings.Script))
        .Set("threads", Whole(1, 1024), o => o.Threads,
            "The number of CPU threads of each trainer process. With more than one, the last digits of the model can depend on "
            + "this number.")
            .In(OrAnyNode(Process))
        .Set("compare-alone", Flag, o => o.ComparesAlone,
            "Whether each site also trains a built-in network alone at the end of a run, only to compare it with the run's. If "
            + "false, fedactors site results does that on request. A table's combined model does not depend on this setting.")
            .OmittedIfUsual().In(OrAnyNode(Model(ModelKind.Mlp, ModelKind.Cnn, ModelKind.Resnet18, ModelKind.Lstm)))
        .Set("torchrun", Texts, o => o.Torchrun,
            "The options with which PyTorch's torchrun starts this site's installed script as several processes, such as "
            + "[--standalone, \"--nproc-per-node=4\"]. They count as one site. Code that a run brings stays a single process.")
            .OmittedIfUsual().In(Trainers & Model(ModelKind.Python))
        .Set("silence-max", RunSettings.Wait, o => o.SilenceMax,
            "If the trainer process neither completes a step nor responds for this long, the process is terminated and the "
            + "site declines the task. The default is 24 h for Flower and NVFlare clients, which report no steps.")
            .In(OrStart(Process))
        .Set("memory-max", Size(1 << 20, 1L << 50).OrNull(1 << 30), o => o.MemoryBytesMax,
            "If the trainer process uses more memory than this, the process is terminated, and the site repeats the task with "
            + "smaller batches. null sets the limit to three quarters of this machine's memory.")
            .In(OrStart(Process))
        .Set("batch-max", Whole(1, 1_000_000).OrNull(8), o => o.BatchMax,
            "The most examples that this site passes through its network at once. Its steps and its weight stay the same. null "
            + "begins with the run's batch. In both cases the site halves the number after a lack of memory. It is "
            + "refused for a Flower or NVFlare client, and for a loop that chooses a larger batch itself.")
            .OmittedIfUsual().In(OrAnyNode(Process))
        .Section("sandbox", SandboxSettings.Section, o => o.Sandbox,
            "How this site confines the code that a run brings, and optionally its own. With start, it applies to the trial of "
            + "the code on this machine.")
            .OmittedIfUsual().In(Trainers | SettingScope.Of(SettingPlace.Start));

    /// <summary><c>start</c> runs the code on the researcher's machine, to make the initial model.</summary>
    private static SettingScope OrStart(SettingScope scope) => OrAnyNode(scope) | (SettingScope.Of(SettingPlace.Start) & scope);

    /// <summary>A run can bring code of any kind to a node, whatever model the node's own file names.</summary>
    private static SettingScope OrAnyNode(SettingScope scope) =>
        (SettingScope.Of(SettingPlace.Run | SettingPlace.Simulate) & scope) | Nodes;
}
