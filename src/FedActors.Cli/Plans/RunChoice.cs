namespace FedActors.Cli.Plans;

/// <summary>The options of <c>init</c> and <c>start</c> that choose what a run computes, and their settings.</summary>
internal static class RunChoice
{
    private const string Linear = "linear", Describe = "describe", Glm = "glm";

    private static readonly string[] TableModels = ["softmax", "logistic", Linear, "mlp", "trees"];
    private static readonly string[] ImageModels = ["cnn", "resnet18", "softmax", "mlp"];

    private static readonly Option<string?> Label = Options.Text("--label", "COLUMN", "Train a model that predicts this column.");

    private static readonly Option<string?> Model = Options.Text("--model", "KIND|FILE", "With --label: softmax (logistic "
        + "regression), logistic (the same for two classes), "
        + "linear (linear regression), mlp (a neural network) or trees (boosted trees). With image folders: cnn, "
        + "resnet18, softmax or mlp. With either: your own network, as a .py script, a .dll (TorchSharp) or a .pt file "
        + "(TorchScript). Alone: a Flower app's folder or an NVFlare script. Your code is sent to the sites, except that init "
        + "for one machine sends only a script for tables or images, and lets the sites run other code in place. "
        + "Default: softmax, linear with --regression, or cnn for images.");

    private static readonly Option<string?> Class = Options.Text("--class", "NAME",
        "With --model FILE.dll: the network's class, if the assembly has several. With an NVFlare script: what creates the "
        + "initial model, such as model.Net.");

    private static readonly Option<bool> Regression =
        Options.Flag("--regression", "With --label: predict a number, not a class.");

    private static readonly Option<string?> Analysis = Options.Text("--analysis", "KIND", "Compute statistics instead of "
        + "training: describe (a table of all columns), glm (regression), cox or kaplan-meier (survival).");

    private static readonly Option<string?> Formula = Options.Text("--formula", "FORMULA",
        "With --analysis glm, cox or kaplan-meier: the model in R's notation, such as 'outcome ~ age + sex' or 'Surv(months, "
        + "died) ~ treatment'.");

    private static readonly Option<string?> Family = Options.Text("--family", "FAMILY",
        "With --analysis glm: binomial (logistic regression), gaussian (linear regression) or poisson (counts).");

    private static readonly Option<string?> RunFile = Options.Text("--run", "FILE.conf",
        "Use your own run file, for example with several analyses or a Python script.");

    static RunChoice()
    {
        Model.CompletionSources.Add([.. TableModels.Union(ImageModels)]);
        Analysis.AcceptOnlyFromAmong(Describe, Glm, "cox", "kaplan-meier");
        Family.AcceptOnlyFromAmong("binomial", "gaussian", "poisson");
    }

    public static Option<bool> Masks { get; } = Options.Flag("--masks",
        "Use secure aggregation, so that the seed node sees only the sum of the sites' updates. It needs three sites.");

    public static IReadOnlyList<Option> Chosen { get; } = [Label, Model, Class, Regression, Analysis, Formula, Family, RunFile];

    /// <summary>Returns the setting of <c>--masks</c>, followed by those of <c>--set</c>.</summary>
    public static string[] Changes(ParseResult parsed, IEnumerable<string> set) =>
        parsed.GetValue(Masks) ? ["aggregation.encryption=secagg-plus", .. set] : [.. set];

    /// <summary>Says whether the seed node sees single updates, if the run has any.</summary>
    public static string[] Visibility(FederationOptions run) => run is { Study: not null } or { Run.IsEvaluation: true } ? []
        : run.Run.Encryption is not null ? ["Updates are masked, so the seed node sees only their sum."]
        : ["The seed node can see each site's update. With --masks and at least three sites, it sees only their sum."];

    /// <summary>Returns the run file that the user specified, or null if there is none.</summary>
    public static string? FileOf(ParseResult parsed) =>
        parsed.GetValue(RunFile) is { } file ? ConfigurationFile.Require(file) : null;

    public static OwnNetwork? NetworkOf(ParseResult parsed) => TableModels.Union(ImageModels).Contains(parsed.GetValue(Model))
        ? null : OwnNetwork.Of(parsed.GetValue(Model), parsed.GetValue(Class));

    /// <summary>Returns the first of these options that the user has given, or null.</summary>
    public static Option? FirstGiven(ParseResult parsed) => Given(parsed, [.. Chosen]).FirstOrDefault();

