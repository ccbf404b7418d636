namespace FedActors.Cli.Arguments;

/// <summary>The options of <c>init</c> and <c>start</c> that choose what a run computes.</summary>
internal static class JobOptions
{
    private static readonly Option<string?> Label = Options.Text("--label", "COLUMN", "Train a model that predicts this column.");

    private static readonly Option<string?> Model = Options.Text("--model", "KIND|FILE", "With --label: auto (plans the "
        + "features, and keeps the best of linear models and trees), softmax (logistic regression), "
        + "logistic (the same for two classes), "
        + "linear (linear regression), mlp (a neural network) or trees (boosted trees). With image folders: cnn, "
        + "resnet18, softmax or mlp. With either: your own network, as a .py script, a .dll (TorchSharp) or a .pt file "
        + "(TorchScript). Alone: a Flower app's folder or an NVFlare script. Your code is sent to the sites, except that init "
        + "for one machine sends only a script for tables or images, and lets the sites run other code in place. "
        + "Default: auto for tables, and cnn for images. With fewer than three sites, --epsilon, or a setting that auto "
        + "excludes, such as run.rounds: softmax, or linear with --regression.");

    private static readonly Option<string?> Class = Options.Text("--class", "NAME",
        "With --model FILE.dll: the network's class, if the assembly has several. With an NVFlare script: what creates the "
        + "initial model, such as model.Net.");

    private static readonly Option<bool> Regression =
        Options.Flag("--regression", "With --label: predict a number, not a class.");

    private static readonly Option<string?> Horizon = Options.Text("--horizon", "PERIOD", "With --label: forecast this far "
        + "ahead, such as 6h or 7d. It implies --model auto and --regression, and needs --set data.time-column=COLUMN.");

    private static readonly Option<string?> Analysis = Options.Text("--analysis", "KIND", "Compute statistics instead of "
        + "training: describe (a table of all columns), glm (regression), cox or kaplan-meier (survival).");

    private static readonly Option<string?> Formula = Options.Text("--formula", "FORMULA", JobSettings.FormulaHelp);

    private static readonly Option<string?> Family = Options.Text("--family", "FAMILY", JobSettings.FamilyHelp);

    private static readonly Option<string?> RunFile = Options.Text("--run", "FILE.conf",
        "Use your own run file, for example with several analyses or a Python script.");

    private static readonly Option<double?> Epsilon = Options.Positive("--epsilon", "Protect each person with differential "
        + "privacy, at this budget. Smaller is more private; 1 to 8 is usual. The run derives the noise and its training.");

    static JobOptions()
    {
        Model.CompletionSources.Add([.. JobSettings.BuiltInModels]);
        Analysis.AcceptOnlyFromAmong(JobSettings.Describe, JobSettings.Glm, "cox", "kaplan-meier");
        Family.AcceptOnlyFromAmong("binomial", "gaussian", "poisson");
    }

    public static Option<bool> Masks { get; } = Options.Flag("--masks",
        "Use masks that also withstand a colluding site, and need three sites in every sum. The sites' own data are masked "
            + "by default, from two sites on.");

    /// <summary>The options that protect a run, whatever defines it.</summary>
    public static IReadOnlyList<Option> Protection { get; } = [Masks, Epsilon];

    public static IReadOnlyList<Option> Chosen { get; } =
        [Label, Model, Class, Regression, Horizon, Analysis, Formula, Family, RunFile];

    /// <summary>Returns the first of <see cref="Chosen"/> that the user has given, or null.</summary>
    public static Option? FindFirstGiven(ParseResult parsed) =>
        Chosen.FirstOrDefault(option => parsed.GetResult(option) is { Implicit: false });

    /// <param name="settings">The values of <c>--set</c>.</param>
    /// <param name="file">The run file if the command takes one as its argument; otherwise null.</param>
    public static RunJob Read(ParseResult parsed, IReadOnlyList<string> settings, string? file = null)
    {
        if (file is not null && FindFirstGiven(parsed) is { } option)
        {
            throw new UsageException(
                $"{file} and {option.Name} both define the run. Specify only one of them; --set changes a file's settings.");
        }

        var job = new RunJob
        {
            File = file ?? parsed.GetValue(RunFile),
            Label = parsed.GetValue(Label),
            PrefersAuto = true,
            IsRegression = parsed.GetValue(Regression),
            Horizon = parsed.GetValue(Horizon),
            Model = parsed.GetValue(Model),
            ModelClass = parsed.GetValue(Class),
            Analysis = parsed.GetValue(Analysis),
            Formula = parsed.GetValue(Formula),
            Family = parsed.GetValue(Family),
            IsMasked = parsed.GetValue(Masks),
            Epsilon = parsed.GetValue(Epsilon),
            Overrides = new() { Settings = settings },
        };
        JobSettings.RequireOneDefinition(job);
        return job.File is null ? job : job with { File = ConfigurationFile.Require(job.File) };
    }
}