    /// <summary>Returns the run's settings if the data are on other machines. A model without a label is for images.</summary>
    public static IReadOnlyList<string> SettingsOf(ParseResult parsed) => SettingsOf(parsed,
        hasImages: Given(parsed, Label, Analysis, Regression) is []
            && (ImageModels.Contains(parsed.GetValue(Model)) || NetworkOf(parsed) is not null));

    /// <summary>Returns the run's settings as <c>path=value</c>. The list is empty if the options define no run.</summary>
    /// <exception cref="UsageException">The options contradict each other or are incomplete.</exception>
    public static IReadOnlyList<string> SettingsOf(ParseResult parsed, bool hasImages)
    {
        if (Given(parsed, Label, Analysis, RunFile) is [var first, var second, ..])
        {
            throw new UsageException($"{first.Name} and {second.Name} both define the run. Specify only one of them.");
        }

        OwnNetwork? own = NetworkOf(parsed);
        RefuseUnless(
            parsed, own is { Kind: ModelKind.Module or ModelKind.Nvflare }, "--model FILE.dll or an NVFlare script", Class);
        if (own is { IsAdapted: true } || (own is { Kind: ModelKind.Python } && !hasImages && parsed.GetValue(Label) is null))
        {
            return Given(parsed, Label, Regression, Analysis, Formula, Family, RunFile) is [var idle, ..]
                ? throw new UsageException($"{idle.Name} does not apply, because {own.File} loads its own data here. Remove it.")
                : [$"model.kind={SettingType.Kebab(own.Kind)}", "data.source=none"];
        }

        string? analysis = parsed.GetValue(Analysis);
        bool classifiesImages = hasImages && parsed.GetValue(RunFile) is null;
        RefuseUnless(parsed, !hasImages, "tables. A folder without Parquet files is read as images, with a subfolder per class",
            Label, Analysis, Regression);
        RefuseUnless(parsed, parsed.GetValue(Label) is not null || classifiesImages,
            "--label COLUMN or image folders. With --run, or for a network that loads its own data, name the model in the run "
            + "file", Model);
        RefuseUnless(parsed, parsed.GetValue(Label) is not null, "--label COLUMN", Regression);
        RefuseUnless(parsed, analysis is not (null or Describe), "--analysis glm, cox or kaplan-meier", Formula);
        RefuseUnless(parsed, analysis == Glm, "--analysis glm", Family);
        return classifiesImages ? [$"model.kind={KindOf(parsed, ImageModels, "image folders") ?? "cnn"}"]
            : analysis is not null ? OfAnalysis(parsed, analysis)
            : parsed.GetValue(Label) is { } label ? OfModel(parsed, label) : [];
    }

    private static string? KindOf(ParseResult parsed, string[] kinds, string data) =>
        NetworkOf(parsed) is { } network ? SettingType.Kebab(network.Kind)
        : parsed.GetValue(Model) is var kind && (kind is null || kinds.Contains(kind)) ? kind
        : throw new UsageException($"--model is {kind}; for {data}, expected {string.Join(", ", kinds)}, or the path of your "
            + "own network (.py, .dll, .pt, or a Flower app's folder).");

    private static string[] OfModel(ParseResult parsed, string label)
    {
        bool isRegression = parsed.GetValue(Regression) || parsed.GetValue(Model) == Linear;
        string model = KindOf(parsed, TableModels, "tables") ?? (isRegression ? Linear : "softmax");
        return isRegression && model is "softmax" or "logistic"
            ? throw new UsageException(
                $"--model {model} predicts classes, but --regression predicts a number. Remove one of them.")
            : [$"model.kind={model}", $"data.label={HoconText.Quoted(label)}", .. isRegression
                ? ["data.regression=true"] : (string[])[]];
    }

    private static List<string> OfAnalysis(ParseResult parsed, string kind)
    {
        List<string> settings = [$"analysis.kind={kind}"];
        if (kind != Describe)
        {
            settings.Add($"analysis.formula={HoconText.Quoted(Require(parsed, Formula, kind))}");
        }

        if (kind == Glm)
        {
            settings.Add($"analysis.family={Require(parsed, Family, kind)}");
        }

        return settings;
    }

    private static string Require(ParseResult parsed, Option<string?> option, string kind) => parsed.GetValue(option)
        ?? throw new UsageException($"--analysis {kind} needs {option.Name}. {option.Description}");

    private static Option[] Given(ParseResult parsed, params Option[] options) =>
        [.. options.Where(option => parsed.GetResult(option) is { Implicit: false })];

    private static void RefuseUnless(ParseResult parsed, bool applies, string needed, params Option[] options)
    {
        if (!applies && Given(parsed, options) is [var idle, ..])
        {
            throw new UsageException($"{idle.Name} applies only with {needed}.");
        }
    }
}
